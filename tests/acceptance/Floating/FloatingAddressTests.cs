using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Acceptance.Floating;

/// <summary>The floating addresses of three managers, as a client on their LAN sees them.</summary>
public sealed class FloatingAddressTests
{
    private const string Ipv4 = "192.168.200.50", Ipv6 = "2001:db8:1::50";

    /// <summary>Seconds. A client that gives up this soon shows when the address answers again.</summary>
    private const string ShortTimeout = "0.5", LongTimeout = "15";

    private const double MaxGap = 5;

    [Fact]
    public async Task The_addresses_move_at_a_drain_a_shutdown_a_power_cut_and_a_partition_and_also_without_a_quorum()
    {
        await using var lab = await LabCluster.UpAsync(3, "--ipv6", "dual");
        var orch = lab.Orch();
        await orch.RunAsync("network create --driver overlay --ipv6 both");
        await orch.RunAsync("service create --name web --mode global --init --network both --publish 8080:80 --route http://shop.test "
            + "busybox:latest sh -c 'mkdir /www; echo hello >/www/index.html; exec httpd -f -h /www'");
        await orch.RefusedAsync("swarm update --floating-address 192.168.200.1", "in use by the machine");
        await orch.RefusedAsync("swarm update --floating-address 2001:db8:1::1", "in use by the machine");
        await orch.RefusedAsync($"swarm update --floating-address {lab.Address("host2")}", "the address of node host2");
        await orch.RefusedAsync("swarm update --floating-address 192.168.201.50", "on no node's subnet");
        await orch.ShowsAsync($"swarm update --floating-address {Ipv4} --floating-address {Ipv6}", "holds the floating address");

        Assert.Equal(0, (await WatchAsync(lab, "drain", LongTimeout, () => GatherAsync(lab, "host1"))).Failed);
        Assert.Equal(0, (await WatchAsync(lab, "daemon's crash", LongTimeout, () => lab.CrashDaemonsAsync("host1"))).Failed);
        await AssertHolderAsync(lab, "host1", lab.Hosts);
        Assert.Equal(0, (await WatchAsync(lab, "shutdown", LongTimeout, () => lab.ShutDownAsync("host1"))).Failed);
        await lab.PowerOnAsync("host1");

        await GatherAsync(lab, "host2");
        Assert.InRange((await WatchAsync(lab, "power cut", ShortTimeout, () => lab.PowerOffAsync("host2"))).Gap, 0, MaxGap);
        await lab.PowerOnAsync("host2");

        await GatherAsync(lab, "host3");
        Assert.InRange((await WatchAsync(lab, "partition", ShortTimeout, () => lab.CutAsync("host3"))).Gap, 0, MaxGap);
        Assert.InRange((await WatchAsync(lab, "end of the partition", ShortTimeout, () => lab.HealAsync())).Gap, 0, MaxGap);
        await AssertHolderAsync(lab, holder: null, lab.Hosts);

        await GatherAsync(lab, "host1");
        foreach (var host in lab.Hosts)
            await lab.KillDaemonAsync(host);
        Assert.InRange((await WatchAsync(lab, "no quorum", ShortTimeout, () => lab.PowerOffAsync("host1"))).Gap, 0, MaxGap);
        await lab.PowerOffAsync("host2", "host3");
        await lab.PowerOnAsync("host1");
        await AssertHolderAsync(lab, "host1", ["host1"]);
    }

    [Fact]
    public async Task A_browser_gets_the_private_CA_before_its_login_and_then_trusts_the_dashboard_at_the_address()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        var (orch, curl) = (lab.Orch(), lab.Inside("switch").With("curl -fsS --noproxy * --max-time 5"));
        await orch.RunAsync("route ca");
        var token = await orch.RunAsync("user create eve --role viewer");
        await orch.ShowsAsync($"swarm update --floating-address {Ipv4} --dashboard {Ipv4}", $"The dashboard is at https://{Ipv4}");

        await curl.EventuallyAsync($"-k -D - -o {work.At("ca.der")} https://{Ipv4}/orch-ca.crt", "application/x-x509-ca-cert");
        await CommandRunner.Machine.RunAsync($"openssl x509 -inform der -in {work.At("ca.der")} -out {work.At("ca.pem")}");
        var browser = curl.With($"--cacert {work.At("ca.pem")} -b {work.At("cookies")} -c {work.At("cookies")}");
        await browser.RunAsync($"--data-binary {token} https://{Ipv4}/login");
        await browser.ShowsAsync($"https://{Ipv4}/own/session", "viewer");

