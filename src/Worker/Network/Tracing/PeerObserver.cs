using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Observes and measures the tunnels to other hosts. The calling thread is in the host's namespace, and blocks.</summary>
internal sealed class PeerObserver(HostView view, ObservedNamespace host, TimeProvider time)
{
    private readonly PeerPathPlan paths = new(view.Tunnels);

    /// <summary>Returns a result for each of the numbers that is a peer of this host.</summary>
    internal Dictionary<IPAddress, PeerResult> Observe(IEnumerable<IPAddress> numbers, CancellationToken stop)
    {
        var peers = numbers.Intersect(view.Tunnels.Peers).ToList();
        if (peers.Count == 0 || view.Tunnels.Local is not { } local)
            return [];
        if (host.Link(view.Names.Tunnel(TunnelEntries.MeshId)) is not { IsEnabled: true } mesh)
        {
            ProbeFault down = new(TraceHopKind.Tunnel, "the host's tunnel device is missing or down", FlowObserver.Repair);
            return peers.ToDictionary(peer => peer, peer => Describe(peer) with { Faults = [down] });
        }

        using var socket = ArpProbe.Open(mesh.Index);
        var mtus = peers.ToDictionary(peer => peer, _ => mesh.Mtu);
        var measured = new TunnelMeasurement(socket, local, time).Run(mtus, stop);
        return peers.ToDictionary(peer => peer, peer => measured.TryGetValue(peer, out var result)
            ? Describe(peer) with
            {
                Mtu = mtus[peer], MaxPacket = result.MaxPacket, RoundTripMilliseconds = result.RoundTrip.TotalMilliseconds,
            }
            : Describe(peer));
    }

    private static ProbeFault Fault(BlockedTraffic blocked) =>
        new(TraceHopKind.Firewall, $"the firewall of the host drops {blocked.What}", blocked.Command);

    private PeerResult Describe(IPAddress peer)
    {
        var blocked = new FirewallCheck(host.Firewall, host.Links).FromPeers(view.Tunnels with { Peers = [peer] }, view.ClusterPort)
            .ToLookup(one => one.Subject.EndsWith("/tcp", StringComparison.Ordinal), Fault);
        return new()
        {
            Endpoint = paths.PathOf(peer).Endpoint.ToString(),
            Ports = $"UDP port {view.Tunnels.Port}",
            Faults = [.. Outgoing(peer), .. blocked[false]],
            ClusterPortFault = blocked[true].FirstOrDefault(),
        };
    }

    private IEnumerable<ProbeFault> Outgoing(IPAddress peer)
    {
        if (paths.DestinationOf(peer) is not { } destination)
        {
            return [new(TraceHopKind.Tunnel, "one node's data address is IPv4 and the other's IPv6",
                "join one of them again with a --data-path-addr of the other's family")];
        }

        if (view.MissingEntries.Peers.Any(missing => missing.Number.Equals(peer)))
            return [new(TraceHopKind.Tunnel, $"the kernel lacks the tunnel's entries for the node at {destination}", FlowObserver.Repair)];
        if (host.RouteTo(destination) is not { } route)
            return [new(TraceHopKind.Route, $"the host has no route to {destination}", "give the host a route to it, or a default route")];
        var packet = new FirstPacket("", route.Link, NftExpressions.Udp)
        {
            Source = route.Source is null ? null : IPAddress.Parse(route.Source), Destination = destination, Port = view.Tunnels.Port,
        };
        return host.Drops(packet, NftHook.Output, NftHook.PostRouting);
    }
}
