using System.Globalization;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The rules of cluster volumes that plans, the dispatcher and the API share.</summary>
internal static class ClusterVolumeRules
{
    /// <param name="reference">A name or an id.</param>
    internal static StoredClusterVolume? Find(ClusterState state, string reference) =>
        state.ClusterVolumes.GetValueOrDefault(state.ClusterVolumeIndex.Named(reference) ?? reference);

    /// <summary>The volume that a mount names, or those of the group that it names.</summary>
    internal static IEnumerable<StoredClusterVolume> NamedBy(ClusterState state, Mount mount) =>
        ClusterMounts.GroupOf(mount.Source) is { } group
            ? state.ClusterVolumeIndex.InGroup(group).Select(id => state.ClusterVolumes[id])
            : Find(state, mount.Source ?? "") is { } volume ? [volume] : [];

    /// <summary>The volumes that are published on the node, or that one of its tasks has and has not ended.</summary>
    internal static IEnumerable<StoredClusterVolume> OnNode(ClusterState state, NodeId node) =>
        state.Tasks.OnNode(node).Where(task => task.OccupiesNode).SelectMany(task => task.Volumes ?? []).Select(attached => attached.Id)
            .Union(state.ClusterVolumeIndex.PublishedOn(node), StringComparer.Ordinal)
            .Select(id => state.ClusterVolumes.GetValueOrDefault(id)).OfType<StoredClusterVolume>();

    internal static NodeCsiInfo? PluginOn(Node? node, StoredClusterVolume volume) =>
        node?.Description?.CsiInfo.FirstOrDefault(plugin => ClusterMounts.IsSamePlugin(plugin.PluginName, volume.Request.Driver));

    /// <summary>Whether the task has to be the volume's holder to mount it.</summary>
    internal static bool MustHold(StoredClusterVolume volume, ServiceTask task) => volume.NeedsHolder(
        (task.Volumes ?? []).Zip(ClusterMounts.In(task.Spec)).Any(pair => pair.First.Id == volume.Id && !pair.Second.ReadOnly));

    /// <summary>Whether the volume's sharing lets the task mount it, once it is published on the task's node.</summary>
    internal static bool MayUse(StoredClusterVolume volume, ServiceTask task) =>
        volume.Holder?.TaskId == task.Id || !MustHold(volume, task);

    /// <summary>The holder, until its node has reported its end. A node that is silent may still run it.</summary>
    internal static ServiceTask? ActiveHolder(TaskTable tasks, StoredClusterVolume volume) =>
        volume.Holder is { } holder && tasks.Find(holder.TaskId) is { OccupiesNode: true } task ? task : null;

    /// <summary>Whether the user of a volume stays when the task starts: it is meant to run, and the task does not replace it.</summary>
    internal static bool StaysBeside(ServiceTask user, ServiceTask task) =>
        user.IsLive && (user.ServiceId != task.ServiceId || SlotId.For(user) != SlotId.For(task));

    /// <summary>Whether the user keeps a volume for one node on its own node. The users on a drained node all move.</summary>
    internal static bool KeepsOnItsNode(ClusterState state, ServiceTask user, ServiceTask task) =>
        StaysBeside(user, task) && state.Nodes.GetValueOrDefault(user.NodeId)?.Spec.Availability != NodeAvailability.Drain;

    /// <summary>Whether a task of this template may be unable to run beside the task that it replaces.</summary>
    internal static bool AreExclusive(ClusterState state, TaskSpec spec) => state.ClusterVolumes.Count > 0 && ClusterMounts.In(spec)
        .Any(mount => NamedBy(state, mount).Any(volume => volume.IsForOneNode || volume.NeedsHolder(!mount.ReadOnly)));

    internal static bool IsOnDownNode(ClusterState state, Publication publication) =>
        publication.State != PublishState.PendingControllerUnpublish
        && state.Nodes.GetValueOrDefault(publication.NodeId)?.Status.State == NodeState.Down;

    /// <summary>The reason why a publication does not get on, for the operator; null if nothing is wrong.</summary>
    internal static string? DescribeProblem(ClusterState state, StoredClusterVolume volume, Publication publication) =>
        IsOnDownNode(state, publication)
            ? $"cluster volume {volume.Name} is still published on node {VolumeReasons.Hostname(state, publication.NodeId)}, "
                + $"which is down: if that host is off, remove the node or run \"orch volume release {volume.Name}\""
            : publication.Error is null ? null
            : $"cluster volume {volume.Name} cannot be {(publication.State == PublishState.PendingPublish ? "published" : "unpublished")} "
                + $"on node {VolumeReasons.Hostname(state, publication.NodeId)}: {publication.Error}";

    /// <summary>The first of the volume's problems; null if it has none.</summary>
    internal static string? DescribeProblem(ClusterState state, StoredClusterVolume volume) => volume.Error is { } error
        ? $"cluster volume {volume.Name} cannot be {(volume.Info is null ? "created" : "deleted")}: {error}"
        : volume.Publications.Select(publication => DescribeProblem(state, volume, publication)).FirstOrDefault(text => text is not null);

    internal static string NameOf(ServiceTask task) =>
        $"{task.ServiceName}.{(task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : task.NodeId.Value)}";

    /// <summary>The volume for a call of its plugin, with the present data of its secrets.</summary>
    internal static CsiVolume ForPlugin(ClusterState state, StoredClusterVolume volume) => new()
    {
        Id = volume.Id, Name = volume.Name, Driver = volume.Request.Driver, Options = volume.Request.DriverOpts, Spec = volume.Spec,
        Info = volume.Info,
        Secrets = volume.Spec.Secrets.ToDictionary(
            secret => secret.Key, secret => Encoding.UTF8.GetString(state.SecretNamed(secret.Secret)?.Spec.Data ?? []),
            StringComparer.Ordinal),
    };

    /// <summary>The volumes whose record, users, secrets or nodes differ between the states. One may be listed more than once.</summary>
    internal static IEnumerable<string> ChangedBetween(ClusterState before, ClusterState after) =>
        before.ClusterVolumes.Count + after.ClusterVolumes.Count == 0 ? [] :
        after.ClusterVolumes.ChangesSince(before.ClusterVolumes).Select(change => change.Key)
            .Concat(after.Tasks.ByVolume.ChangesSince(before.Tasks.ByVolume).Select(change => change.Key.Volume))
            .Concat(after.Nodes.ChangesSince(before.Nodes).SelectMany(change => OnNode(after, change.Key)).Select(volume => volume.Id))
            .Concat(after.Secrets.ChangesSince(before.Secrets)
                .SelectMany(change => after.ClusterVolumeIndex.UsingSecret((change.After ?? change.Before)!.Spec.Name)));
}
