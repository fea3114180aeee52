namespace Orchestrator.Tests.Acceptance.Routes;

public sealed class RenewalTests
{
    private const string Switch = "192.168.200.1";

    [Fact]
    public async Task A_renewal_whose_leader_is_cut_off_reaches_every_node_without_a_second_order()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        var (_, validated) = await lab.RolesAsync();
        // A certificate is renewed after half of its time. Each order is validated again, after a delay of up to 8 s.
        var authority = new LabAuthority(lab, folder)
        {
            Validity = TimeSpan.FromMinutes(3), Variables = "PEBBLE_AUTHZREUSE=0 PEBBLE_VA_SLEEPTIME=8",
        };
        await authority.StartAsync($"IP:{Switch}", lab.Address(validated));
        await File.WriteAllLinesAsync(folder.At("hosts"), lab.Hosts.Select(host => $"{lab.Address(host)} {host} shop.example"));
        foreach (var host in lab.Hosts)
            await lab.Inside(host).RunAsync($"mount --bind {folder.At("hosts")} /etc/hosts");
        await lab.Orch().RunAsync($"swarm update --acme-directory https://{Switch}:14000/dir --acme-ca {authority.ServerCertificate}");
        await lab.Orch().RunAsync(
            $"service create --name web --init --replicas 3 --route shop.example busybox sh -c '{RoutedHost.Program}'");
        var first = await SerialAsync(validated);
        await Assert.AllAsync(lab.Hosts, async host => Assert.Equal(first, await SerialAsync(host)));

        await Shell.EventuallyAsync("the renewal's order", () => Task.FromResult(authority.Orders), orders => orders > 1, Wait.Timeout);
        var (leader, _) = await lab.RolesAsync();
        string[] others = [.. lab.Hosts.Where(host => host != leader)];
        await lab.CutAsync(leader, leader == validated ? others : []); // the authority must still reach the name
        await Task.WhenAll(others.Select(RenewedAsync));
        Assert.Equal(2, authority.Orders);
        await lab.HealAsync();
        await RenewedAsync(leader);

        Task RenewedAsync(string host) => Wait.UntilAsync(async () => Assert.NotEqual(first, await SerialAsync(host)));

        async Task<string> SerialAsync(string host) => (await lab.Inside("switch").EventuallyAsync(
            $"curl -fsS --noproxy * -m 20 --cacert {authority.Root} --connect-to ::{lab.Address(host)}: "
            + "-w %{certs} https://shop.example/",
            "^hello")).Split('\n').First(line => line.StartsWith("Serial Number:", StringComparison.Ordinal));
    }
}
