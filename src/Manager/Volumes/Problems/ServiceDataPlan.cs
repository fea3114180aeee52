using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Problems;

/// <summary>Finds the data of a service that lies on several nodes, and has no owner that would report it.</summary>
internal static class ServiceDataPlan
{
    internal static ClusterProblem? FindSplitVolume(ClusterState state, Service service)
    {
        var nodes = state.Tasks.IndexFor(service.Id).LiveByNode;
        if (nodes.Count < 2 || service.Spec.Mode.IsJob || state.Swarm?.Spec.Orchestration.VolumeData != VolumeDataMode.Follow)
            return null;
        return ReplicaSharing.Shareable(service.Spec)
            .FirstOrDefault(mount => !VolumeClaims.IsClaimed(state, VolumeMounts.Key(service.Id.Value, mount))) is { } split
            ? ProblemTypes.ServiceDataSplit.On(
                ProblemSubject.For(service), ("count", nodes.Count), ("volume", split.Source),
                ("nodes", OnlyCopyText.Join([.. nodes.Keys.Select(node => VolumeReasons.Hostname(state, node))])))
            : null;
    }

    /// <summary>
    /// The only replica of a stack's service has written a path on another node than its present one. That lasts while the history has the
    /// former task. A service that was pinned to its path has left it by an operator's decision.
    /// </summary>
    internal static ClusterProblem? FindLeftPath(ClusterState state, Service service)
    {
        var (spec, template) = (service.Spec, service.Spec.TaskTemplate);
        var written = NodePaths.Written(template).Except(NodePaths.ListLocal(spec.Labels), StringComparer.Ordinal).ToList();
        if (written.Count == 0 || spec.Mode.Replicated?.Replicas != 1 || !spec.Labels.ContainsKey(StackSpec.NamespaceLabel)
            || PlacementGroup.FindPinned(template) is not null)
            return null;
        var tasks = state.Tasks.OfService(service.Id).ToList();
        if (tasks.Find(task => task.IsServing) is not { } live)
            return null;
        var elsewhere = tasks.Where(task => task.Slot == live.Slot && task.NodeId != live.NodeId);
        if (LocalVolumes.FindWrittenPath(written, elsewhere) is not { } left)
            return null;
        return ProblemTypes.ServiceDataLeft.On(
            ProblemSubject.For(service), ("source", left.Path), ("node", VolumeReasons.Hostname(state, left.Node)));
    }
}
