using System.Text;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Cli.Previews;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>An entry of the next manifest that the client's machine has.</summary>
/// <param name="File">Null for a directory that only exists to be mounted on.</param>
internal sealed record ScannedFile(FileEntry Entry, ContextFile? File);

/// <summary>Reads one path on the client's machine, and compares it with the files that the cluster has of it.</summary>
/// <param name="deployed">Null for the first deploy, which reads no file before it sends it.</param>
/// <param name="sync">See <see cref="ComposePath.Sync"/>.</param>
internal sealed class FolderScanner(ProjectFolder project, PlannedFolder folder, FileManifest? deployed, IReadOnlyList<string>? sync)
{
    private readonly Dictionary<string, FileEntry> before = (deployed ?? new()).ByName();
    private readonly Dictionary<string, ScannedFile> found = new(deployed?.Entries.Count ?? 0, StringComparer.Ordinal);
    private readonly HashSet<string> ignored = new(StringComparer.Ordinal);
    private readonly string top = project.Locate(folder.Place);
    private GitIndex index = GitIndex.Empty;
    private long bytes;
    private bool? hasDatabase;

    /// <summary>The directories that no container sees. See <see cref="HiddenPaths"/>.</summary>
    internal IReadOnlyList<string> Hidden { get; init; } = [];

    /// <inheritdoc cref="ComposeFile.Withheld"/>
    internal UntrackedEnvFiles? Withheld { get; init; }

    internal required HashCache Hashes { get; init; }

    /// <summary>The scan reads no file, so only the upload learns the hashes.</summary>
    internal bool IsFirst => deployed is null;

    internal IReadOnlyDictionary<string, ScannedFile> Found => found;

    internal IReadOnlyDictionary<string, FileEntry> Before => before;

    internal GitStatus Git => field ??= project.ReadGit(top, folder.Record.FileName);

    /// <summary>The topmost ignored entries that differ from what was sent.</summary>
    internal List<string> Held { get; } = [];

    /// <summary>The untracked files of the first deploy that this checkout lacks.</summary>
    internal List<string> Kept { get; } = [];

    /// <summary>See <see cref="Deletion.Unconfirmed"/>.</summary>
    internal List<string> Unconfirmed { get; } = [];

    /// <summary>In ordinal order. They are not in <see cref="Found"/>, except for the empty directory of a submodule.</summary>
    internal List<UnfetchedPath> Unfetched { get; } = [];

    /// <summary>The mounted entries that now belong to another user than the project, and than when they were sent.</summary>
    internal SortedSet<string> Chowned { get; } = new(StringComparer.Ordinal);

    /// <summary>There is no data to protect, so the files become exactly those of the checkout.</summary>
    internal bool IsMirrored => folder.Record.Volume is null || folder.IsNew;

    /// <summary>The files of a database fit only each other, also those that are text.</summary>
    private bool HasDatabase => hasDatabase ??= before.Keys.Any(name => DatabaseNames.Matches(Path.GetFileName(name)));

    /// <summary>A hidden directory stays a part of the path if the cluster has files of it, so a new mount deletes none.</summary>
    private HashSet<string> Unentered => field ??=
        [.. folder.Excluded, .. Hidden.Where(hidden => !before.Keys.Any(name => name != hidden && FileManifest.IsIn(hidden, name)))];

    /// <summary>Returns the changes in ordinal order, each with its current Git status.</summary>
    /// <exception cref="IOException">A file cannot be read or sent, or the path is too large.</exception>
    internal List<FileChange> Scan(CancellationToken stop)
    {
        if (project.KindOf(folder.Place) is not null)
        {
            index = project.ReadIndex(folder.Record.FileName is null ? top : Path.GetDirectoryName(top)!);
            Visit(top, folder.Record.FileName ?? "", isInIgnored: false, stop);
        }

        var source = FindSourceState();
        FindUnfetched();
        var sentOnce = ignored.Where(before.ContainsKey);
        foreach (var name in folder.Excluded.Append("").Except(sentOnce, StringComparer.Ordinal))
            AddDirectory(name);
        var written = found.Values.ToList().Select(file => WithContent(file, stop)).Where(IsChanged)
            .Select(entry => new FileChange(entry.Name, before.GetValueOrDefault(entry.Name), entry));
        var deleted = ListDeleted(source).Select(entry => new FileChange(entry.Name, entry, null));
        return [.. written.Concat(deleted).OrderBy(change => change.Name, StringComparer.Ordinal)];
    }

