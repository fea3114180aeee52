using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.SharedFolders.State;

/// <summary>The problems that only a shared folder has. Its nodes report those of its server and its mounts as conditions.</summary>
internal static class SharedFolderProblems
{
    internal static IEnumerable<ClusterProblem> List(ClusterState state, OwnedVolume volume)
    {
        if (volume.Share is null)
            yield break;
        if (volume.Status.DatabaseFile is { } file)
            yield return ProblemTypes.SharedFolderHasDatabase.On(VolumeReasons.Subject(volume), ("file", file));
        var lacking = state.Nodes.Values.Where(node => node.TakesTasks && !SharedFolderRules.HasProgram(node))
            .Select(node => VolumeReasons.Hostname(state, node.Id)).Order(StringComparer.Ordinal).ToList();
        if (lacking.Count > 0)
        {
            yield return ProblemTypes.SharedFolderLacksProgram.On(
                VolumeReasons.Subject(volume), ("node", lacking[0]), ("more", lacking.Count > 1));
        }
    }
}
