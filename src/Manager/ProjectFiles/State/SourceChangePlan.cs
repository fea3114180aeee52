using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.State;

/// <summary>A part of a source that a service would no longer find at its target.</summary>
/// <param name="Inside">The part below the user's target; empty for all of it.</param>
/// <param name="Successor">The source that takes its place; null if the service mounts nothing there.</param>
internal sealed record SourceChange(MountRecord Record, MountUser User, string Inside, MountRecord? Successor)
{
    internal bool IsReplaced => Successor is not null;

    internal string Target => Path.Join(User.Target, Inside);

    /// <summary>The part's path in the volume, or on the node.</summary>
    internal string Part => Path.Join(Record.Kind == MountKind.NodePath ? Record.NodePath!.TrimEnd('/') : User.Subpath, Inside);
}

/// <summary>Compares what each service has at each target with what other specs would give it. It does not know what holds data.</summary>
/// <param name="specs">A service that is not among them finds nothing anywhere, and is left out.</param>
internal sealed class SourceChangePlan(ClusterState state, IReadOnlyList<ServiceSpec> specs)
{
    private readonly ILookup<string, MountRecord> mounts = specs
        .SelectMany(spec => spec.TaskTemplate.ContainerSpec?.Mounts.InContainer() ?? [], (spec, one) => MountRecords.From(spec.Name, one))
        .OfType<MountRecord>().ToLookup(record => record.Users[0].Service, StringComparer.Ordinal);

    internal List<SourceChange> List(IReadOnlyList<MountRecord> records) =>
    [
        .. from record in records
           from user in ListWriters(record)
           where specs.Any(spec => spec.Name == user.Service)
           let former = records.SelectMany(other => other.Users).Where(other => other.Service == user.Service)
           from change in List(record, user, [.. former.Select(other => other.Target)])
           select change,
    ];

    /// <summary>A folder is in a volume because it was writable once. If its record knows no writer, its readers stand for them.</summary>
    private static IEnumerable<MountUser> ListWriters(MountRecord record) => record switch
    {
        { Kind: MountKind.NodePath } when NodePaths.IsOfSystem(record.NodePath!) => [],
        { Kind: MountKind.Folder } when !record.Users.Any(user => user.MayHaveWritten) => record.Users,
        _ => record.Users.Where(user => user.MayHaveWritten),
    };

    /// <summary>A volume's name or a node's path, followed by the path inside.</summary>
    private static string Locate(MountRecord record, MountUser user, string inside = "") =>
        Path.Join(record.Kind == MountKind.NodePath ? record.NodePath!.TrimEnd('/') : FirstVolume(record, user), user.Subpath, inside);

    private static string FirstVolume(MountRecord record, MountUser user) =>
        VolumeMounts.Render(record.Volume ?? "files:", new(""), user.Service, 1) ?? record.Volume!;

    private IEnumerable<SourceChange> List(MountRecord record, MountUser user, HashSet<string> formerTargets)
    {
        var own = mounts[user.Service].ToList();
        var inner = own.FindAll(next => ProjectPath.Below(user.Target, next.Users[0].Target) is [_, ..])
            .FindAll(next => !formerTargets.Contains(next.Users[0].Target));
        var outer = own.Where(next => ProjectPath.Below(next.Users[0].Target, user.Target) is not null)
            .MaxBy(next => next.Users[0].Target.Length);
        if (outer is null && !IsStillUsed(record, user))
            return [new(record, user, "", inner.FirstOrDefault())];
        if (outer is not null && !Shows(outer, ProjectPath.Below(outer.Users[0].Target, user.Target)!, Locate(record, user)))
        {
            var hasOtherTarget = outer.Users[0].Target != user.Target && own.Exists(next => Shows(next, "", Locate(record, user)));
            return hasOtherTarget ? [] : [new(record, user, "", outer)];
        }

        // Files that nobody can write hide a file on purpose, as a configuration does.
        return from next in inner
               let inside = ProjectPath.Below(user.Target, next.Users[0].Target)!
               where !next.Users[0].ReadOnly && !Shows(next, "", Locate(record, user, inside))
               select new SourceChange(record, user, inside, next);
    }

    /// <summary>The service has the data at another target, has split its mount, or leaves the data to another writer.</summary>
    private bool IsStillUsed(MountRecord record, MountUser user) => mounts.SelectMany(all => all)
        .Where(next => next.Users[0].Service == user.Service || !next.Users[0].ReadOnly)
        .Any(next => ProjectPath.Overlap(Locate(next, next.Users[0]), Locate(record, user)));

    /// <summary>A volume that is yet to be filled from a node's path stands for that path.</summary>
    private bool Shows(MountRecord next, string inside, string data)
    {
        if (Locate(next, next.Users[0], inside) == data)
            return true;
        if (next is not { Volume: { } volume, NodePath: { } path })
            return false;
        var isStale = state.Volumes.GetValueOrDefault(volume) is { IsUnwritten: false, IsUsed: false };
        return !isStale && Path.Join(path.TrimEnd('/'), next.FileName is null ? next.Users[0].Subpath : "", inside) == data;
    }
}