        await orch.RunAsync("swarm update --floating-address none");
        Assert.DoesNotContain(Ipv4, await lab.Inside("host1").RunAsync("ip -o address"));
        await orch.RunAsync($"swarm update --floating-address {Ipv4}");
        await orch.RunAsync("swarm leave --force");
        Assert.DoesNotContain(Ipv4, await lab.Inside("host1").RunAsync("ip -o address"));
    }

    [Fact]
    public async Task A_removed_node_gives_the_address_up_and_loses_it_if_it_cannot_be_told()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        var orch = lab.Orch();
        await orch.RunAsync($"swarm update --floating-address {Ipv4} --node-lost-after 15s");
        await orch.EventuallyAsync("node inspect --pretty host3", Ipv4);
        await lab.PowerOffAsync("host3");
        await orch.EventuallyAsync("node rm --force host3");
        await lab.PowerOnAsync("host3");

        // Only host2 and the removed node are left to hold it.
        await orch.RunAsync("node update --availability drain host1");
        await lab.ShutDownAsync("host2");
        await Wait.SecondsAsync(MaxGap);
        await HoldsAloneAsync("host1");

        // Its keepalived outlives the daemon, and hears of no removal.
        await lab.PowerOnAsync("host2");
        await HoldsAloneAsync("host2");
        await lab.KillDaemonAsync("host2");
        await orch.EventuallyAsync("node rm --force host2");
        await HoldsAloneAsync("host1");
        await Wait.SecondsAsync(MaxGap);
        await orch.ShowsAsync("node ls --format {{.FloatingAddress}}", Ipv4);

        Task HoldsAloneAsync(string holder) => Wait.UntilAsync(async () =>
        {
            foreach (var host in lab.Hosts)
            {
                var addresses = (await lab.Inside(host).TryAsync("ip -o address")).Output;
                Assert.Equal(host == holder, addresses.Contains($" {Ipv4}/", StringComparison.Ordinal));
            }
        });
    }

    [Fact]
    public async Task A_holder_that_alone_has_lost_its_manager_gives_way()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        var orch = lab.Orch();
        await orch.RunAsync("service create --name web --mode global --init --publish 8080:80 busybox:latest sleep 1d");
        await orch.RunAsync($"swarm update --floating-address {Ipv4}");
        await orch.EventuallyAsync("node inspect --pretty host3", Ipv4);
        await orch.RunAsync("node update --availability drain host1");
        await orch.RunAsync("node update --availability drain host2");
        await lab.Inside("host3").EventuallyAsync("ip -o address", Ipv4);
        await orch.RunAsync("node update --availability active host2");

        await lab.CutAsync("host3", "host1");

        await lab.Inside("host2").EventuallyAsync("ip -o address", Ipv4);
        Assert.DoesNotContain(Ipv4, await lab.Inside("host3").RunAsync("ip -o address"));
    }

    /// <summary>Drains the other nodes until the host holds both addresses, and then lets them take part again.</summary>
    private static async Task GatherAsync(LabCluster lab, string host)
    {
        var (orch, others) = (lab.Orch(host), lab.Hosts.Where(other => other != host).ToList());
        await AllTakePartAsync();
        foreach (var other in others)
            await orch.EventuallyAsync($"node update --availability drain {other}");
        await AssertHolderAsync(lab, host, lab.Hosts);
        await orch.EventuallyAsync("node ls --format {{.Hostname}}={{.FloatingAddress}}", $"{host}={Ipv4},{Ipv6}");
        foreach (var other in others)
            await orch.EventuallyAsync($"node update --availability active {other}");
        await AllTakePartAsync();

        async Task AllTakePartAsync()
        {
            await orch.EventuallyAsync("service ls --format {{.Replicas}}", "3/3");
            foreach (var node in lab.Hosts)
                await orch.EventuallyAsync($"node inspect --pretty {node}", $@"{Ipv4} \(\w+\)\s+Floating Address:\s+{Ipv6}");
        }
    }

    /// <param name="holder">Null: any one host.</param>
    private static Task AssertHolderAsync(LabCluster lab, string? holder, IReadOnlyList<string> hosts) => Wait.UntilAsync(async () =>
    {
        var lists = await Task.WhenAll(hosts.Select(host => lab.Inside(host).RunAsync("ip -o address")));
        foreach (var address in new[] { Ipv4, Ipv6 })
        {
            var found = Assert.Single(hosts.Where((_, index) => lists[index].Contains($" {address}/", StringComparison.Ordinal)).ToList());
            Assert.Equal(holder ?? found, found);
        }
    });

    /// <summary>Returns the client's failed requests, and its longest wait in seconds, from before the act until well after it.</summary>
    private static async Task<(int Failed, double Gap)> WatchAsync(LabCluster lab, string name, string timeout, Func<Task> act)
    {
        using var work = new ScratchFolder();
        var (script, outside) = (Checkout.At("tests/acceptance/Floating/Scripts/client.py"), lab.Inside("switch"));
        var client = outside.RunAsync($"python3 {script} {timeout} {work.At("ready")} {work.At("stop")} {Ipv4} {Ipv6}");
        try
        {
            await Shell.EventuallyAsync("the first answers", () => Task.FromResult(File.Exists(work.At("ready"))), isReady => isReady);
            await act();
            await Wait.SecondsAsync(MaxGap + 2);
        }
        finally
        {
            await File.WriteAllTextAsync(work.At("stop"), "");
        }

        var report = await client;
        TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {report}");
        return ((int)JsonNode.Parse(report)!["failed"]!, (double)JsonNode.Parse(report)!["gap"]!);
    }
}
