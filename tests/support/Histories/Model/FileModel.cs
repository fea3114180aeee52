using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories.Model;

/// <summary>The files that a container may see, given the version of the project that it runs.</summary>
/// <remarks>The first rule of <see cref="JudgeFile"/> that applies to a file decides.</remarks>
internal sealed class FileModel
{
    private readonly HashSet<KeyValuePair<string, string>> sent = [];
    private readonly HashSet<string> deployedTargets = [];
    private readonly DataSources sources = new();
    private readonly Dictionary<string, string> lastSeen = [];

    /// <summary>By service.</summary>
    private readonly Dictionary<string, Observation> lastObservations = [];

    /// <summary>From a restore until the next deploy, rollback or write.</summary>
    private VolumeSnapshot? restored;

    /// <summary>The files that the application has written, and the data that came with a target's first deploy.</summary>
    internal ImmutableDictionary<string, DataFile> Data { get; private set; } = ImmutableDictionary<string, DataFile>.Empty;

    internal IEnumerable<KeyValuePair<string, DataFile>> Written => Data.Where(file => file.Value.IsWritten);

    internal bool IsWritten(string target) => Written.Any(file => Targets.FromPath(file.Key) == target);

    /// <summary>The project would take data from its target, or replace a file of the application.</summary>
    internal bool Endangers(Project project) =>
        project.Mounts.Values.Any(mount => sources.HasMoved(project, mount)) || Written.Any(file => IsConflict(project, file.Key, file.Value));

    /// <param name="delivered">The mounts that the deploy has reported as running.</param>
    internal void RecordDeploy(Project project, IReadOnlyList<ProjectMount> delivered)
    {
        restored = null;
        sources.RecordDeploy(project, delivered);
        foreach (var mount in delivered.Where(mount => !deployedTargets.Contains(mount.Target)))
        {
            foreach (var (path, content) in project.MountedFiles.Where(file => mount.Contains(file.Key) && Project.IsData(file.Key)))
                Add(path, new DataFile(content), [project]);
        }

        deployedTargets.UnionWith(project.Mounts.Keys);
        sent.UnionWith(project.MountedFiles);
    }

    internal void RecordRollback(Project version)
    {
        restored = null;
        sources.RecordRollback(version);
    }

    internal void RecordWrite(string path, string content, IEnumerable<Project> versions)
    {
        restored = null;
        var replaced = Data.GetValueOrDefault(path) is { IsWritten: true } earlier ? earlier.Replaced : lastSeen.GetValueOrDefault(path);
        Add(path, new DataFile(content) { IsWritten = true, Replaced = replaced }, versions);
    }

    internal VolumeSnapshot TakeSnapshot(string target) => new(target, Data, lastObservations[Targets.Writer(target)]);

    internal void RecordRestore(VolumeSnapshot snapshot)
    {
        restored = snapshot;
        Data = Data
            .RemoveRange(Data.Keys.Where(path => Targets.FromPath(path) == snapshot.Target))
            .AddRange(snapshot.Data.Where(file => Targets.FromPath(file.Key) == snapshot.Target));
    }

    /// <summary>Takes an observation that broke no rule. Data that a deploy was allowed to replace is not expected again.</summary>
    internal void Accept(Observation seen)
    {
        var replaced = Data.Where(file => !file.Value.IsWritten)
            .Where(file => Targets.Writer(Targets.FromPath(file.Key)) == seen.Service)
            .Where(file => seen.Files.GetValueOrDefault(file.Key) != file.Value.Content);
        Data = Data.RemoveRange(replaced.Select(file => file.Key));
        lastObservations[seen.Service] = seen;
        foreach (var (path, content) in seen.Files.Where(file => Targets.Writer(Targets.FromPath(file.Key)) == seen.Service))
            lastSeen[path] = content;
    }

