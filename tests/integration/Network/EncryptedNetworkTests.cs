using System.Globalization;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Two hosts at the ends of a wire, and an encrypted network with a container on each. scripts/prove-hosts runs them.</summary>
public sealed partial class EncryptedNetworkTests
{
    [Fact]
    public async Task Packets_leave_the_host_encrypted_or_not_at_all()
    {
        await using var world = await TunnelWorld.CreateAsync(isEncrypted: true);
        var near = world.Near;
        await world.AssertConnectedAsync();
        var (encrypted, key) = (Encrypted(near), await near.Networks.TunnelKeyAsync());
        Assert.True(encrypted > 0);

        await near.CrashAsync();
        await near.Networks.RecoverAsync(new HashSet<string> { "task" }, default);
        await world.AssertConnectedAsync();
        Assert.True(Encrypted(near) > encrypted);
        Assert.Equal(key, await near.Networks.TunnelKeyAsync());

        NetworkWorld.In(near.HostNs, "ip", "xfrm", "policy", "flush");
        NetworkWorld.In(world.Far.HostNs, "ip", "xfrm", "policy", "flush");
        AssertCutOff(world);
        await near.Networks.FollowHostAsync();
        await world.Far.Networks.FollowHostAsync();
        await world.AssertConnectedAsync();

        await near.Networks.ApplyTunnelsAsync(await world.TableAsync(near, isEncrypted: true) with { Keys = [] }, default);
        AssertCutOff(world);
        Assert.Contains("src 198.51.100.1/32 dst 198.51.100.2/32", Xfrm(near, "policy"), StringComparison.Ordinal);
        await near.Networks.ApplyTunnelsAsync(new(), default);
        Assert.Equal("", Xfrm(near, "state") + Xfrm(near, "policy"));
    }

    [Fact]
    public async Task A_host_that_lost_or_gave_up_its_associations_has_a_new_key_so_its_packets_are_no_replays()
    {
        await using var world = await TunnelWorld.CreateAsync(isEncrypted: true);
        var near = world.Near.Networks;
        Func<Task>[] losses =
        [
            async () => await near.ApplyTunnelsAsync(
                await world.TableAsync(world.Near, isEncrypted: false) with { Networks = [] }, default),
            () =>
            {
                NetworkWorld.In(world.Near.HostNs, "ip", "xfrm", "state", "flush");
                return near.FollowHostAsync();
            },
        ];
        foreach (var lose in losses)
        {
            await world.AssertConnectedAsync();
            var key = near.TunnelKey.Value;
            await lose();
            Assert.NotEqual(key, near.TunnelKey.Value);
            await world.MeetAsync(isEncrypted: true);
            NetworkWorld.In(world.NearContainer.NetnsPath, "busybox", "ping", "-c1", $"{TunnelWorld.FarAddress}"); // the first packet
        }
    }

    private static void AssertCutOff(TunnelWorld world) =>
        NetworkWorld.In(world.NearContainer.NetnsPath, "sh", "-c", $"! busybox ping -c1 -W1 {TunnelWorld.FarAddress}");

    private static string Xfrm(NetworkWorld host, string what) => NetworkWorld.In(host.HostNs, "ip", "-s", "xfrm", what);

    /// <summary>The bytes that the host has encrypted and decrypted.</summary>
    private static long Encrypted(NetworkWorld host) =>
        Bytes().Matches(Xfrm(host, "state")).Sum(m => long.Parse(m.Groups[1].ValueSpan, CultureInfo.InvariantCulture));

    /// <summary>In the part "lifetime current".</summary>
    [GeneratedRegex(@"lifetime current:\s+(\d+)\(bytes\)")]
    private static partial Regex Bytes();
}
