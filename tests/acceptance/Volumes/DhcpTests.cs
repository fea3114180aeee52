using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The hosts get their addresses from dnsmasq. Their names keep the former addresses until the cluster has healed.</summary>
public sealed class DhcpTests
{
    private const string Probe = """
        services:
          idle: {image: "busybox:latest", init: true, command: [sleep, "1000"], deploy: {replicas: 0}}
        """;

    /// <summary>The script of udhcpc.</summary>
    private const string OnLease = """
        #!/bin/sh
        [ "$1" != bound ] || { ip address add "$ip/$mask" broadcast + dev eth0; ip route replace default via "$router"; }
        """;

    /// <summary>
    /// The nights differ in three ways: new addresses or swapped ones, a power cut or a shutdown, and leases before or after the start of
    /// the daemons.
    /// </summary>
    [Theory]
    [InlineData("3")]
    [InlineData("1")]
    public async Task After_each_night_with_new_leases_the_cluster_heals_without_a_failover(string managers)
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", managers);
        await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 2s");
        await using var database = await LabPostgres.DeployAsync(lab, "{copies: 1, every: 2s}");
        for (var night = 1; night <= LabPostgres.Rounds(2); night++)
        {
            await database.CopiedAsync();
            var (isSwap, isShutdown, isLeaseLate) = (night % 2 == 0, night % 3 == 0, night % 4 > 1);
            await (isShutdown ? lab.ShutDownAsync([.. lab.Hosts]) : lab.PowerOffAsync([.. lab.Hosts]));
            var leases = await BootAsync(lab, isSwap ? SwappedLeases(lab) : NewLeases(night), isLeaseLate);
            var booted = TimeProvider.System.GetTimestamp();
            await lab.Orch().WithInput(Probe).EventuallyAsync($"stack deploy --detach --resolve-image never -c - night{night}");
            var untilDeploy = TimeProvider.System.GetElapsedTime(booted);
            await Wait.UntilAsync(async () => Assert.Equal(leases, await ReadyAddressesAsync(lab)));
            var untilReady = TimeProvider.System.GetElapsedTime(booted);

            (await lab.LabAsync("address", [.. lab.Hosts.Zip(leases, (host, lease) => $"{host}={lease}")])).Succeeded();
            await database.WritesAsync();
            var volumes = await database.UntilAsync("an active primary", one => one.Volume.IsActive);
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"night {night} ({(isShutdown ? "shutdown" : "power cut")}, lease {(isLeaseLate ? "after" : "before")} the daemon): "
                + $"{string.Join(' ', leases)}; deploy after {untilDeploy.TotalSeconds:F1} s, all ready after {untilReady.TotalSeconds:F1} "
                + $"s, writes after {TimeProvider.System.GetElapsedTime(booted).TotalSeconds:F1} s, epoch {volumes[0].Volume.Epoch}");
            Assert.DoesNotContain(volumes, one => one.Volume.Origin.Kind == VolumeOriginKind.Failover);
            Assert.InRange(untilDeploy, TimeSpan.Zero, TimeSpan.FromSeconds(30));
        }

        await database.CopiedAsync();
        await database.CheckAsync();
        await lab.Orch().EventuallyAsync("network check");
    }

    private static string NewLeases(int night) =>
        $"--dhcp-range=192.168.200.{20 + (night % 22 * 10)},192.168.200.{29 + (night % 22 * 10)}";

    private static string SwappedLeases(LabCluster lab) => "--dhcp-range=192.168.200.0,static " + string.Join(
        ' ', lab.Hosts.Select((host, at) => $"--dhcp-host={host},{lab.Address(lab.Hosts[(at + 1) % lab.Hosts.Count])}"));

    /// <summary>A lab's host starts with its last address, so the hosts cannot reach each other until all have their leases.</summary>
    private static async Task<string[]> BootAsync(LabCluster lab, string leaseFlags, bool isLeaseLate)
    {
        var script = Path.Combine(lab.Root, "on-lease");
        await File.WriteAllTextAsync(script, OnLease);
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await using var server = lab.Inside("switch").Start(
            "dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=lan --bind-interfaces --leasefile-ro --no-ping "
            + $"--dhcp-authoritative {leaseFlags}");
        await server.PrintsAsync("DHCP, ");
        await lab.CutAsync("host1", "host2", "host3");
        await lab.CutAsync("host2", "host3");
        await lab.PowerOnAsync();
        foreach (var host in isLeaseLate ? [] : lab.Hosts)
            await lab.KillDaemonAsync(host);
        await Task.WhenAll(lab.Hosts.Select(host => lab.ScriptAsync(host, "ip -4 address flush dev eth0")));
        var outputs = await Task.WhenAll(lab.Hosts.Select(
            host => lab.ScriptAsync(host, $"busybox udhcpc -i eth0 -f -q -n -t 10 -T 1 -x hostname:{host} -s {script} 2>&1")));
        await lab.HealAsync();
        if (!isLeaseLate)
            await lab.CrashDaemonsAsync([.. lab.Hosts]);
        return Array.ConvertAll(outputs, output => Regex.Match(output, @"lease of (\S+) obtained").Groups[1].Value);
    }

    private static async Task<IEnumerable<string?>> ReadyAddressesAsync(LabCluster lab) =>
        (await lab.ListAsync<Node>("host1", "/nodes")).Where(node => node.Status.State == NodeState.Ready)
        .Where(node => node.ManagerStatus is null or { Reachability: Reachability.Reachable })
        .OrderBy(node => node.Description!.Hostname, StringComparer.Ordinal).Select(node => node.Status.Addr);
}
