using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.SharedFolders.State;

/// <summary>The problems that only a shared folder has. Its nodes report those of its server and its mounts as conditions.</summary>
internal static class SharedFolderProblems
{
    /// <summary>Whether the service's tasks run without their data. They wait in their calls, and report nothing.</summary>
    internal static bool LacksData(ClusterState state, Service service) =>
        SharedFolderMounts.Names(service.Spec.TaskTemplate).Any(name => IsAway(state, name));

    /// <summary>Whether a client's condition only says that the folder's node is down. The volume has that problem.</summary>
    internal static bool IsServerAway(ClusterState state, NodeCondition condition) =>
        condition.Type == ConditionTypes.SharedFolderFailing && IsAway(state, condition.Subject);

    internal static IEnumerable<ClusterProblem> List(ClusterState state, OwnedVolume volume)
    {
        if (volume.Share is null)
            yield break;
        if (volume.Status.DatabaseFile is { } file)
            yield return ProblemTypes.SharedFolderHasDatabase.On(VolumeReasons.Subject(volume), ("file", file));
        var lacking = state.Nodes.Values.Where(node => node.TakesTasks && !SharedFolderRules.HasServer(node))
            .ToLookup(SharedFolderRules.HasProgram, node => VolumeReasons.Hostname(state, node.Id));
        var haveClient = !lacking.Contains(false);
        if (lacking[haveClient].Order(StringComparer.Ordinal).ToList() is [var first, .. var others])
        {
            yield return ProblemTypes.SharedFolderLacksProgram.On(
                VolumeReasons.Subject(volume), ("node", first), ("more", others.Count > 0), ("client", haveClient));
        }
    }

    private static bool IsAway(ClusterState state, string folder) =>
        state.Volumes.TryGetValue(folder, out var volume) && volume.PrimaryIfUp(state) is null;
}