    internal IEnumerable<Violation> Judge(Project version, Observation seen)
    {
        var mounts = version.MountsOf(seen.Service).ToDictionary(mount => mount.Target);
        foreach (var path in Data.Keys.Order().Union(version.MountedFiles.Select(file => file.Key)).Union(seen.Files.Keys))
        {
            var (target, found) = (Targets.FromPath(path), seen.Files.GetValueOrDefault(path));
            var broken = mounts.TryGetValue(target, out var mount) ? JudgeFile(version, mount, path, found) : Expect('D', null, found);
            if (broken is var (invariant, reason))
                yield return new($"{invariant}:{target}", $"{seen.Service} has {Quote(found)} in {path}, {reason}");
        }

        foreach (var mount in mounts.Values.Where(mount => mount.IsReadOnly != seen.ReadOnly.Contains(mount.Path)))
            yield return new($"D:{mount.Target}", $"{seen.Service} has not mounted {mount.Path} with read_only: {mount.IsReadOnly}");
    }

    private (char, string)? JudgeFile(Project version, ProjectMount mount, string path, string? found)
    {
        var (data, released) = (Data.GetValueOrDefault(path), version.Files.GetValueOrDefault(path));
        if (mount.Target == Targets.Site) // its other files are compared with a plain folder
            return path == $"{Targets.Site}/{SiteFiles.Index}" ? Expect('C', released, found) : null;
        if (version.HasOwnCode)
            return version.IsIgnored(path) ? null : Expect('C', released, found);
        var followsSnapshot = mount.Target == restored?.Target && !version.IsTracked(path) && !version.IsSynced(path);
        if (followsSnapshot)
            return Expect('R', restored!.Seen.Files.GetValueOrDefault(path), found);
        if (data is { IsWritten: true })
        {
            if (found != data.Content)
                return Expect(sources.HasMoved(version, mount) ? 'B' : 'A', data.Content, found);
            return IsConflict(version, path, data) ? ('C', $"although its version has changed that file to {Quote(released)}") : null;
        }

        var isForeign = found is not null && !sent.Contains(new(path, found));
        if (isForeign)
            return ('D', "which nobody has put there");
        if (FollowsRelease(version, mount, path))
            return Expect('C', released, found);
        if (data is null || sources.HasMoved(version, mount))
            return null;

        // Without Git's word or a write beside it, nobody can tell the data of a first deploy from code that the user has edited.
        var isKnownAsData = version.IsIgnored(path) || HasWriteBeside(path);
        return isKnownAsData || released == data.Content ? Expect('A', data.Content, found) : null;
    }

    private bool FollowsRelease(Project version, ProjectMount mount, string path)
    {
        if (version.IsTracked(path) || version.IsSynced(path))
            return true;
        if (Targets.IsForData(mount.Target) || IsWritten(mount.Target))
            return false;
        return mount.IsReadOnly || !version.IsIgnored(path);
    }

    private bool HasWriteBeside(string path) => Written.Any(file => Path.GetDirectoryName(file.Key) == Path.GetDirectoryName(path));

    private void Add(string path, DataFile file, IEnumerable<Project> versions)
    {
        var target = Targets.FromPath(path);
        Data = Data.SetItem(path, file);
        foreach (var version in versions)
            sources.Add(version, version.Mounts[target]);
    }

    private static bool IsConflict(Project version, string path, DataFile file) =>
        version.IsTracked(path) && version.Files.GetValueOrDefault(path) != file.Replaced;

    private static (char, string)? Expect(char invariant, string? expected, string? found) =>
        found == expected ? null : (invariant, $"instead of {Quote(expected)}");

    private static string Quote(string? content) => content is null ? "no file" : $"'{content}'";
}

/// <param name="Seen">The files of the target's writer at the backup.</param>
internal sealed record VolumeSnapshot(string Target, ImmutableDictionary<string, DataFile> Data, Observation Seen);

internal sealed record DataFile(string Content)
{
    /// <summary>By the application. Otherwise it came with the first deploy.</summary>
    internal bool IsWritten { get; init; }

    /// <summary>The content before the application's first write.</summary>
    internal string? Replaced { get; init; }
}
