using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Previews;

/// <summary>The leader's knowledge of one node's part in a removal.</summary>
/// <param name="EmptyLists">The number of its last lists that have had no data of the stack.</param>
internal sealed record NodeProgress(int EmptyLists, string? Error = null)
{
    /// <summary>A node renames a standby copy when the volume's record ends, and one list can miss both names.</summary>
    internal bool IsEmpty => EmptyLists >= 2;
}

/// <summary>Decides the next step of a preview's removal: first the objects in the state, then the data on the nodes.</summary>
internal sealed class StackRemovalPlan
{
    /// <summary>Longer than tasks usually take to stop.</summary>
    internal static readonly TimeSpan StuckAfter = TimeSpan.FromMinutes(2);

    /// <summary>The name of these steps in the audit trail. They follow an expiry, and a user's removal too.</summary>
    private const string Author = "cleanup";

    private readonly ClusterState state;
    private readonly StackLifetime lifetime;
    private readonly AdvanceRemoval step;
    private readonly List<string> reasons;
    private readonly bool hasUnusedObjects;

    internal StackRemovalPlan(ClusterState state, StackLifetime lifetime, DateTimeOffset now)
    {
        (this.state, this.lifetime) = (state, lifetime);
        step = new(lifetime.Stack, lifetime.Revision) { At = now, By = Author, Rules = ApplyRules.InForce(state) };
        var trial = new Draft(state, state.Index + 1, step);
        reasons = ExpirySteps.RemoveUnused(trial, step, lifetime);
        hasUnusedObjects = !ReferenceEquals(trial.State, state);
    }

    /// <summary>The nodes whose data of the stack is to be listed and deleted now.</summary>
    internal List<Node> ListDue(IReadOnlyDictionary<NodeId, NodeProgress> progress) =>
        hasUnusedObjects || ExpirySteps.FindStoppingTask(state, lifetime.Stack) is not null
            ? []
            : [.. ListOpen(progress).Where(node => !IsDown(node))];

    /// <param name="elapsed">The time for which this leader has worked on the removal.</param>
    /// <returns>Null if there is nothing to store.</returns>
    internal AdvanceRemoval? Plan(IReadOnlyDictionary<NodeId, NodeProgress> progress, TimeSpan elapsed)
    {
        var (open, stored) = (ListOpen(progress).ToList(), lifetime.Removal!.Status);
        if (hasUnusedObjects)
            return step with { Status = stored };
        if (reasons.Count + open.Count == 0)
            return step with { NodesAreEmpty = true };
        var status = stored;
        if (reasons.Count == 0 && open.TrueForAll(IsDown))
            status = new() { Error = DescribeDown(open), AwaitsNodes = true };
        else if (elapsed >= StuckAfter && reasons.Concat(open.Select(DescribeFailure).OfType<string>()).FirstOrDefault() is { } reason)
            status = new() { Error = reason };
        return status == stored ? null : step with { Status = status };

        string? DescribeFailure(Node node) =>
            !IsDown(node) && progress.GetValueOrDefault(node.Id)?.Error is { } error ? $"on node {NameOf(node)}: {error}" : null;
    }

    private static bool IsDown(Node node) => node.Status.State == NodeState.Down;

    /// <summary>A node that is down holds the removal up only if it is known to have data.</summary>
    private IEnumerable<Node> ListOpen(IReadOnlyDictionary<NodeId, NodeProgress> progress) =>
        from node in lifetime.Volumes.Count == 0 ? [] : state.Nodes.Values
        let known = progress.GetValueOrDefault(node.Id)
        where known is not { IsEmpty: true } && (!IsDown(node) || lifetime.Removal!.Nodes.Contains(node.Id))
        select node;

    private string DescribeDown(List<Node> nodes) => nodes is [var only]
        ? $"node {NameOf(only)} is down, and its data of the stack is deleted when it returns"
        : $"the nodes {OnlyCopyText.Join(nodes.ConvertAll(NameOf))} are down, and their data of the stack is deleted when they return";

    private string NameOf(Node node) => VolumeReasons.Hostname(state, node.Id);
}