    /// <summary>Updates the Git status of an unchanged file.</summary>
    internal FileEntry Reclassify(FileEntry entry)
    {
        if (entry.Origin == FileOrigin.Application)
            return entry;
        if (found.GetValueOrDefault(entry.Name)?.Entry.Tracking == FileTracking.Tracked)
            return entry with { Origin = FileOrigin.Project, Tracking = FileTracking.Tracked };
        return IsIgnored(entry.Name) ? entry with { Origin = FileOrigin.Ignored, Tracking = FileTracking.Unknown } : entry;
    }

    /// <summary>Code is text. In a checkout, what the first deploy has brought untracked is data whatever its content.</summary>
    internal bool IsCode(FileChange change)
    {
        var isFirstData = Git.IsCheckout && change.Before is { Tracking: FileTracking.Unknown };
        if (isFirstData || found.GetValueOrDefault(change.Name) is not { Entry.Kind: FileEntryKind.File, File: { } local })
            return false;
        using var content = local.Open(project.Files, "").Content;
        return TextContent.IsText(content!);
    }

    private static bool IsValidUnicode(string name) => !name.EnumerateRunes().Contains(Rune.ReplacementChar);

    private static string Join(string directory, string leaf) => directory.Length == 0 ? leaf : $"{directory}/{leaf}";

    private bool IsIgnored(string name) => ignored.Count > 0 && FileManifest.Ancestors(name).Append(name).Any(ignored.Contains);

    private bool IsSynced(string name) => sync?.Any(named => FileManifest.IsIn(named, name)) == true;

    /// <summary>A directory above a path that <c>sync</c> names has to be sent too.</summary>
    private bool HasSyncedFiles(string name) => sync?.Any(named => FileManifest.IsIn(name, named)) == true;

    private bool IsNamedByProject(string name) => IsSynced(name) || Git.IsTracked(name);

    private bool IsChanged(FileEntry entry)
    {
        var getsNewOwner = IsMirrored && Chowned.Contains(entry.Name);
        return getsNewOwner || !entry.IsSameAs(before.GetValueOrDefault(entry.Name));
    }

    private void FindUnfetched()
    {
        var pointers = Git.ListPointers(found.Values.Where(HasPointerText).Select(file => file.Entry.Name)).ToList();
        pointers.ForEach(pointer => found.Remove(pointer.Name));
        var absent = Git.IsCheckout ? Git.ListAbsent() : GitStatus.ListEmptySubmodules(top, folder.Record.FileName ?? "");
        var visible = absent.Where(path => !Unentered.Any(hidden => FileManifest.IsIn(hidden, path.Name)));
        Unfetched.AddRange(pointers.Concat(visible).OrderBy(path => path.Name, StringComparer.Ordinal));
    }

    /// <summary>A file that is known to equal the cluster's is not read.</summary>
    private bool HasPointerText(ScannedFile file)
    {
        var isUnchanged = file.Entry.HasContentOf(before.GetValueOrDefault(file.Entry.Name));
        if (isUnchanged || !LfsPointer.HasSize(file.Entry.Size))
            return false;
        using var content = file.File!.Open(project.Files, "").Content;
        return LfsPointer.Matches(content!);
    }

    /// <summary>The cluster's entries that the checkout is known to lack. A directory above an unfetched path is not among them.</summary>
    private List<FileEntry> ListMissing()
    {
        var unfetched = Unfetched.Select(path => path.Name).ToHashSet(StringComparer.Ordinal);
        var above = unfetched.SelectMany(FileManifest.Ancestors).ToHashSet(StringComparer.Ordinal);
        return [.. before.Values.Where(entry => !found.ContainsKey(entry.Name) && !IsIgnored(entry.Name) && !IsUnknown(entry.Name))];

        bool IsUnknown(string name) => above.Contains(name) || FileManifest.Ancestors(name).Append(name).Any(unfetched.Contains);
    }

