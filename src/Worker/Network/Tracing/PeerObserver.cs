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
    private const string Conditions = "the nodes' conditions in \"orch node inspect --pretty\" give the reason";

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
        var path = paths.PathOf(peer);
        var generation = path.IsInnerUsed && view.Tunnels.WireGuard?.Status is { } status ? status.Current ?? status.Next : null;
        var (check, table) = (new FirewallCheck(host.Firewall, host.Links), view.Tunnels with { Peers = [peer], Paths = [path] });
        var blocked = check.FromPeers(table, view.ClusterPort).Concat(check.ToWireGuard(table))
            .ToLookup(one => one.Subject.EndsWith("/tcp", StringComparison.Ordinal), Fault);
        return new()
        {
            Endpoint = path.Endpoint.ToString(),
            Transport = generation is null ? null : IsRelayed(path) ? "inside WireGuard, by way of a manager" : "inside WireGuard",
            Ports = $"UDP port {generation?.Port ?? view.Tunnels.Port}",
            Faults = [.. Outgoing(path, generation), .. blocked[false]],
            ClusterPortFault = blocked[true].FirstOrDefault(),
        };
    }

    private bool IsRelayed(TunnelPath path) => path.WireGuard?.CallsOut == true && view.Tunnels.Path?.WireGuard?.CallsOut == true;

    /// <param name="generation">The generation of WireGuard's keys that carries the tunnel; null: it is plain.</param>
    private IEnumerable<ProbeFault> Outgoing(TunnelPath path, WireGuardGeneration? generation)
    {
        if (view.Tunnels.IsWireGuardEnforced && path.WireGuard is null or { Current: null, Next: null })
            return [new(TraceHopKind.Tunnel, "the cluster encrypts, and the other node has no key", Conditions)];
        if (paths.DestinationOf(path.Peer) is not { } destination)
        {
            return view.Tunnels.IsWireGuardEnforced
                ? [new(TraceHopKind.Tunnel, "the cluster encrypts, and this node has no key", Conditions)]
                : [new(TraceHopKind.Tunnel, "one node's data address is IPv4 and the other's IPv6",
                    "encrypt the cluster, or join one of them again with a --data-path-addr of the other's family")];
        }

        if (view.MissingEntries.Peers.Any(missing => missing.Number.Equals(path.Peer)))
            return [new(TraceHopKind.Tunnel, $"the kernel lacks the tunnel's entries for the node at {destination}", FlowObserver.Repair)];
        if (generation is null)
            return Sending(destination, view.Tunnels.Port);
        if (host.RouteTo(destination)?.Link.StartsWith(view.Names.Prefix, StringComparison.Ordinal) != true)
            return [new(TraceHopKind.Tunnel, "the host's WireGuard link is missing or down", FlowObserver.Repair)];
        // The address of a node that only calls out is the one from which it has last called.
        return path.WireGuard?.CallsOut == true ? [] : Sending(path.Endpoint, generation.Port);
    }

    private IEnumerable<ProbeFault> Sending(IPAddress destination, int port)
    {
        if (host.RouteTo(destination) is not { } route)
            return [new(TraceHopKind.Route, $"the host has no route to {destination}", "give the host a route to it, or a default route")];
        var packet = new FirstPacket("", route.Link, NftExpressions.Udp)
        {
            Source = route.Source is null ? null : IPAddress.Parse(route.Source), Destination = destination, Port = port,
        };
        return host.Drops(packet, NftHook.Output, NftHook.PostRouting);
    }
}
