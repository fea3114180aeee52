using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>The part of a change's plan that needs the nodes' word on what tasks have written. It is made for one stack.</summary>
internal sealed class MountChangePlan(ClusterState before, ClusterState after, Command command, string stack)
{
    /// <summary>The stack's services that get other tasks.</summary>
    private readonly List<Service> changed =
    [
        .. from change in after.Services.ChangesSince(before.Services)
           where change.After is { PendingDelete: false } service && (StackNames.FromLabels(service.Spec.Labels) ?? "") == stack
           where !ReferenceEquals(change.Before?.Spec.TaskTemplate, change.After!.Spec.TaskTemplate)
           select change.After,
    ];

    internal IReadOnlyList<PathReport> Reports { get; set; } = [];

    /// <summary>The responses about <see cref="ListDeviceMoves"/>.</summary>
    internal Dictionary<SourceChange, PathReport> Copies { get; set; } = [];

    private bool IsRollback => command is RestoreStack or RestoreService or UpdateService { Rollback: true };

    private List<SourceChange> Changes => field ??= command is DeployStack || IsRollback ? ListChanges(after) : ListResumedChanges();

    private List<OwnedVolume> Used => field ??=
    [
        .. after.Services.ChangesSince(before.Services).Where(change => change.After is { PendingDelete: true })
            .Select(change => change.Key).Concat(changed.Select(service => service.Id))
            .SelectMany(before.VolumeIndex.UsedBy).Distinct(StringComparer.Ordinal)
            .Select(name => before.Volumes[name]).WithData(),
    ];

    /// <summary>Null if the nodes need not be asked.</summary>
    internal PathQuery? BuildQuery()
    {
        var parts = Changes
            .SelectMany(change => StoredMounts.VolumesOf(before, change.Record), (change, volume) => (volume.Name, change.Part))
            .Concat(Used.Where(volume => volume.IsUnwritten).Select(volume => (volume.Name, Part: "")))
            .Distinct().ToLookup(one => one.Name, one => one.Part, StringComparer.Ordinal);
        var names = parts.Select(same => same.Key)
            .Union(Used.Where(volume => FindRollback(volume) is not null).Select(volume => volume.Name));
        var paths = Changes.Where(change => change.Record.Kind == MountKind.NodePath).Select(change => change.Part)
            .Union(Changes.Select(SuccessorPath).OfType<string>(), StringComparer.Ordinal);
        var query = new PathQuery
        {
            Paths = [.. paths],
            Volumes =
            [
                .. from name in names
                   select new VolumeQuery(name) { Parts = [.. parts[name]], RollbackImage = FindRollback(before.Volumes[name]) },
            ],
        };
        return query.Paths.Count + query.Volumes.Count > 0 ? query : null;
    }

    /// <summary>The volumes whose first write the record lacks.</summary>
    internal List<OwnedVolume> ListNewlyWritten() => Used.FindAll(volume => volume.IsUnwritten && IsWritten(volume, ""));

    internal IEnumerable<DeviceMovePlan> ListDeviceMoves(IReadOnlyList<StatedSource> stated) =>
        Changes.Where(HasData).Select(change => FindDeviceMove(change, stated)).OfType<DeviceMovePlan>();

    /// <param name="stated">The sources of a deploy's file.</param>
    internal ChangePlan AddTo(ChangePlan plan, IReadOnlyList<StatedSource> stated)
    {
        var judged = Changes.Select(change => change.Record.Volume).ToHashSet(StringComparer.Ordinal);
        var others = plan.Losses.Where(loss => loss.Type != ProblemTypes.VolumeUnmounted || !IsJudged(loss.Subject));
        var ofMoves = ListDeviceMoves(stated).Where(IsCopied).SelectMany(move => move.ListNotices());
        return plan with
        {
            Losses = [.. ListLosses(stated).Select(loss => loss.Rendered()), .. others],
            Notices = [.. plan.Notices, .. ListNotices(), .. ofMoves],
        };

        // The name of one slot's volume stands for a template after moved_from.
        bool IsJudged(string volume)
        {
            var name = VolumeMounts.Render(volume, new(""), "", 1) ?? "";
            if (!before.Volumes.ContainsKey(name))
                return false;
            return judged.Contains(volume) || after.ServiceIndex.References.Mounting(name).Any();
        }
    }

    /// <summary>
    /// <c>service update</c> names the mount that it changes, but not those of a failed deploy whose update it resumes. The stock client
    /// could not consent to a loss, and its stacks have no dialect.
    /// </summary>
    private List<SourceChange> ListResumedChanges()
    {
        if (command is not UpdateService update || Dialect.FromLabels(update.Spec.Labels) is null)
            return [];
        return [.. ListChanges(after).IntersectBy(ListChanges(before).Select(KeyOf), KeyOf, StringComparer.Ordinal)];
    }

    private static string KeyOf(SourceChange change) => $"{change.Record.Key} {change.User.Service} {change.Target}";

