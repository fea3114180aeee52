using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.SharedFolders.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.ProjectFiles.Api;

/// <summary>Asks the nodes for the plans that keep a task from an empty volume in place of its data.</summary>
/// <remarks>
/// The questions about devices bypass <see cref="StackPathAccess.Restrict"/>. They concern only the mounts of a change whose dry run has
/// checked the user's rights.
/// </remarks>
internal sealed class MountAdmission(ClusterAccess access, ApiRequest request, ClusterState before)
{
    internal async Task<List<MountFinding>> CheckAsync(ClusterState after, Command command, string stack)
    {
        var (split, external) = (new SplitVolumePlan(before, after, command), new ExternalVolumePlan(before, after, command));
        var ofWrites = split.BuildQuery() is { } writes ? await StackPathAccess.AskAsync(access, request, stack, writes) : [];
        var ofDrivers = external.BuildQuery() is { } drivers ? await AskAsync([.. before.Nodes.Values], drivers) : [];
        return [.. split.List(ofWrites), .. external.List(ofDrivers), .. PartlySharedPlan.List(before, after)];
    }

    internal async Task<Dictionary<SourceChange, PathReport>> CompareCopiesAsync(IEnumerable<DeviceMovePlan> moves)
    {
        var reports = new Dictionary<SourceChange, PathReport>();
        foreach (var move in moves)
        {
            if (move.BuildQuery() is var (node, query) && await AskAsync([before.Nodes[node]], query) is [var report])
                reports[move.Change] = report;
        }

        return reports;
    }

    private async Task<IReadOnlyList<PathReport>> AskAsync(List<Node> nodes, PathQuery query) =>
        access.AskNodes is { } ask ? [.. nodes.Zip(await ask(nodes, query, request.Stop), StackPathAccess.WithNode)] : [];
}