    private List<FileEntry> ListDeleted(SourceState source)
    {
        var missing = ListMissing();
        var followsCheckout = IsMirrored && source == SourceState.Present;
        if (followsCheckout)
            return missing;
        var untracked = missing.Select(entry => entry.Name).Where(name => !IsNamedByProject(name));
        ignored.UnionWith(Git.ListIgnored(untracked.Where(name => before[name].Origin != FileOrigin.Ignored)));
        var rules = new DeletionRules(source, Git, IsSynced);
        var deletions = missing.Where(entry => !ignored.Contains(entry.Name)).ToLookup(rules.Decide);
        Kept.AddRange(ListFiles(Deletion.Withheld));
        Unconfirmed.AddRange(ListFiles(Deletion.Unconfirmed));
        var tracked = deletions[Deletion.OfTrackedFile].Select(entry => entry with { Tracking = FileTracking.Tracked });
        return [.. tracked, .. deletions[Deletion.OfUntrackedFile]];

        IEnumerable<string> ListFiles(Deletion kind) =>
            deletions[kind].Where(entry => entry.Kind != FileEntryKind.Directory).Select(entry => entry.Name);
    }

    private SourceState FindSourceState()
    {
        var isEmpty = ignored.Count == 0 && found.Keys.All(name => name.Length == 0);
        var isAbsent = IsMirrored ? found.Count == 0 : isEmpty;
        if (!isAbsent)
            return SourceState.Present;
        return folder.Record.FileName is null ? SourceState.AbsentFolder : SourceState.AbsentFile;
    }

    private void AddDirectory(string name)
    {
        var entry = before.GetValueOrDefault(name) ?? new(name, FileEntryKind.Directory) { Mode = FileModes.Executable };
        if (found.TryAdd(name, new(entry, null)))
            AddDirectory(FileManifest.ParentOf(name));
    }

    private ContextFile? Find(string path, string name) =>
        Hashes.FindStatus(path) is { Kind: LocalFileKind.Regular or LocalFileKind.Directory or LocalFileKind.Symlink } status
            ? new(path, name, status, index.Find(name))
            : null;

    private IEnumerable<string> ListLeaves(ContextFile file)
    {
        var isEntered = file.Status.Kind == LocalFileKind.Directory && !Unentered.Contains(file.Name);
        return isEntered ? project.Files.ListNames(file.Path).Where(Travels) : [];

        bool Travels(string leaf) => leaf != ".git" && Withheld?.IsWithheld(Path.Combine(file.Path, leaf)) != true;
    }

    /// <summary>A copy of the project without its repository goes by what the last checkout has said. Null: Git decides.</summary>
    private FileEntry? FindLastStatus(string name)
    {
        var isTop = name.Length == 0;
        return Git.IsCheckout || isTop ? null : before.GetValueOrDefault(name);
    }

    private bool IsIgnoredByGit(string name) => Git.IsIgnored(name) || FindLastStatus(name) is { Origin: FileOrigin.Ignored };

    private FileTracking FindTracking(string name)
    {
        if (IsNamedByProject(name) || HasSyncedFiles(name))
            return FileTracking.Tracked;
        if (FindLastStatus(name) is { Tracking: FileTracking.Tracked })
            return FileTracking.Tracked;
        return IsMirrored ? FileTracking.Unknown : FileTracking.Untracked;
    }

    private void Visit(string path, string name, bool isInIgnored, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (Find(path, name) is not { } file)
            return;
        var known = Hashes.Find(file);
        NoteOwner(file, known);
        var isIgnored = isInIgnored || IsIgnoredByGit(name);
        var tracking = FindTracking(name);
        var isSentOnce = isIgnored && tracking != FileTracking.Tracked;
        if (isSentOnce && !IsMirrored && !FollowsCheckout(file, known))
        {
            Skip(file, stop);
            return;
        }

        var origin = isSentOnce ? FileOrigin.Ignored : FileOrigin.Project;
        var entry = (known ?? Describe(file)) with { Origin = origin, Tracking = tracking };
        found[name] = new(entry, file);
        DemandLimits(entry);
        foreach (var leaf in ListLeaves(file))
            Visit(Path.Combine(path, leaf), Join(name, leaf), isIgnored, stop);
    }

