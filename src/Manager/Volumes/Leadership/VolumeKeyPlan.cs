using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Leadership;

/// <summary>The rows of <see cref="KeyPlan"/> for owned volumes.</summary>
internal static class VolumeKeyPlan
{
    private static readonly ResourceKey Volumes = new(Resource.Volumes);

    internal static void AddTask(List<WorkKey> keys, ServiceTask task)
    {
        AddSharedFolders(keys, task.Spec);
        if (SlotVolumes.AreMountedBy(task))
            keys.AddRange(new VolumeUserKey(new(task.ServiceId, task.Slot)), Volumes);
        else if (TaskVolumes.WritesStorage(task.Spec))
            keys.Add(Volumes); // it may be a former writer
    }

    /// <summary>A slot is a user until its last task is deleted, also if that task is of a version without the volume.</summary>
    internal static void AddDeletedTask(List<WorkKey> keys, ClusterState state, ServiceTask task)
    {
        if (state.Volumes.Count > 0)
            keys.AddRange(state.VolumeIndex.UsedBy(new VolumeUser(task.ServiceId, task.Slot)).Select(name => new VolumeKey(name)));
    }

    internal static void Add(List<WorkKey> keys, ClusterState before, ClusterState after)
    {
        foreach (var (name, old, volume) in after.Volumes.ChangesSince(before.Volumes))
        {
            AddVolume(keys, old);
            AddVolume(keys, volume);
            if (old is null || volume is null)
                AddServices(keys, after, name);
        }

        foreach (var (id, old, service) in after.Services.ChangesSince(before.Services))
        {
            if (!ReferenceEquals(old?.Spec, service?.Spec) || old?.PendingDelete != service?.PendingDelete)
                AddService(keys, before, after, id);
        }

        if (!ReferenceEquals(before.Nodes, after.Nodes))
            keys.Add(Volumes);
        if (after.Volumes.Count == 0)
            return;

        AddFiles(keys, before, after);

        // Managers seldom change, so this pass over the volumes needs no index.
        if (!ReferenceEquals(before.Nodes, after.Nodes) && before.NodeIndex.Managers.Count != after.NodeIndex.Managers.Count)
        {
            foreach (var volume in after.Volumes.Values)
                AddVolume(keys, volume);
        }

        // A standby that cannot get an image does not take over.
        foreach (var (_, old, image) in after.Images.ChangesSince(before.Images))
        {
            foreach (var failure in (old?.Failures ?? []).Concat(image?.Failures ?? []))
                AddVolumesOn(keys, after, failure.Node);
        }

        foreach (var change in after.Nodes.ChangesSince(before.Nodes))
        {
            AddVolumesOn(keys, after, change.Key);

            // Under "volume-data local", a user's task may be on a node that the record does not name.
            foreach (var task in after.Tasks.OnNode(change.Key).Where(task => task.IsLive && SlotVolumes.AreMountedBy(task)))
                AddTask(keys, task);
        }
    }

    /// <summary>The files of a volume follow the specs of its services, the states of their updates, and their stack's deploy.</summary>
    private static void AddFiles(List<WorkKey> keys, ClusterState before, ClusterState after)
    {
        var stacks = after.Deploys.ChangesSince(before.Deploys).Select(change => change.Key)
            .Union(after.StackHistories.ChangesSince(before.StackHistories).Select(change => change.Key), StringComparer.Ordinal);
        var services = after.Services.ChangesSince(before.Services).Select(change => (change.After ?? change.Before)!)
            .Concat(stacks.SelectMany(after.ServiceIndex.InStack));
        var folders = services.SelectMany(service => VolumeMounts.All(service.Spec.TaskTemplate))
            .Where(mount => PathMounts.ImageOf(mount) is not null);
        foreach (var name in folders.Select(mount => mount.Source ?? "").Distinct(StringComparer.Ordinal))
            AddVolume(keys, after.Volumes.GetValueOrDefault(name));
    }

    private static void AddVolumesOn(List<WorkKey> keys, ClusterState state, NodeId node)
    {
        foreach (var name in state.VolumeIndex.OnNode(node))
            AddVolume(keys, state.Volumes[name]);
    }

    /// <summary>A user that leaves may divide a group, so the keys of the users bring the other volumes.</summary>
    private static void AddVolume(List<WorkKey> keys, OwnedVolume? volume)
    {
        if (volume is null)
            return;
        keys.AddRange(new VolumeKey(volume.Name), Volumes, new ResourceKey(Resource.Capacity));
        foreach (var user in volume.Users)
            keys.AddRange(new SlotKey(user.ServiceId, new(user.Slot)), new VolumeUserKey(user));
        if (volume is { Share: { } share, Files.Detached.Count: > 0 })
            keys.AddRange(share.Services.Select(service => new SlotRangeKey(service)));
    }

    private static void AddSharedFolders(List<WorkKey> keys, TaskSpec? template)
    {
        if (template is not null && SharedFolderMounts.AreMountedBy(template))
            keys.AddRange(SharedFolderMounts.Names(template).Select(name => new VolumeKey(name)));
    }

    private static void AddService(List<WorkKey> keys, ClusterState before, ClusterState after, ServiceId id)
    {
        keys.AddRange(after.VolumeIndex.UsedBy(id).Select(name => new VolumeKey(name)));
        var (old, service) = (before.Services.GetValueOrDefault(id), after.Services.GetValueOrDefault(id));
        AddSharedFolders(keys, old?.Spec.TaskTemplate);
        AddSharedFolders(keys, service?.Spec.TaskTemplate);
        if (WrittenData.BySpec(old).Concat(WrittenData.BySpec(service)).Any())
            keys.Add(Volumes);
        var mounted = SlotVolumes.Keys(old).Concat(SlotVolumes.Keys(service)).Select(use => use.Key).Distinct(StringComparer.Ordinal)
            .ToList();
        if (mounted.Count == 0)
            return;
        keys.AddRange(Volumes, new ResourceKey(Resource.Capacity));
        if (old is not null && service is not null && SlotVolumes.IsSingle(old) != SlotVolumes.IsSingle(service))
            keys.Add(new SlotRangeKey(id));
        foreach (var key in mounted.Where(key => VolumeClaims.IsClaimed(before, key) != VolumeClaims.IsClaimed(after, key)))
            AddServices(keys, after, key);
    }

    private static void AddServices(List<WorkKey> keys, ClusterState state, string volume)
    {
        foreach (var (service, _) in state.ServiceIndex.References.Mounting(volume))
        {
            keys.Add(new SlotRangeKey(service));
            keys.AddRange(state.VolumeIndex.UsedBy(service).Select(name => new VolumeKey(name)));
        }
    }
}
