using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The few nodes that readers look for among many.</summary>
/// <param name="Managers">See <see cref="ClusterCapability.CountsAsManager"/>.</param>
/// <param name="Outdated">The nodes of an older release than this one. Only these can keep a capability from being available.</param>
/// <param name="Drained">The nodes whose availability is drain.</param>
internal sealed record NodeIndex(BTreeMap<NodeId, Node> Managers, BTreeMap<NodeId, Node> Outdated, BTreeMap<NodeId, Node> Drained)
{
    private static readonly Version ThisRelease = Version.Parse(Release.Version);

    internal static NodeIndex Empty { get; } = new(BTreeMap<NodeId, Node>.Empty, BTreeMap<NodeId, Node>.Empty, BTreeMap<NodeId, Node>.Empty);

    internal BTreeMap<NodeId, Node> Down { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The nodes that have a condition.</summary>
    internal BTreeMap<NodeId, Node> WithConditions { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The number of nodes in each state, by the number of the <see cref="NodeState"/>.</summary>
    internal BTreeMap<int, int> ByState { get; private init; } = BTreeMap<int, int>.Empty;

    internal NodeIndex With(EntryChange<NodeId, Node> change)
    {
        var (id, before, node) = change;
        var byState = before is null ? ByState : ByState.AddCount((int)before.Status.State, -1, null);
        return new(
            Managers.SetOrRemove(id, node is not null && ClusterCapability.CountsAsManager(node) ? node : null),
            Outdated.SetOrRemove(id, node is not null && ClusterCapability.GetRelease(node) < ThisRelease ? node : null),
            Drained.SetOrRemove(id, node?.Spec.Availability == NodeAvailability.Drain ? node : null))
        {
            Down = Down.SetOrRemove(id, node?.Status.State == NodeState.Down ? node : null),
            WithConditions = WithConditions.SetOrRemove(id, node?.Status.Conditions.Count > 0 ? node : null),
            ByState = node is null ? byState : byState.AddCount((int)node.Status.State, 1, null),
        };
    }
}
