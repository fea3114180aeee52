using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Backups.Changes;

/// <summary>One slot's mount of a volume that can have a record.</summary>
internal sealed record SlotMount(Service Service, int Slot, SlotVolume Volume);

/// <summary>A volume of the deployed stack, and its counterpart in the source stack; null if it has none.</summary>
internal sealed record DataTarget(SlotMount Use, bool IsNew, OwnedVolume? Source)
{
    internal string Name => Use.Volume.Name;

    /// <summary>Only a database can load a dump.</summary>
    internal bool HasFileBackups => Source?.Policy.Backup is { Dump: null };
}

/// <summary>Finds the sources, the snapshots and the nodes for a deploy with <see cref="StackSpec.DataFrom"/>.</summary>
/// <param name="after">The state after the deploy, without any filled volume.</param>
internal sealed class DataSourcePlan(ClusterState before, ClusterState after, string stack, string source)
{
    private readonly List<SlotMount> mounts = [.. ListMounts(after, stack)];
    private readonly Dictionary<string, NodeId> chosen = new(StringComparer.Ordinal);

    private List<OwnedVolume> Sources =>
        field ??= [.. before.Volumes.Values.WithData().Where(volume => IsOfStack(before, volume.Name, volume.Options, source))];

    /// <summary>The volumes of a removed stack are still sources.</summary>
    internal bool HasSourceStack => Sources.Count > 0 || before.ServiceIndex.InStack(source).Any();

    internal List<DataTarget> ListTargets() =>
    [
        .. mounts.Where(use => DataVolumes.MountedBy(use.Service.Spec.TaskTemplate).Contains(use.Volume.Mount))
            .Where(use => use.Volume.Mount.IsSharedFolder || SlotVolumes.MayOwn(use.Service, use.Volume.Mount))
            .Where(use => IsOfStack(after, use.Volume.Name, use.Volume.Mount.VolumeOptions, stack))
            .DistinctBy(use => use.Volume.Name, StringComparer.Ordinal).OrderBy(use => use.Volume.Name, StringComparer.Ordinal)
            .Select(use => new DataTarget(use, IsNew(use.Volume), FindSource(use))),
    ];

    /// <summary>A sentence for each new source of data that is not filled because it is, or begins with, files of a node.</summary>
    internal IEnumerable<string> DescribeNodeFiles() => mounts.Where(use => !before.Volumes.ContainsKey(use.Volume.Name))
        .Select(use => PlacementGroup.Find(use.Service.Spec.TaskTemplate, use.Volume.Name) switch
        {
            { IsPinned: true, Path: var path } => $"Path {path} is not filled: it is a path of a node, and no volume.",
            _ when !IsNew(use.Volume) => $"Volume {use.Volume.Name} is not filled: it begins with files that a node has.",
            _ => null,
        }).OfType<string>().Distinct(StringComparer.Ordinal);

    /// <summary>
    /// The node for a new volume, which is the same for all volumes that tasks connect. A repository that is a folder is known to be on the
    /// source's node. Null if no node can run those tasks and restore the volume.
    /// </summary>
    internal NodeId? ChooseNode(DataTarget target)
    {
        if (chosen.TryGetValue(target.Name, out var known))
            return known;
        var group = ListConnected(target.Name);
        var present = group.Select(use => FindPresentNode(use.Volume)).FirstOrDefault(node => node is not null);
        var reader = BackupRepository.IsFolder(target.Source!.Policy.Backup!.To) ? target.Source.Primary : (NodeId?)null;
        var best = before.Nodes.Values.Where(NodeFit.TakesVolumes)
            .Where(node => (present ?? node.Id) == node.Id && group.TrueForAll(use => NodeFit.Allows(node, use.Service.Spec.TaskTemplate)))
            .OrderBy(node => node.Id == reader ? -1 : before.Tasks.OnNode(node.Id).Count(task => task.IsLive)).FirstOrDefault();
        foreach (var use in best is null ? [] : group)
            chosen[use.Volume.Name] = best!.Id;
        return best?.Id;
    }

    /// <summary>The source with its complete snapshots of files, up to the last of its present data; null if it has none.</summary>
    internal SavedVolume? ListUsable(OwnedVolume volume, IReadOnlyList<BackupSnapshot> all)
    {
        var lineage = BackupLineage.From(volume.Id, volume.Status.Backup);
        var newest = lineage.FindNewest(all) ?? SnapshotChoice.Make(all, wanted: null, lineage).Snapshot;
        return newest is not null && StackBackupPlan.ListUpTo(newest, all).FindAll(one => !one.IsDump) is [_, ..] usable
            ? new(volume.Name, new VolumeGroup(before, volume).Volumes[0].Name, volume.Policy.Backup?.Schedule, usable)
            : null;
    }

