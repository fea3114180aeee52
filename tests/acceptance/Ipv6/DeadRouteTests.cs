using System.Diagnostics;
using Orchestrator.Tests.Acceptance.Routes;

namespace Orchestrator.Tests.Acceptance.Ipv6;

/// <summary>Each server's name has an IPv4 address, and an IPv6 address whose packets the lab's switch drops.</summary>
public sealed class DeadRouteTests
{
    private const string Switch = KnotServer.Address, Dead = "2001:db8:99::1";
    private const string Registry = "registry.example.test:5000", Api = "https://api.example.test:8443";

    [Fact]
    public async Task A_pull_a_DNS_change_a_certificate_a_mail_a_webhook_and_a_join_use_IPv4()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(
            2, "--managers", "1", "--ipv6", "dual", $"--daemon-arg=--insecure-registry={Registry}");
        var (orch, knot, authority) = (lab.Orch(), new KnotServer(lab, folder), new LabAuthority(lab, folder));
        await knot.StartAsync();
        await authority.StartAsync("DNS:acme.example.test,DNS:api.example.test", lab.Address("host1"));
        await StartServersAsync(lab, folder);
        await DropIpv6Async(lab);

        await orch.WithInput("FROM busybox:latest\nENV PUSHED=1").RunAsync($"build -q -t {Registry}/web -");
        await orch.RunAsync($"push -q {Registry}/web");
        await orch.RunAsync($"rmi {Registry}/web");
        await ShowAsync("pull", () => orch.RunAsync($"pull -q {Registry}/web"));

        await orch.WithInput($"LEXICON_DIGITALOCEAN_AUTH_TOKEN=x\nAPI_URL={Api}\nDNS_RESOLVERS={Switch}").RunAsync("secret create dns -");
        await orch.RunAsync($"node update --label-add orch.public-address={lab.Address("host1")} host1");
        await orch.RunAsync("swarm update --acme-directory https://acme.example.test:14000/dir "
            + "--acme-dns digitalocean --acme-dns-env dns --dns-records on");
        await orch.RunAsync("service create -d --name web --init --route shop.example.com,challenge=http busybox:latest httpd -f -h /etc");
        await ShowAsync("DNS change", () => lab.Inside("switch").EventuallyAsync($"kdig +short @{Switch} shop.example.com A", "^192"));
        await ShowAsync("certificate", () => lab.Inside("switch").EventuallyAsync(
            $"curl -fsS --noproxy * --cacert {authority.Root} --connect-to ::{lab.Address("host1")}: https://shop.example.com/passwd "
            + "-o /dev/null -w '%{url} %{http_code}'"));

        await orch.WithInput("open sesame").RunAsync("secret create smtp -");
        await ShowAsync("mail", () => orch.EventuallyAsync(
            "swarm update --notify smtp://orch@example.test@mail.example.test?from=orch@example.test&secret=smtp&to=ops@example.test",
            "Test message sent"));
        await ShowAsync("greeting", () => CommandRunner.Machine.EventuallyAsync($"grep Received: {lab.Root}/mail/inbox", @"\]\s*$"));
        await ShowAsync("webhook", () => orch.EventuallyAsync($"swarm update --notify {Api}/hook", "Test message sent"));
        await ShowAsync("provider", () => CommandRunner.Machine.EventuallyAsync($"cat {folder.At("posts")}", "/hook from 192"));

        var token = await orch.RunAsync("swarm join-token -q worker");
        await lab.Orch("host2").RunAsync("swarm leave");
        await ShowAsync("join", () => lab.Orch("host2").RunAsync($"swarm join --token {token} manager.example.test"));
        Assert.Equal(lab.Address("host2"), await lab.Orch("host2").RunAsync("info --format {{.Swarm.NodeAddr}}"));
    }

    private static async Task StartServersAsync(LabCluster lab, ScratchFolder folder)
    {
        var (outside, exim) = (lab.Inside("switch"), await ClientPrograms.DebianAsync("exim4-daemon-light", "exim4", "usr/sbin"));
        var registry = await ClientPrograms.DebianAsync("docker-registry", "docker-registry");
        await File.WriteAllTextAsync(folder.At("registry.yml"), "version: 0.1\nstorage: {inmemory: {}}\nhttp: {addr: ':5000'}\n");
        await outside.SpawnAsync($"'{registry}' serve {folder.At("registry.yml")}");
        await outside.SpawnAsync($"{Checkout.At("tests/acceptance/Alerts/mail-server")} {exim} {lab.Root}/mail {Switch}");
        await outside.SpawnAsync($"/usr/bin/python3 {Checkout.At("tests/acceptance/Ipv6/provider.py")} {folder.At("server.pem")} "
            + $"{folder.At("server.key")} {Switch} {KnotServer.Secret} {folder.At("posts")}");
        foreach (var port in (int[])[587, 5000, 8443])
            await outside.EventuallyAsync($"bash -c ': </dev/tcp/{Switch}/{port}'");
        var roots = await CommandRunner.Machine.RunAsync($"cat {folder.At("server.pem")} {lab.Root}/mail/ca.crt");
        await File.WriteAllTextAsync(folder.At("roots.pem"), roots);
        await new CommandRunner([.. lab.Command("restart", "host1")]).WithVariable("SSL_CERT_FILE", folder.At("roots.pem")).RunAsync("");
        await lab.Orch().EventuallyAsync("node ls");
    }

    private static async Task DropIpv6Async(LabCluster lab)
    {
        const string Names = "registry.example.test acme.example.test api.example.test mail.example.test";
        await lab.Inside("switch").RunAsync($"ip -6 route add blackhole {Dead}/128");
        foreach (var host in lab.Hosts)
        {
            await File.AppendAllTextAsync(
                $"{lab.Folder}/hosts/{host}/etc/hosts",
                $"{Dead} {Names} manager.example.test\n{Switch} {Names}\n{lab.Address("host1")} manager.example.test\n");
        }

        // Without these two facts the test would show nothing: the resolver prefers IPv6, and a connection over it times out.
        await lab.Inside("host1").EventuallyAsync("getent ahosts api.example.test", $@"\A{Dead} ");
        Assert.Equal(28, (await lab.InsideAsync("host1", "curl", "-6", "--noproxy", "*", "-m", "1", Api)).ExitCode);
    }

    private static async Task ShowAsync(string step, Func<Task<string>> run)
    {
        var watch = Stopwatch.StartNew();
        var output = await run();
        TestContext.Current.TestOutputHelper!.WriteLine($"{step} ({watch.Elapsed.TotalSeconds:0.0} s): {output.Trim()}");
    }
}
