using System.Net;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>The addresses at which visitors find the nodes' proxies.</summary>
internal static class PublicAddresses
{
    /// <summary>The longest wait of a planned stop for its node's addresses to leave DNS and the clients' caches.</summary>
    internal static readonly TimeSpan MaxStopDelay = TimeSpan.FromSeconds(75);

    internal static bool AreKept(ClusterState state) => state.Swarm?.Spec.Acme?.DnsRecords is not null;

    /// <summary>Those of its label, or else the one that it advertises.</summary>
    internal static IEnumerable<string> List(Node node) => List(node, isPublicZone: false);

    /// <summary>Only a label puts a private address into a public zone.</summary>
    internal static IEnumerable<string> List(Node node, bool isPublicZone)
    {
        var label = node.Spec.Labels.GetValueOrDefault(PublicAddressLabel.Key);
        return RouteOptions.Split(label ?? node.Status.Addr ?? "")
            .Select(text => AddressText.TryRead(text, out var address) ? address : null).OfType<IPAddress>()
            .Where(address => !IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any))
            .Where(address => label is not null || !isPublicZone || !AddressScope.IsPrivate(address))
            .Select(address => address.ToString());
    }

    /// <summary>A proxy's node that has no address for such a zone. One with the label <c>none</c> counts only if all have it.</summary>
    internal static Node? FindLacking(ClusterState state, bool isPublicZone)
    {
        var asked = ProxyNodes.List(state)
            .Where(node => node.Spec.Labels.GetValueOrDefault(PublicAddressLabel.Key) != PublicAddressLabel.None).ToList();
        return asked.Count == 0 ? ProxyNodes.List(state).FirstOrDefault() : asked.Find(node => !List(node, isPublicZone).Any());
    }

    /// <summary>Whether it is known that the node's proxy does not serve, or will not for long.</summary>
    internal static bool IsOut(ClusterState state, Node node) =>
        node.Status is { State: NodeState.Down } or { Stop.Stage: >= StopStage.Handover } or { DataRootFailedAt: not null }
        || !ProxyNodes.Includes(state, node) || HasFailingProxy(node);

    internal static bool HasFailingProxy(Node node) => node.Status.Conditions.Any(condition => condition.StopsProxy());

    /// <summary>Whether a node in a planned stop waits for visitors to go to others. It then passes over all names.</summary>
    internal static bool DelayStop(ClusterState state, Node node, DateTimeOffset now)
    {
        if (!AreKept(state) || !(now - node.Status.ShutdownAt < MaxStopDelay) || !ProxyNodes.Includes(state, node)
            || state.Nodes.Values.All(other => IsOut(state, other)))
            return false;
        var own = List(node).ToList();
        return state.AddressRecords.Values.Any(records => records is { Owner: RecordOwner.Cluster, Error: null }
            && (records.Served.Any(own.Contains) || (records.ChangedAt >= node.Status.ShutdownAt && now < records.CachedUntil)));
    }
}