    /// <summary>After an update has paused, the old tasks go on writing sources that the service's spec no longer has.</summary>
    private List<SourceChange> ListChanges(ClusterState next)
    {
        var outdated = (
            from service in before.ServiceIndex.InStack(stack)
            where !ReferenceEquals(service, after.Services.GetValueOrDefault(service.Id))
            from counts in before.Tasks.IndexFor(service.Id).Templates
            where counts.Tasks.Serving > 0 && !ReferenceEquals(counts.Template, service.Spec.TaskTemplate)
            select service.Spec with { TaskTemplate = counts.Template }).ToList();
        if (changed.Count + outdated.Count == 0)
            return [];
        var specs = before.ServiceIndex.InStack(stack).Select(service => service.Spec).Concat(outdated);
        var records = ImageVolumePlan.WithReplacedUsers(before, next, stack, StoredMounts.Read(before, stack, specs));
        return
        [
            .. new SourceChangePlan(before, [.. next.ServiceIndex.InStack(stack).Select(service => service.Spec)]).List(records)
                .Where(change => change.IsReplaced || !IsRollback).DistinctBy(KeyOf, StringComparer.Ordinal),
        ];
    }

    /// <summary>The one rule of loss: a service would not find at a target the data that it has written there.</summary>
    private IEnumerable<ClusterProblem> ListLosses(IReadOnlyList<StatedSource> stated)
    {
        foreach (var change in Changes.Where(HasData))
        {
            var isPrepared = FindPath(SuccessorPath(change), node: null).Any(status => status.HasContent);
            var isStated = stated.FirstOrDefault(source => source.Key == SuccessorPath(change)) is { MovedFrom: not null };
            var isMeant = isStated || HasVanished(change);
            var move = FindDeviceMove(change, stated);
            if ((isPrepared && isMeant) || (move is not null && IsCopied(move)))
                continue;

            // A path's files may not be a task's. So a single file, or a path whose successor has files, gives only a warning.
            var isFile = FindPath(change.Part, change.Record.Node).Any(status => status.IsFile);
            var isCertain = change.Record.Kind != MountKind.NodePath || !(isPrepared || isFile);
            yield return ProblemTypes.DataLeftBehind.On(
                ProblemSubject.For(after.ServiceIndex.Named(change.User.Service)!) with { Id = change.User.Service },
                ("part", change.Target), ("source", change.Record.Kind == MountKind.NodePath
                    ? change.Record.NodePath
                    : $"volume {StoredMounts.VolumesOf(before, change.Record).FirstOrDefault()?.Name ?? change.Record.Volume}"),
                (Question.Alternative, isCertain ? Advise(change, stated, move) : null));
        }

        foreach (var volume in Used)
        {
            if (StatusOf(volume) is not { Conflicts: [_, ..] names })
                continue;
            yield return ProblemTypes.FilesNotRolledBack.On(
                VolumeReasons.Subject(volume), ("files", string.Join(", ", names)),
                (Question.Alternative,
                    "to roll them back too, delete them in the volume first, or copy the earlier ones there with \"orch volume cp\""));
        }
    }

    private IEnumerable<string> ListNotices()
    {
        foreach (var service in changed.Where(AsksToStartFirst))
        {
            if (TaskVolumes.FindExclusivePath(before, service) is { } path)
                yield return StopsFirst(service, $"the path {path}");
        }

        foreach (var volume in Used)
        {
            if (StatusOf(volume) is { Held: [_, ..] names })
                yield return $"WARNING: volume {volume.Name} keeps {string.Join(", ", names)}, which may be the application's data";
            var others = volume.Services.Except(changed.Select(service => service.Id))
                .Select(id => after.Services.GetValueOrDefault(id)?.Spec.Name).OfType<string>().ToList();
            if (command is not RestoreStack && others.Count > 0 && FindRollback(volume) is not null)
                yield return $"WARNING: the files in volume {volume.Name} go back for {string.Join(", ", others)} too";
            if (!IsWritten(volume, ""))
                continue;
            foreach (var service in changed.Where(service => volume.Users.Any(user => user.ServiceId == service.Id)))
            {
                if (FindNotice(service, volume) is { } notice)
                    yield return notice;
            }
        }
    }

    private bool AsksToStartFirst(Service service) =>
        (IsRollback ? service.Spec.RollbackConfig : service.Spec.UpdateConfig)?.Order == "start-first";

    private static string StopsFirst(Service service, string data) =>
        $"WARNING: {service.Spec.Name} stops first in spite of \"order: start-first\", because it has data in {data}. "
        + "If two tasks may write that at once, give its mount \"x-orch: {shared: true}\". If it is a cache, use \"data: local\"";

    private string? FindNotice(Service service, OwnedVolume volume)
    {
        var slot = volume.Users.First(user => user.ServiceId == service.Id).Slot;
        var mounts = SlotVolumes.For(service, service.Spec.TaskTemplate, slot).Where(mounted => mounted.Name == volume.Name).ToList();
        var isExclusive = mounts.Exists(mounted => mounted.NeedsOneWriter) && !mounts.Exists(mounted => PathMounts.IsShared(mounted.Mount));
        if (isExclusive && AsksToStartFirst(service))
            return StopsFirst(service, $"volume {volume.Name}");
        var isTrial = Migrations.Includes(after, service) || CanaryOptions.Effective(service.Spec) is not null;
        var hasNewFiles = volume.Files is { } files
            && mounts.Exists(mounted => !files.Versions.Contains(PathMounts.ImageOf(mounted.Mount)));
        return isTrial && hasNewFiles
            ? $"volume {volume.Name} has data, so all its tasks see the new files as soon as {service.Spec.Name} starts with them"
            : null;
    }

