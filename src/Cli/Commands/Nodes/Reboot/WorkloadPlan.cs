using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>Something that a cluster lacks.</summary>
/// <param name="Subject">The name of the service or volume.</param>
internal sealed record Shortfall(string Subject, string Text);

/// <summary>A service's replicas that wait for a node during its reboot, because their data cannot leave it.</summary>
/// <param name="Left">The replicas that go on serving.</param>
internal sealed record WaitingReplicas(Service Service, int Left)
{
    internal bool BreaksMajority => Left < MemberSets.FindMajority(Service.Spec, (int)ReplicaCount.For(Service));
}

/// <summary>Decides whether the services, their members and the standby copies are complete, and what a reboot takes from them.</summary>
internal static class WorkloadPlan
{
    /// <summary>The whole cluster counts, because a node's tasks and volumes go to other nodes while it shuts down.</summary>
    internal static List<Shortfall> ListShortfalls(RestartState cluster, Workload work)
    {
        var ready = ListReady(cluster);
        var services =
            from service in work.Services
            where LacksReplicas(service) && !service.Spec.Mode.IsJob
            let counts = $"{service.ServiceStatus!.RunningTasks} of {service.ServiceStatus.DesiredTasks}"
            orderby service.Spec.Name
            select new Shortfall(service.Spec.Name, $"the service {service.Spec.Name} has {counts} replicas ready");
        var volumes =
            from volume in work.Volumes
            let possible = cluster.Nodes.Count(node => node.Id != volume.Primary && node.Spec.Availability == NodeAvailability.Active)
            let wanted = Math.Min(volume.Policy.Copies, Math.Max(possible, volume.Standbys.Count))
            let copies = volume.Standbys.Count(node => ready.ContainsKey(node) && HasCurrentCopy(volume, node))
            where volume.IsUsed && copies < wanted
            select new Shortfall(volume.Name, $"the volume {volume.Name} has {copies} of {wanted} standby copies up to date");
        return [.. services, .. volumes];
    }

    internal static bool LacksReplicas(Service service) => service.ServiceStatus is { } status && status.RunningTasks < status.DesiredTasks;

    /// <summary>The other replicas on the node leave it as in a drain, and the members of a set do so one at a time.</summary>
    internal static List<WaitingReplicas> ListWaiting(RestartState cluster, Workload work, NodeId node)
    {
        var ready = ListReady(cluster);
        var volumes = work.Volumes.Where(volume => volume.Primary == node)
            .SelectMany(volume => volume.Users, (volume, user) => (volume, user)).ToLookup(use => use.user, use => use.volume);
        var serving = work.Tasks.Where(task => task.Status is { State: TaskState.Running, NotReady: false })
            .Where(task => ready.ContainsKey(task.NodeId)).ToLookup(task => task.ServiceId);
        return
        [
            .. from service in work.Services
               let waiting = serving[service.Id].Count(task => task.NodeId == node && Waits(task))
               where waiting > 0 && service.Spec.Mode is { IsJob: false, IsGlobal: false }
               select new WaitingReplicas(service, serving[service.Id].Count() - waiting),
        ];

        bool Waits(ServiceTask task) => volumes[new(task.ServiceId, task.Slot)].ToList() is [_, ..] owned
            ? !ready.Values.Any(other => CanTakeAll(other, owned))
            : task.Spec.ContainerSpec?.Mounts.Any(HasLocalData) == true;
    }

    private static Dictionary<NodeId, Node> ListReady(RestartState cluster) =>
        cluster.Nodes.Where(node => node.Status.State == NodeState.Ready).ToDictionary(node => node.Id);

    /// <summary>A standby keeps the note of its own stop until its primary has brought its copy up to date.</summary>
    private static bool HasCurrentCopy(OwnedVolume volume, NodeId node) => !volume.KnownStops.Contains(new(node, node))
        && volume.Status.Standbys.Any(copy => copy.Node == node && copy.Epoch == volume.Epoch && copy.Error is null);

    private static bool CanTakeAll(Node node, List<OwnedVolume> volumes) =>
        node.Spec.Availability == NodeAvailability.Active && volumes.TrueForAll(volume => CanMove(volume, node.Id));

    private static bool CanMove(OwnedVolume volume, NodeId to) =>
        volume.Standbys.Contains(to) && !volume.UnfitStandbys.Contains(to) && HasCurrentCopy(volume, to);

    /// <summary>A volume with <c>data: local</c> has no record. One with a driver's options is usually on a server.</summary>
    private static bool HasLocalData(Mount mount) => !mount.IsSharedFolder
        && mount is { Type: "volume", Source.Length: > 0, ReadOnly: false, VolumeOptions: null or { DriverConfig: null } };
}
