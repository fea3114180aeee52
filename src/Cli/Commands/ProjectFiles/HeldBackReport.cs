using Orchestrator.Cli.Local;
using Orchestrator.Files;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>Collects the changes of one path that a deploy holds back, and warns of those that the last deploy has not.</summary>
internal sealed class HeldBackReport
{
    /// <summary>Python makes these files again from the sources, so the services miss nothing.</summary>
    private const string BytecodeCache = "__pycache__";

    /// <summary>The number of files that are opened in search of code, of the source and of each ignored directory.</summary>
    private const int MaxOpened = 50;

    private readonly ProjectFolder project;
    private readonly PreparedFolder prepared;
    private readonly string top;
    private readonly List<HeldFile> files;
    private readonly HashSet<string> databases;

    /// <summary>The files of each held entry that Git ignores.</summary>
    private readonly Dictionary<string, List<(string Name, string State)>> ignored;

    internal HeldBackReport(ProjectFolder project, PreparedFolder prepared)
    {
        (this.project, this.prepared, top) = (project, prepared, project.Locate(prepared.Folder.Place));
        var scan = prepared.Scan;
        ignored = scan.Held.ToDictionary(name => name, name => ListFiles(name).Take(FileManifest.MaxEntries).ToList());
        var owners = scan.Chowned.Where(_ => !scan.IsMirrored).Select(name => new HeldFile(HeldChange.Owner, name));
        files = [.. (prepared.IsSilenced ? owners : ListChanges().Concat(owners)).Where(file => !IsBytecode(file.Name))];
        var names = scan.Found.Keys.Concat(scan.Before.Keys).Concat(ignored.Values.SelectMany(below => below, (_, file) => file.Name));
        var markers = files.Count == 0 ? [] : names.Where(name => DatabaseNames.MarksDirectory(Path.GetFileName(name)));
        databases = [.. markers.Select(FileManifest.ParentOf)];
        Paths = HeldBackPlan.Summarize(files.Select(file => file with { Name = RecordedName(file.Name) }), databases);
    }

    /// <summary>For the source's record.</summary>
    internal IReadOnlyList<HeldPath> Paths { get; }

    /// <param name="recorded">The paths of the last deploy.</param>
    internal IEnumerable<string> Warn(IEnumerable<HeldPath> recorded, string stack) => Paths.Except(recorded).ToList() is [_, ..] added
        ? [new HeldBackText(prepared.Folder.Place).Warn(added, FindCode(added), stack)]
        : [];

    private static bool IsBytecode(string name) => name.Split('/').Contains(BytecodeCache, StringComparer.Ordinal);

    private IEnumerable<HeldFile> ListChanges() =>
    [
        .. from change in prepared.Held
           select change.After is { } entry
               ? new HeldFile(HeldChange.Edit, change.Name, FormattableString.Invariant($"{entry.Content} {entry.Mode}"))
               : new HeldFile(HeldChange.Deletion, change.Name),
        .. from entry in ignored
           from file in entry.Value
           select new HeldFile(HeldChange.Edit, entry.Key, $"{file.Name} {file.State}"),
        .. prepared.Scan.Kept.Select(name => new HeldFile(HeldChange.Deletion, name)),
        .. prepared.Scan.Unconfirmed.Select(name => new HeldFile(HeldChange.Absence, name)),
    ];

    /// <summary>The newest edit of text. It is never of a database, because <c>sync</c> would replace the cluster's data.</summary>
    private string? FindCode(List<HeldPath> added)
    {
        var conflicts = prepared.Conflicts.ToHashSet(StringComparer.Ordinal);
        var edited = files.Where(file => file.Change == HeldChange.Edit).Select(file => file.Name).Distinct(StringComparer.Ordinal)
            .Where(name => added.Exists(path => path.Change == HeldChange.Edit && FileManifest.IsIn(path.Name, name)))
            .Where(name => !ListBelow(name).Any(IsOfDatabase))
            .OrderBy(conflicts.Contains).ThenByDescending(name => File.GetLastWriteTimeUtc(Locate(name)));
        return edited.Take(MaxOpened).Where(name => ListBelow(name).Take(MaxOpened).Any(IsText)).Select(RecordedName).FirstOrDefault();

        IEnumerable<string> ListBelow(string name) => ignored.GetValueOrDefault(name)?.Select(file => file.Name) ?? [name];
    }

    private bool IsOfDatabase(string name) =>
        DatabaseNames.Matches(Path.GetFileName(name)) || FileManifest.Ancestors(name).Any(databases.Contains);

    /// <summary>The files of a local run often cannot be read. Such a file is not taken for code.</summary>
    private bool IsText(string name)
    {
        try
        {
            if (project.Files.Find(Locate(name))?.Kind != LocalFileKind.Regular)
                return false;
            using var content = project.Files.OpenRead(Locate(name));
            return TextContent.IsText(content);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>An ignored directory may be large, so no file is read. A directory that cannot be listed counts as a file.</summary>
    private IEnumerable<(string Name, string State)> ListFiles(string name)
    {
        var isUnseen = prepared.Folder.Excluded.Contains(name) || Path.GetFileName(name) is ".git" or BytecodeCache;
        if (isUnseen)
            return [];
        try
        {
            var status = project.Files.Find(Locate(name));
            if (status?.Kind != LocalFileKind.Directory)
                return [(name, FormattableString.Invariant($"{status?.Size} {File.GetLastWriteTimeUtc(Locate(name)).Ticks}"))];
            var leaves = project.Files.ListNames(Locate(name)).Order(StringComparer.Ordinal).ToList();
            return leaves.SelectMany(leaf => ListFiles($"{name}/{leaf}".TrimStart('/')));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return [(name, "")];
        }
    }

    private string Locate(string name) => Path.Join(top, RecordedName(name));

    /// <summary>A manifest has a single file by its own name.</summary>
    private string RecordedName(string name) => prepared.Folder.Record.FileName is null ? name : "";
}
