namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>A cluster whose DNS provider is a name server of its own.</summary>
public sealed class DnsTests
{
    private const string Site = "service create --name web --init --replicas 3";
    private const string Program = "busybox:latest httpd -f -p 80 -h /etc";

    [Fact]
    public async Task Names_get_certificates_below_the_apex_in_a_delegated_zone_and_behind_a_CNAME()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);

        // Pebble asks Knot itself, which follows a CNAME only within its zone.
        await new KnotServer(lab, folder).StartAsync("_acme-challenge.alias CNAME proofs");
        var authority = new LabAuthority(lab, folder) { Resolver = $"{KnotServer.Address}:53" };
        await authority.StartAsync($"IP:{KnotServer.Address}", lab.Address("host1"));
        await UseKnotAsync(lab, $"--acme-directory https://{KnotServer.Address}:14000/dir --acme-ca {authority.ServerCertificate}");
        string[] hosts = ["wiki.example.com", "wiki.lab.example.com", "alias.example.com"];

        await lab.Orch().RunAsync($"{Site} {string.Join(' ', hosts.Select(host => $"--route {host},challenge=dns"))} {Program}");

        foreach (var host in hosts)
        {
            await lab.Inside("switch").EventuallyAsync(
                $"curl -fsS --noproxy * --cacert {authority.Root} --connect-to ::{lab.Address("host1")}: https://{host}/passwd");
        }

        await lab.Inside("switch").EventuallyAsync($"kdig +short @{KnotServer.Address} proofs.example.com TXT", "^$");
    }

    [Fact]
    public async Task A_node_leaves_DNS_before_its_reboot_and_after_a_power_cut_also_as_the_leader()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        var knot = new KnotServer(lab, folder);
        await knot.StartAsync($"old A {lab.Address("host2")}");
        await UseKnotAsync(lab, "--acme-directory https://localhost:1/nope --dns-records on");
        await lab.Orch().RunAsync($"{Site} --route http://shop.example.com --route http://old.example.com {Program}");
        await ListsAsync("shop", lab.Hosts);
        await Wait.UntilAsync(() => lab.Orch().ExitsAsync("problems", 1, "old.example.com.*--dns-records adopt"));
        await lab.Orch().RunAsync("swarm update --dns-records adopt");
        await ListsAsync("old", lab.Hosts);
        await lab.Orch().ShowsAsync("what-if --lose host2", "would leave the DNS records of old.example.com, shop.example.com");

        var (leader, follower) = await lab.RolesAsync();
        await lab.ShutDownAsync(follower);
        Assert.DoesNotContain(lab.Address(follower), await knot.ResolveAsync("shop.example.com"));
        await lab.PowerOnAsync(follower);
        await ListsAsync("shop", lab.Hosts);

        await lab.PowerOffAsync(leader);
        await ListsAsync("shop", lab.Hosts.Except([leader]));

        Task ListsAsync(string name, IEnumerable<string> hosts) => Wait.UntilAsync(async () =>
            Assert.Equal(hosts.Select(lab.Address).Order(StringComparer.Ordinal), await knot.ResolveAsync($"{name}.example.com")));
    }

    private static async Task UseKnotAsync(LabCluster lab, string flags)
    {
        await lab.Orch().WithInput(KnotServer.Login).RunAsync("secret create dns_login -");
        await lab.Orch().RunAsync($"swarm update --acme-dns rfc2136 --acme-dns-env dns_login {flags}");
    }
}