    /// <summary>
    /// An ignored text file that a deploy has sent is a setting, such as a list of passwords, if it is mounted alone or no task has written
    /// its folder. The node still keeps its copy if a task has changed it.
    /// </summary>
    private bool FollowsCheckout(ContextFile file, FileEntry? known)
    {
        var hasNoData = folder.Record is { FileName: not null } or { IsWritten: false };
        if (!hasNoData || before.GetValueOrDefault(file.Name) is not { Origin: FileOrigin.Ignored } sent || HasDatabase)
            return false;
        if (file.Status.Kind != LocalFileKind.Regular)
            return file.Status.Kind == LocalFileKind.Directory && sent.Kind == FileEntryKind.Directory;
        return known?.IsSameAs(sent) == true || IsReadableText(file);
    }

    /// <summary>The files of a local run often cannot be read.</summary>
    private bool IsReadableText(ContextFile file)
    {
        try
        {
            using var content = file.Open(project.Files, "").Content;
            return content is not null && TextContent.IsText(content);
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Skip(ContextFile file, CancellationToken stop)
    {
        ignored.Add(file.Name);
        var warns = sync is not [];
        if (warns && Differs(file, stop))
            Held.Add(file.Name);
    }

    /// <summary>The portable client opens a file to learn its owner. It spares an unchanged, public one of a read-only path.</summary>
    private void NoteOwner(ContextFile file, FileEntry? known)
    {
        if (before.GetValueOrDefault(file.Name)?.Uid is not { } sent)
            return;
        var isCompared = folder.Record.Volume is null || folder.Record.Users.Any(user => user.Subpath == file.Name);
        if (!isCompared)
            return;
        var isPublic = folder.Record.Volume is null && ((UnixFileMode)(known?.Mode ?? 0)).HasFlag(UnixFileMode.OtherRead);
        var owner = file.Status.Uid ?? (isPublic ? sent : project.Files.FindOwner(file.Path).Uid);
        var isKnownOwner = owner == sent || owner == project.Owner;
        if (!isKnownOwner)
            Chowned.Add(file.Name);
    }

    /// <summary>It stops at the first difference. The files of a local run often cannot be read.</summary>
    private bool Differs(ContextFile file, CancellationToken stop)
    {
        if (Unentered.Contains(file.Name))
            return false;
        try
        {
            if (file.Status.Kind == LocalFileKind.Directory)
            {
                return ListLeaves(file).Select(leaf => Find(Path.Combine(file.Path, leaf), Join(file.Name, leaf))).OfType<ContextFile>()
                    .Any(inner => Differs(inner, stop));
            }

            var (entry, old) = (Hashes.Find(file) ?? Describe(file), before.GetValueOrDefault(file.Name));
            return entry.Size != old?.Size || !WithContent(new(entry, file), stop).HasContentOf(old);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private FileEntry Describe(ContextFile file)
    {
        var (entry, content) = file.Open(project.Files, "");
        content?.Dispose();
        var described = new FileEntry(file.Name, FileEntryKind.Directory) { Mode = entry.Mode };
        return entry.Kind switch
        {
            TarKind.Symlink => described with { Kind = FileEntryKind.Link, Content = entry.LinkName },
            TarKind.Regular => described with { Kind = FileEntryKind.File, Size = entry.Size },
            _ => described,
        };
    }

    /// <summary>Files are read only after the whole path has passed the limits.</summary>
    private FileEntry WithContent(ScannedFile file, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (IsFirst || file is not { Entry: { Kind: FileEntryKind.File, Content: null }, File: { } local })
            return file.Entry;
        using var content = local.Open(project.Files, "").Content;
        var hashed = file.Entry with { Content = ContentHash.Compute(content!) };
        Hashes.Add(local, hashed);
        return hashed;
    }

    private void DemandLimits(FileEntry entry)
    {
        bytes += entry.Size;
        var isTooLarge = found.Count > FileManifest.MaxEntries || bytes > FileManifest.MaxBytes;
        if (isTooLarge)
        {
            throw new IOException($"it has more than {FileManifest.MaxEntries} files and directories, or more than "
                + $"{Humanized.BinarySize(FileManifest.MaxBytes)}: "
                + "mount a named volume instead, and copy the files into it with \"orch volume cp\"");
        }

        var isWhiteout = Path.GetFileName(entry.Name).StartsWith(Whiteouts.Prefix, StringComparison.Ordinal);
        if (isWhiteout || !IsValidUnicode(entry.Name))
            throw new IOException($"the name of {entry.Name} is not UTF-8, or begins with {Whiteouts.Prefix}: rename the file");
    }
}
