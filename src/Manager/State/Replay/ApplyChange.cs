using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Replay;

/// <summary>A change that a release has made in Apply. <see cref="ApplyChanges"/> lists them.</summary>
/// <param name="Rules">The rules number of that release.</param>
internal readonly record struct ApplyChange(int Rules)
{
    /// <summary>Whether an entry with this rules number is applied with the change.</summary>
    internal bool IsIn(int rules) => rules >= Rules;

    /// <summary>A few outcomes depended on the release that a node had reported, and not on the entry's rules.</summary>
    internal bool IsKnownTo(Node node) => IsIn(ApplyRules.GetNumber(ClusterCapability.GetRelease(node)));

    /// <inheritdoc cref="IsKnownTo"/>
    internal bool IsKnownToManagers(ClusterState state) => state.NodeIndex.Managers.Values.All(IsKnownTo);
}
