using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>
/// The volumes that have to be on one node, because a chain of users connects them. Most groups have one volume and one user.
/// </summary>
internal sealed class VolumeGroup
{
    internal VolumeGroup(ClusterState state, OwnedVolume first)
    {
        var (volumes, names, users) = (new List<OwnedVolume> { first }, new HashSet<string>([first.Name]), new List<VolumeUser>());
        var seen = new HashSet<VolumeUser>();
        for (var i = 0; i < volumes.Count; i++)
        {
            foreach (var user in volumes[i].Users.Where(seen.Add))
            {
                users.Add(user);
                volumes.AddRange(state.VolumeIndex.UsedBy(user).Where(names.Add).Select(name => state.Volumes[name]));
            }
        }

        State = state;
        Volumes = [.. volumes.OrderBy(volume => volume.Name, StringComparer.Ordinal)];
        Users = [.. users.OrderBy(user => user.ServiceId).ThenBy(user => user.Slot)];
    }

    private VolumeGroup(VolumeGroup group, IReadOnlyList<VolumeUser> users) =>
        (State, Volumes, Users) = (group.State, group.Volumes, users);

    internal ClusterState State { get; }
    internal IReadOnlyList<OwnedVolume> Volumes { get; }
    internal IReadOnlyList<VolumeUser> Users { get; }

    /// <summary>The users' live tasks that mount a volume of the group, those of each slot oldest first.</summary>
    internal IReadOnlyList<ServiceTask> Live => field ??=
    [
        .. Users.SelectMany(user => State.Tasks.InSlot(user.ServiceId, new(user.Slot)))
            .Where(task => task.IsLive && TaskVolumes.Used(State, task).Any()),
    ];

    /// <summary>The newest live task of each user: those that the group's node has to take.</summary>
    internal IReadOnlyList<ServiceTask> Wanted => field ??= [.. Slots.Select(ChooseWanted)];

    /// <summary>
    /// The group that wants the tasks of open updates, where a former version has restarted after them; null if none has.
    /// </summary>
    internal VolumeGroup? Updated => Slots.Any(slot => !IsUpToDate(ChooseWanted(slot)) && slot.Any(IsUpToDate))
        ? new(this, Users) { WantsUpdates = true }
        : null;

    /// <summary>The templates of <see cref="Wanted"/>, and those of the services that have no such task at present.</summary>
    internal IReadOnlyList<TaskSpec> Templates => field ??=
    [
        .. Wanted.Select(task => task.Spec).Concat(Users.Select(user => user.ServiceId).Except(Wanted.Select(task => task.ServiceId))
            .Select(State.Services.GetValueOrDefault).OfType<Service>().Where(s => !s.PendingDelete).Select(s => s.Spec.TaskTemplate)),
    ];

    /// <summary>The group without the users that only read; this one if it has no such users, or no others.</summary>
    internal VolumeGroup Writers => field ??=
        Users.Count > 1 && Users.Where(Writes).ToList() is { Count: > 0 } writers && writers.Count < Users.Count
            ? new(this, writers) { WantsUpdates = WantsUpdates }
            : this;

    /// <summary>The records of the nodes' paths that pin the group. An operator can give that up, and a lost host can join again.</summary>
    internal IEnumerable<OwnedVolume> PinnedPaths =>
        Volumes.Where(volume => volume is { NodePath: not null, Reset: null } && !volume.MayRejoin(State));

    /// <summary>A shared folder needs a node although no task is tied to it.</summary>
    internal bool HasSharedFolder => Volumes.Any(volume => volume.Share is not null);

    /// <summary>Some task waits if the data is away.</summary>
    internal bool IsAwaited => Live.Count > 0 || HasSharedFolder;

    /// <summary>Some service has a say in where the data is.</summary>
    internal bool IsUsed => Templates.Count > 0 || HasSharedFolder;

    /// <summary>Its tasks mount no other volume, which would stay on their node.</summary>
    internal bool HasAllLocalVolumes => Live.All(task => LocalVolumes.Names(task.Spec).Count() == TaskVolumes.Used(State, task).Count());

    private bool WantsUpdates { get; init; }

    private IEnumerable<IEnumerable<ServiceTask>> Slots => Live.GroupBy(task => (task.ServiceId, task.Slot));

    /// <summary>Whether the node satisfies the constraints of all users, and has their paths.</summary>
    internal bool IsAllowedOn(Node node) => FindPathElsewhere(node) is null && MayKeepCopies(node);

    /// <summary>A path of another node keeps the tasks away, but the copies still save the volumes if that node is lost.</summary>
    internal bool MayKeepCopies(Node node) => Templates.All(template => NodeFit.Allows(node, template))
        && (SharedFolderRules.HasProgram(node) || !Templates.Any(SharedFolderMounts.AreMountedBy))
        && Volumes.All(volume => volume.Share is null || SharedFolderRules.MayServe(State, volume.Name, node));

    internal OwnedVolume? FindPathElsewhere(Node node) => PinnedPaths.FirstOrDefault(volume => volume.Primary != node.Id);

    /// <summary>A slot's task on the node that writes a volume of its own with one of the group's names. It would lose that name.</summary>
    internal ServiceTask? FindOtherWriter(NodeId node) => (
        from volume in Volumes
        where volume.Primary != node
        from use in State.ServiceIndex.References.Mounting(volume.Name)
        where State.Tasks.IndexFor(use.Service).LiveByNode.GetValueOrDefault(node) > 0
        from task in State.Tasks.OnNode(node)
        where task.ServiceId == use.Service && task.IsLive && task.MayRun && SlotVolumes.Writes(task, volume.Name)
            && !State.VolumeIndex.IsUsedBy(volume.Name, task.ServiceId, task.Slot)
        select task).FirstOrDefault();

    private ServiceTask ChooseWanted(IEnumerable<ServiceTask> slot) =>
        WantsUpdates ? slot.LastOrDefault(IsUpToDate, slot.Last()) : slot.Last();

    private bool IsUpToDate(ServiceTask task) =>
        ReferenceEquals(task.Spec, State.Services.GetValueOrDefault(task.ServiceId)?.Spec.TaskTemplate);

    private bool Writes(VolumeUser user) => State.Services.GetValueOrDefault(user.ServiceId) is { } service
        && State.Tasks.InSlot(user.ServiceId, new(user.Slot)).Where(task => task.IsLive).SelectMany(SlotVolumes.For)
            .Concat(SlotVolumes.For(service, service.Spec.TaskTemplate, user.Slot))
            .Any(mounted => !mounted.Mount.ReadOnly && State.VolumeIndex.IsUsedBy(mounted.Name, user.ServiceId, user.Slot));
}
