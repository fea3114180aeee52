using System.Net;
using System.Net.Sockets;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Gives the wire of a <see cref="NetworkWorld"/> IPv6 too.</summary>
internal static class Ipv6World
{
    internal const string Host = "2001:db8::1";
    internal const string Outside = "2001:db8::2";

    /// <summary>The outside has a route to fd00::/16, so that only the host's rules keep it from the containers.</summary>
    internal static async Task<NetworkWorld> CreateAsync()
    {
        var world = await NetworkWorld.CreateAsync();
        world.Sh($"ip addr add {Host}/64 dev up0 nodad; ip addr add fe80::a/64 dev up0 nodad; ip -6 route add default via {Outside}");
        NetworkWorld.In(
            world.OutsideNs, "sh", "-ec",
            $"ip addr add {Outside}/64 dev up0 nodad; ip addr add fe80::b/64 dev up0 nodad; ip -6 route add fd00::/16 via {Host}");
        return world;
    }

    internal static string Sh(this NetworkWorld world, string script) => NetworkWorld.In(world.HostNs, "sh", "-ec", script);

    /// <summary>A network whose gateways are the first addresses of its subnets.</summary>
    internal static HostNetwork NetworkWith(string id, params string[] subnets) => new()
    {
        Id = id, Name = id,
        Subnets = [.. subnets.Select(IPNetwork.Parse).Select(prefix => new Subnet(prefix, SubnetPlan.FirstHost(prefix)))],
    };

    internal static Task<HostNetwork> AddAsync(this NetworkWorld world, HostNetwork network) =>
        world.Networks.EnsureNetworkAsync(network, TestContext.Current.CancellationToken);

    /// <summary>Whether a TCP port accepts a connection within a fraction of a second.</summary>
    internal static async Task<bool> ConnectsAsync(string ns, string address, int port)
    {
        using var sockets = new HostSockets(ns);
        var target = IPAddress.Parse(address);
        using var socket = await sockets.CreateAsync(target.AddressFamily, SocketType.Stream);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
        var connecting = socket.ConnectAsync(target, port, deadline.Token).AsTask();
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connecting.IsCompletedSuccessfully;
    }
}
