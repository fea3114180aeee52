using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.SharedFolders;

/// <summary>Makes the record of a shared folder, and keeps its <see cref="VolumeShare"/> in line with the services and their tasks.</summary>
internal static class SharePlan
{
    /// <summary>For a name without a record. It needs no task, so a service without replicas can run a one-off command.</summary>
    internal static VolumeDecision Create(ClusterState state, string name, IdSource ids)
    {
        if (SharedFolderRules.ListServices(state, name).FirstOrDefault() is not { } service)
            return VolumeDecision.Nothing;
        var mount = SharedFolderMounts.FindMount(service.Spec.TaskTemplate, name)!;
        if ((SeededVolumes.FindNodeWithFiles(state, mount) ?? ChooseNode(state, name)) is not { } primary)
            return VolumeDecision.WaitFor(VolumeWaits.Capacity);
        var volume = new OwnedVolume
        {
            Name = name, Id = ids.Next(), Epoch = 1, Primary = primary, Origin = new() { Kind = VolumeOriginKind.Existing },
        };
        return new([VolumeRecordPlan.WithSettings(state, volume with { Share = Next(state, volume) })]);
    }

    /// <summary>The server runs until the last task that has mounted it is gone. Null: the volume is not shared.</summary>
    internal static VolumeShare? Next(ClusterState state, OwnedVolume volume)
    {
        var wanted = SharedFolderRules.ListServices(state, volume.Name).Select(service => service.Id).ToList();
        var tasks = SharedFolderRules.ListTasks(state, volume.Name, wanted.Union(volume.Share?.Services ?? []))
            .Where(task => IsOnNode(state, task) || MayStartAgain(task)).ToList();
        if (wanted.Count + tasks.Count == 0)
            return null;
        return new()
        {
            Services = [.. wanted.Union(tasks.Select(task => task.ServiceId)).Order()],
            Clients = [.. tasks.Where(task => IsOnNode(state, task)).Select(task => task.NodeId).Distinct().Order()],
        };
    }

    private static bool IsOnNode(ClusterState state, ServiceTask task) => task.OccupiesNode && state.Nodes.ContainsKey(task.NodeId);

    /// <summary>A paused update restarts the former version, which may be the only one with the key.</summary>
    private static bool MayStartAgain(ServiceTask task) => task.IsLive && (task.JobIteration is null || !task.Status.State.IsTerminal());

    private static NodeId? ChooseNode(ClusterState state, string name) => state.Nodes.Values
        .Where(node => NodeFit.TakesVolumes(node) && SharedFolderRules.MayServe(state, name, node))
        .OrderBy(node => state.VolumeIndex.OnNode(node.Id).Count(other => state.Volumes[other].Primary == node.Id))
        .FirstOrDefault()?.Id;
}