    /// <summary>A service without replicas counts with one slot, so that its volume has the data when it is scaled.</summary>
    private static IEnumerable<SlotMount> ListMounts(ClusterState state, string stack) =>
        from service in state.ServiceIndex.InStack(stack)
        let isPerSlot = VolumeMounts.All(service.Spec.TaskTemplate).Any(VolumeMounts.IsPerSlot)
        from slot in Enumerable.Range(1, isPerSlot ? (int)Math.Max(1, ServiceIndex.SlotsOf(service)) : 1)
        from volume in ListVolumes(service, slot)
        select new SlotMount(service, slot, volume);

    private static IEnumerable<SlotVolume> ListVolumes(Service service, int slot) =>
        SharedFolderMounts.Mounts(service.Spec.TaskTemplate).Select(mount => new SlotVolume(mount.Source!, mount))
            .Concat(service.Spec.Mode.IsGlobal ? [] : SlotVolumes.For(service, service.Spec.TaskTemplate, slot));

    /// <summary>A name does not decide: <c>shop_eu_data</c> may belong to <c>shop_eu</c>.</summary>
    private static bool IsOfStack(ClusterState state, string volume, VolumeOptions? options, string stack) =>
        Ownership.Find(state, Ownership.Volume, volume) is [_, ..] owners
            ? owners.TrueForAll(owner => owner.Stack == stack)
            : options is not null && StackNames.FromLabels(options.Labels) == stack;

    private static string? PathOf(VolumeOptions? options) => options?.Labels.GetValueOrDefault(PathMounts.PathLabel);

    /// <summary>Files that a node has under the name, or that it takes from its own path, are data too.</summary>
    private bool IsNew(SlotVolume volume) => VolumeFillSteps.MayFill(before, volume.Name)
        && PathMounts.Label(volume.Mount, PathMounts.SourceLabel) is null
        && !before.NodeIndex.WithPlainVolumes.Values.SelectMany(node => node.Description!.Volumes!.Plain)
            .Any(plain => plain is { HasFiles: true } && plain.Name == volume.Name);

    private OwnedVolume? FindSource(SlotMount use)
    {
        var path = PathOf(use.Volume.Mount.VolumeOptions);
        var same = Sources.Find(volume => volume.Name == Rename(use.Volume.Name) && PathOf(volume.Options) == path);
        if (same is not null || path is null)
            return same ?? FindByTarget(use);
        return Sources.Where(volume => PathOf(volume.Options) == path).MaxBy(volume => (volume.IsUsed, volume.Users.Count));
    }

    /// <summary>For a volume whose name does not show its key in the file: it has <c>name:</c>, or is anonymous.</summary>
    private OwnedVolume? FindByTarget(SlotMount use)
    {
        if (before.ServiceIndex.Named(Rename(use.Service.Spec.Name)) is not { } service)
            return null;
        var mounted = ListVolumes(service, use.Slot)
            .Where(other => PathMounts.IsAnonymous(other.Mount) || !other.Name.StartsWith($"{source}_", StringComparison.Ordinal))
            .FirstOrDefault(other => other.Mount.Target == use.Volume.Mount.Target);
        return Sources.Find(volume => volume.Name == mounted?.Name);
    }

    private string Rename(string name) => name.StartsWith($"{stack}_", StringComparison.Ordinal) ? source + name[stack.Length..] : "";

    private NodeId? FindPresentNode(SlotVolume volume)
    {
        if (before.Volumes.GetValueOrDefault(volume.Name) is { } present)
            return present.TargetNode;
        return PathMounts.Label(volume.Mount, PathMounts.NodeLabel) is { } named ? new(named) : null;
    }

    /// <summary>The mounts of all slots that a chain of volumes connects with this one.</summary>
    private List<SlotMount> ListConnected(string volume)
    {
        var group = mounts.FindAll(use => use.Volume.Name == volume);
        for (var i = 0; i < group.Count; i++)
        {
            var member = group[i];
            group.AddRange(mounts.FindAll(use => AreConnected(use, member) && !group.Exists(known => ReferenceEquals(known, use))));
        }

        return group;

        static bool AreConnected(SlotMount a, SlotMount b) =>
            a.Volume.Name == b.Volume.Name || (a.Service.Id == b.Service.Id && a.Slot == b.Slot);
    }
}
