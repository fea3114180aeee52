using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Two hosts that get the steps of the cluster's encryption. scripts/prove-hosts runs them with the kernel's WireGuard.</summary>
public sealed class WireGuardTests
{
    private static readonly WireGuardGeneration First = new(1, 51820);
    private static readonly WireGuardGeneration Second = new(5, 51821);

    [Fact]
    public async Task Traffic_goes_on_through_the_switch_a_crash_and_a_rotation_and_never_falls_back_to_plain_packets()
    {
        await using var world = await CreateAsync();
        foreach (var stage in (WireGuardStage[])[WireGuardStage.Keying, WireGuardStage.Accepting, WireGuardStage.Switching])
            await StepAsync(world, new() { Step = (ulong)stage, Stage = stage, Next = First });
        await StepAsync(world, new() { Step = 4, Current = First });
        var key = world.Near.Networks.WireGuard.Status!.Current;

        await world.Near.CrashAsync();
        await world.AssertConnectedAsync();
        await world.Near.Networks.RecoverAsync(new HashSet<string> { "task" }, default);
        Assert.Equal(key, world.Near.Networks.WireGuard.Status!.Current);

        foreach (var stage in (WireGuardStage[])[WireGuardStage.Keying, WireGuardStage.Accepting, WireGuardStage.Switching])
            await StepAsync(world, new() { Step = 4 + (ulong)stage, Stage = stage, Current = First, Next = Second });
        await StepAsync(world, new() { Step = 8, Current = Second });
        Assert.NotEqual(key!.PublicKey, world.Near.Networks.WireGuard.Status!.Current!.PublicKey);
        Assert.DoesNotContain("w51820", NetworkWorld.In(world.Near.HostNs, "ip", "link"), StringComparison.Ordinal);

        // The far host goes back to plain packets. The near one neither accepts nor sends any.
        await world.Far.Networks.ApplyTunnelsAsync(await world.TableAsync(world.Far, isEncrypted: false), default);
        var received = (EchoRequests(world.NearContainer.NetnsPath), EchoRequests(world.FarContainer.NetnsPath));
        NetworkWorld.In(world.FarContainer.NetnsPath, "sh", "-c",
            $"nsenter --net={world.NearContainer.NetnsPath} busybox ping -c1 -W1 {TunnelWorld.FarAddress} & "
            + $"! busybox ping -c1 -W1 {TunnelWorld.NearAddress}");
        Assert.Equal(received, (EchoRequests(world.NearContainer.NetnsPath), EchoRequests(world.FarContainer.NetnsPath)));

        await world.MeetAsync(isEncrypted: false);
        await world.AssertConnectedAsync();
        Assert.DoesNotMatch(
            "w5182|241\\.0|-wireguard", NetworkWorld.In(world.Near.HostNs, "sh", "-c", "ip link; ip route; nft list tables"));
    }

    [Fact]
    public async Task A_port_that_another_program_has_is_a_condition_and_the_step_waits()
    {
        await using var world = await CreateAsync();
        NetworkWorld.In(world.Near.HostNs, "sh", "-ec", $"ip link add other type vxlan id 1 dstport {First.Port}; ip link set other up");
        var status = new WireGuardStatus { Step = 1, Stage = WireGuardStage.Keying, Next = First };
        await world.Near.Networks.ApplyTunnelsAsync(await TableAsync(world, world.Near, status), default);
        var condition = Assert.Single(world.Near.Conditions.Current, one => one.Type == ConditionTypes.EncryptionFailing);
        Assert.Contains("another program has UDP port 51820", condition.Message, StringComparison.Ordinal);
        Assert.Equal(new NodeWireGuard(), world.Near.Networks.WireGuard.Status);
    }

    [Fact]
    public async Task A_wireguard_go_that_hangs_does_not_block_the_network_thread()
    {
        await using var world = await CreateAsync();
        var (networks, status) = (world.Near.Networks, new WireGuardStatus { Step = 1, Stage = WireGuardStage.Keying, Next = First });
        await networks.ApplyTunnelsAsync(await TableAsync(world, world.Near, status), default);
        Assert.SkipUnless(networks.WireGuard.Status!.Implementation == WireGuardProgram.Name, "the kernel has WireGuard");
        var link = NetworkWorld.In(world.Near.HostNs, "ip", "-brief", "link", "show", "type", "tun").Split(' ')[0];
        var pid = NetworkWorld.Run("pgrep", "-f", $"{WireGuardProgram.Name} --foreground {link}$").Trim();
        var next = await TableAsync(world, world.Near, status with { Step = 2, Stage = WireGuardStage.Accepting });

        NetworkWorld.Run("kill", "-STOP", pid);
        var applying = networks.ApplyTunnelsAsync(next, default);
        await networks.TunnelMtuAsync(default);
        Assert.False(applying.IsCompleted);

        NetworkWorld.Run("kill", "-CONT", pid);
        await applying;
        Assert.Equal(2ul, networks.WireGuard.Status!.Step);
    }

    private static Task<TunnelWorld> CreateAsync()
    {
        Assert.SkipUnless(
            WireGuardProgram.Find() is not null || NetworkWorld.Run("sh", "-c", "modprobe -q wireguard && echo found; true").Length > 0,
            "needs the module wireguard, or wireguard-go (package: wireguard-go)");
        return TunnelWorld.CreateAsync();
    }

    private static string EchoRequests(string ns) => NetworkWorld.In(ns, "nstat", "-asz", "IcmpInEchos");

    /// <summary>Gives the hosts the step one after the other, and waits until both have finished it.</summary>
    private static async Task StepAsync(TunnelWorld world, WireGuardStatus status)
    {
        NetworkWorld[] hosts = [world.Near, world.Far];
        foreach (var host in hosts)
        {
            await host.Networks.ApplyTunnelsAsync(await TableAsync(world, host, status), default);
            await world.AssertConnectedAsync();
        }

        using var stop = new CancellationTokenSource();
        var loops = Task.WhenAll(hosts.Select(host => host.Networks.WatchAsync(stop.Token)));
        try
        {
            await Shell.EventuallyAsync(
                $"step {status.Step}", () => Task.FromResult(hosts.Min(host => host.Networks.WireGuard.Status!.Step)),
                step => step == status.Step);
        }
        finally
        {
            await stop.CancelAsync();
            await loops.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await world.AssertConnectedAsync();
    }

    private static async Task<TunnelTable> TableAsync(TunnelWorld world, NetworkWorld host, WireGuardStatus status)
    {
        var table = await world.TableAsync(host, isEncrypted: false);
        return table with
        {
            WireGuard = new(status), Path = PathOf(host, table.Local!),
            Paths = [PathOf(host == world.Near ? world.Far : world.Near, table.Peers[0])],
        };

        TunnelPath PathOf(NetworkWorld node, IPAddress address)
        {
            var (inner, keys) = (node == world.Near ? "241.0.0.1" : "241.0.0.2", node.Networks.WireGuard.Status);
            return new(address, address)
            {
                Inner = IPAddress.Parse(inner), WireGuard = new(inner) { Current = keys?.Current, Next = keys?.Next },
            };
        }
    }
}
