using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>The order and the refusals that the plans of an upgrade and of a reboot share.</summary>
internal static class RestartRules
{
    /// <summary>A worker that does not come back costs the least. The leader comes last, so the leadership changes only once.</summary>
    internal static ComparisonBy<SurveyedNode> Order { get; } = new(
        (a, b) => Rank(a) == Rank(b) ? string.CompareOrdinal(a.Name, b.Name) : Rank(a) - Rank(b));

    /// <summary>Whether the managers keep their majority while one of them restarts, if all others are reachable.</summary>
    internal static bool KeepsQuorum(RestartState cluster) => cluster.Managers.Count > 2;

    internal static string ExplainNoLogin(SurveyedNode target) =>
        $"no ssh login reaches it ({target.Failure}): specify one with --ssh {ShellQuoting.Quote(target.Name)}=USER@HOST";

    internal static IEnumerable<string> CheckInstallation(SurveyedNode target) =>
        target.Facts is { IsInstalling: true } ? ["an installation of orch is still running there: wait for it to finish"] : [];

    internal static IEnumerable<string> CheckPresence(SurveyedNode target)
    {
        if (target.IsLocked)
            yield break; // the command unlocks it first
        if (target.Node.Status is { State: not NodeState.Ready } or { ShutdownAt: not null })
            yield return "it is not ready: bring it back or remove it, or specify only the other nodes";
        else if (target.Node.ManagerStatus is { Reachability: not Reachability.Reachable })
            yield return "its manager is not reachable: bring it back or demote it";
    }

    /// <summary>A restart would interrupt these, and an upgrade's long heartbeat period would hide a failure from them.</summary>
    /// <remarks>A node's shutdown is checked with that node, and another command by the lease.</remarks>
    internal static IEnumerable<string> CheckChanges(RestartState cluster) =>
        from operation in cluster.Operations
        where operation is { IsStalled: false, Kind: not (OperationKind.Shutdown or OperationKind.Upgrade) }
        select operation.Kind switch
        {
            OperationKind.Deploy => $"a deploy of the stack {operation.Subject} is in progress",
            OperationKind.Update => $"an update of the service {operation.Subject} is in progress",
            _ => $"a {operation.Kind.ToString().ToLowerInvariant()} of the volume {operation.Subject} is in progress",
        } + ": wait for it to finish";

    /// <summary>With one or two managers every restart interrupts the quorum. The plan says so, and all of them must be there.</summary>
    internal static string? CheckQuorum(RestartState cluster, IReadOnlyList<SurveyedNode> chosen)
    {
        var managers = cluster.Managers;
        var away = managers.Where(manager => manager.ManagerStatus!.Reachability != Reachability.Reachable
            && !chosen.Any(target => target.IsLocked && target.Node.Id == manager.Id)).Select(SurveyedNode.NameOf).ToList();
        return away.Count == 0 || managers.Count - away.Count - 1 > managers.Count / 2
            ? null
            : $"the managers would lose their majority while one restarts: bring back, unlock or demote {string.Join(", ", away)}";
    }

    private static int Rank(SurveyedNode target) => target.Node.ManagerStatus switch { null => 0, { Leader: false } => 1, _ => 2 };
}
