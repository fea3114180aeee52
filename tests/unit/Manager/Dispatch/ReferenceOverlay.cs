using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>A task's address, and whether a published port may lead to it.</summary>
internal readonly record struct PlacedEndpoint(RemoteEndpoint Endpoint, bool IsPublished);

/// <summary>The placements of all tasks.</summary>
/// <param name="Port">The UDP port of all tunnels.</param>
/// <param name="DataAddresses">The nodes' addresses for tunnels. A node that no tunnel can reach is missing.</param>
/// <param name="Keys">These nodes' public keys for encrypted tunnels. A node that cannot encrypt is missing.</param>
/// <param name="Tasks">The tasks on these nodes.</param>
internal sealed record Placements(
    int Port, ImmutableSortedDictionary<NodeId, string> DataAddresses, ImmutableArray<PeerKey> Keys, ImmutableArray<PlacedEndpoint> Tasks)
{
    /// <summary>The nodes that are ready and answer probes through their tunnels.</summary>
    internal ImmutableSortedSet<NodeId> Responders { get; init; } = [];
}

/// <summary>The reference for the dispatcher's differences: builds the overlay tables of a small cluster from nothing.</summary>
internal static class ReferenceOverlay
{
    /// <summary>Each node probes this many others, and as many probe it. So every node's path is checked at a constant cost.</summary>
    private const int ProbedPeers = 2;

    /// <summary>The part that a node gets.</summary>
    /// <param name="inUse">The networks that the node's tasks use.</param>
    internal static OverlayTable Part(Placements all, NodeId node, IReadOnlyCollection<Network> inUse)
    {
        var here = new OverlayTable
        {
            Address = all.DataAddresses.GetValueOrDefault(node) ?? "", Port = all.Port, Networks = Tunnels(inUse),
        };
        if (here.Address.Length == 0 || all.DataAddresses.Count == 1)
            return here; // a node that no tunnel reaches, or a cluster of one
        var networks = inUse.Select(n => n.Id).ToHashSet();
        var encrypts = inUse.Any(n => NetworkEncryption.IsOn(n.Options));
        return here with
        {
            Peers = [.. all.DataAddresses.Values.Where(a => a != here.Address).Distinct()],
            Probed = [.. Successors(all.Responders, node).Select(n => all.DataAddresses[n]).Where(a => a != here.Address)],
            Keys = encrypts ? [.. all.Keys.Where(k => k.Peer != here.Address)] : [],
            Endpoints = [.. all.Tasks
                .Where(t => t.Endpoint.Peer != here.Address && (t.IsPublished || networks.Contains(t.Endpoint.NetworkId)))
                .Select(t => t.Endpoint)],
        };
    }

    internal static Placements BuildAll(ClusterState state)
    {
        var addresses = state.Nodes.Values.Select(n => KeyValuePair.Create(n.Id, DataAddress(n)!)).Where(n => n.Value is not null)
            .ToImmutableSortedDictionary();
        var published = state.Services.Values.Where(s => !s.PendingDelete && s.Endpoint.Ports.Any(p => p.PublishMode == "ingress"))
            .Select(s => s.Id).ToHashSet();
        var tasks = ImmutableArray.CreateBuilder<PlacedEndpoint>();
        foreach (var task in state.Tasks.Scan().Where(t => t.Status.State >= TaskState.Assigned && !t.IsGone))
        {
            if (!addresses.TryGetValue(task.NodeId, out var peer))
                continue;
            foreach (var attachment in task.NetworksAttachments)
            {
                tasks.AddRange(attachment.Addresses.Select(cidr => new PlacedEndpoint(
                    new(attachment.NetworkId, cidr.Split('/')[0], peer), published.Contains(task.ServiceId))));
            }
        }

        foreach (var attachment in state.Attachments.Values.Where(a => a.Given.Address.Length > 0))
        {
            if (addresses.TryGetValue(attachment.NodeId, out var peer))
                tasks.Add(new(new(attachment.Container.NetworkId, attachment.Given.Address, peer), IsPublished: false));
        }

        var keys = addresses.Select(n => (Peer: n.Value, Key: state.Nodes[n.Key].Description?.TunnelKey)).Where(n => n.Key is not null)
            .Select(n => new PeerKey(n.Peer, n.Key!));
        return new((int)(state.Swarm?.DataPathPort ?? 0), addresses, [.. keys], tasks.ToImmutable())
        {
            Responders = [.. addresses.Keys.Where(id => state.Nodes[id].Status.State == NodeState.Ready)],
        };
    }

    /// <summary>The nodes that follow this one in a ring.</summary>
    private static IEnumerable<NodeId> Successors(ImmutableSortedSet<NodeId> ring, NodeId node) => ring.IndexOf(node) is >= 0 and var at
        ? Enumerable.Range(at + 1, Math.Min(ProbedPeers, ring.Count - 1)).Select(next => ring[next % ring.Count])
        : [];

    private static IReadOnlyList<OverlayNetwork> Tunnels(IReadOnlyCollection<Network> inUse) =>
        [.. inUse.Select(
            n => VxlanId.From(n) is { } id ? new OverlayNetwork(n.Id, id) { Encrypted = NetworkEncryption.IsOn(n.Options) } : null)
            .OfType<OverlayNetwork>()];

    /// <summary>The node's address for tunnels, which use IPv4 between hosts; null if it has none.</summary>
    private static string? DataAddress(Node node) =>
        AddressText.TryRead(node.DataPathAddr ?? node.Status.Addr, out var address) && address.AddressFamily == AddressFamily.InterNetwork
            && !IPAddress.IsLoopback(address)
            ? address.ToString()
            : null;
}