    private DeviceMovePlan? FindDeviceMove(SourceChange change, IReadOnlyList<StatedSource> stated) =>
        command is DeployStack ? DeviceMovePlan.Find(before, after, stack, change, stated) : null;

    private bool IsCopied(DeviceMovePlan move) => Copies.GetValueOrDefault(move.Change) is { DeviceCopy: { Error: null, Missing: [] } };

    private static string? SuccessorPath(SourceChange change) =>
        change.Successor is { Kind: MountKind.NodePath } next ? next.NodePath : null;

    /// <summary>As <c>moved_from</c> takes it.</summary>
    private string NameOf(MountRecord record) => record.Kind switch
    {
        MountKind.Anonymous => StoredMounts.VolumesOf(before, record)[0].Name,
        MountKind.Volume when record.Source.StartsWith($"{stack}_", StringComparison.Ordinal) => record.Source[(stack.Length + 1)..],
        _ => record.Source,
    };

    private string Advise(SourceChange change, IReadOnlyList<StatedSource> stated, DeviceMovePlan? move)
    {
        if (IsRollback)
            return "to keep the data, deploy the earlier version's file with the current mount";
        if (command is UpdateService)
            return "an unfinished deploy has changed that mount, so only a deploy or a rollback of the stack can decide that";
        if (ImageVolumePlan.IsUnrecorded(before, change.Record))
            return $"to keep the data, first deploy with only \"{change.Record.Source}\" as that mount, which names the image's volume";
        if (HasVanished(change))
            return "the path is gone from its node, so give it its name again, or deploy in the renamed folder";
        if (stated.FirstOrDefault(source => source.Place == change.Record.Source)?.MovedFrom is { } other)
            return $"to keep the data, remove \"moved_from: {other}\", which names other data";
        var key = $"\"x-orch: {{moved_from: {NameOf(change.Record)}}}\"";
        var isPart = change.Inside.Length > 0 || change.User.Subpath != (change.Record.FileName ?? "");
        return change.Successor?.Kind switch
        {
            null => "to keep the data, mount it again",
            MountKind.NodePath => $"to keep the data, copy it to {change.Successor.NodePath}, and give that mount {key}",
            _ when move is not null => move.Advise(Copies.GetValueOrDefault(change), key),
            _ when isPart => "to keep the data, restore the former mount, or stop the stack and copy the files with \"orch volume cp\"",
            MountKind.Anonymous => $"to keep the data, mount a named volume there with {key}",
            _ => $"to keep the data, give the new mount {key}",
        };
    }

    /// <summary>The version to which the volume's files go back; null if they stay.</summary>
    private string? FindRollback(OwnedVolume volume)
    {
        if (!IsRollback || volume.Files is not { } files)
            return null;
        var wanted = new VolumeFilesPlan(after, volume).Wanted;
        return wanted == files.Image ? null : wanted;
    }

    /// <summary>Data that each node has of its own stays behind at every move already, so it has no record that could be lost.</summary>
    private bool HasData(SourceChange change)
    {
        if (ImageVolumePlan.IsUnrecorded(before, change.Record))
            return true;
        if (change.Record.Kind != MountKind.NodePath)
            return StoredMounts.VolumesOf(before, change.Record).Exists(volume => IsWritten(volume, change.Part));
        var spec = before.ServiceIndex.Named(change.User.Service)?.Spec;
        var isLocal = spec is not null && NodePaths.ListLocal(spec.Labels).Contains(change.Record.NodePath);
        if (isLocal || spec is { Mode.IsGlobal: true })
            return false;
        var isUnknown = Reports.Any(node => node.NodeId == change.Record.Node && node.Problem is not null);
        return isUnknown || HasVanished(change) || FindPath(change.Part, change.Record.Node).Any(status => status.HasContent);
    }

    private bool HasVanished(SourceChange change) => Reports.Any(node => node.Vanished.Contains(change.Part));

    private IEnumerable<PathStatus> FindPath(string? path, string? node) =>
        Reports.Where(report => report.NodeId == (node ?? report.NodeId)).SelectMany(report => report.Paths).Where(one => one.Path == path);

    /// <summary>The node's response counts, and without one the record.</summary>
    private bool IsWritten(OwnedVolume volume, string part) =>
        StatusOf(volume) is { } status ? !status.UnwrittenParts.Contains(part) : !volume.IsUnwritten;

    private FolderVolumeStatus? StatusOf(OwnedVolume volume) => Reports.Where(node => node.NodeId == volume.Primary.Value)
        .SelectMany(node => node.Volumes).FirstOrDefault(status => status.Name == volume.Name);
}
