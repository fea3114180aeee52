using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// The numbered rules of Apply. Each entry carries the number of the newest rules that every manager knew when the leader wrote it, and
/// every later release applies it by those. So managers of different releases agree on each outcome, and a replay repeats it.
/// </summary>
/// <remarks>
/// A change to what Apply makes of an entry, including a corrected exception, needs a new number, and the code asks
/// <see cref="Draft.Rules"/> which behaviour to use. An entry without a number was written by release 0.1. Its managers stopped at an entry
/// that threw, so none of them has another outcome for it.
/// </remarks>
internal static class ApplyRules
{
    /// <summary>The releases that brought new rules, in order: the first brought rules 1.</summary>
    private static readonly Version[] Releases =
        [new(0, 2, 0), new(0, 3, 0), new(0, 4, 0), new(0, 5, 0), new(0, 6, 0), new(0, 8, 0), new(0, 10, 0), new(0, 11, 0)];

    /// <summary>The newest rules that this release knows.</summary>
    internal static int Newest => Releases.Length;

    /// <summary>The newest rules that all managers know.</summary>
    internal static int InForce(ClusterState state)
    {
        var common = Newest;
        foreach (var node in state.Nodes.Values)
        {
            if (common > 0 && Manages(node))
                common = Math.Min(common, Of(node));
        }

        return common;
    }

    /// <summary>
    /// As <see cref="InForce(ClusterState)"/>, but also considers which release each manager says it runs at this moment. A manager that
    /// went back to an older release is noticed this way before the state says so. This can make the rules older, never newer.
    /// </summary>
    internal static int InForce(ClusterState state, ImmutableArray<ManagerSight> sights)
    {
        var common = InForce(state);
        foreach (var sight in sights)
        {
            if (common > 0 && state.Nodes.TryGetValue(sight.Node, out var node) && Manages(node)
                && Version.TryParse(sight.Release, out var runs))
                common = Math.Min(common, Releases.Count(release => runs >= release));
        }

        return common;
    }

    private static bool Manages(Node node) => node.ManagerStatus is not null || node.Spec.Role == NodeRole.Manager;

    /// <summary>A manager that has not reported its release yet may run the oldest one.</summary>
    private static int Of(Node node) =>
        string.IsNullOrEmpty(node.Description?.Engine.EngineVersion) ? 0 : Releases.Count(release => !Features.IsOlder(node, release));
}
