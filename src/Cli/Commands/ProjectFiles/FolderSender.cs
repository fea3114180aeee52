using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>A path with the changes that it needs sent.</summary>
/// <param name="Folder">Its files are the version that the changes refer to.</param>
internal sealed record PreparedFolder(PlannedFolder Folder, FolderScanner Scan, List<FileChange> Changes)
{
    /// <summary>The changes of files that may be data, which are not sent.</summary>
    internal IReadOnlyList<FileChange> Held { get; init; } = [];

    /// <inheritdoc cref="FolderWrites.Conflicts"/>
    internal IReadOnlyList<string> Conflicts { get; init; } = [];

    /// <summary>The mount has <c>sync: []</c>.</summary>
    internal bool IsSilenced { get; init; }
}

/// <summary>Finds what has changed in the paths that travel, and sends it. Preparing changes nothing.</summary>
internal sealed class FolderSender(StackPathClient cluster, ProjectFolder project, ComposeFile file, string stack, HiddenPaths hidden)
{
    /// <summary>The nodes' responses to the last question.</summary>
    private IReadOnlyList<PathReport> reports = [];

    private List<string> Warnings { get; } = [];

    /// <summary>Each refuses the deploy.</summary>
    private List<string> Problems { get; } = [];

    /// <summary>Those that have to be answered before anything is sent.</summary>
    internal List<Question> Questions { get; } = [];

    /// <summary>Those that another checkout would raise. The stack keeps their answers.</summary>
    internal List<Question> OfClones { get; } = [];

    /// <param name="dataFrom">The stack whose backups fill the new volumes.</param>
    internal async Task<(List<PreparedFolder> Folders, DeployNotices Notices)> PrepareAsync(
        IReadOnlyList<PlannedFolder> planned, string? dataFrom, CancellationToken stop)
    {
        var folders = planned.Where(folder => folder is not { IsNew: true, Record.NodePath: not null }).ToList();
        var unrecorded = folders.Where(folder => folder is { IsNew: true, Record.IsWritten: not false });
        var existing = await AskAsync(unrecorded.Select(folder => new VolumeQuery(folder.Record.Volume!)), stop);
        var prepared = new List<PreparedFolder>();
        foreach (var folder in folders)
        {
            try
            {
                prepared.Add(await ScanAsync(WithExisting(folder, existing[folder.Record.Volume]), stop));
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                Problems.Add($"{FindStated(folder)?.At}: {folder.Place} cannot be uploaded: {unreadable.Message}");
            }
        }

        Warnings.AddRange(file.Withheld?.Describe(stack) ?? []);
        // Even the names and hashes of such files stay on this machine.
        prepared.RemoveAll(RefuseOutside);
        var queries = prepared.Where(one => one is { Scan.IsMirrored: false, Changes.Count: > 0 })
            .Select(one => new VolumeQuery(one.Folder.Record.Volume!) { Changes = one.Changes, AsksForWrites = true });
        var writes = await AskAsync(queries, stop);
        prepared.ForEach(ReportUnfetched);
        foreach (var plan in prepared.Where(one => one.Scan.IsMirrored).Select(one => new UploadQuestions(project, one)))
        {
            Questions.AddRange(plan.ListIgnoredDeletions());
            OfClones.AddRange(plan.ListOfClone());
        }

        var selected = prepared.ConvertAll(one => one.Scan.IsMirrored ? one : Select(one, [.. writes[one.Folder.Record.Volume]]));
        selected.FindAll(one => ListSynced(one.Folder) is null).ForEach(ReportDatabases);
        if (dataFrom is not null)
            ReportUnusedFiles(selected, dataFrom);
        return (selected.ConvertAll(one => one with { IsSilenced = ListSynced(one.Folder) is [] }), DeployNotices.From(Warnings, Problems));
    }

    /// <param name="isDryRun">Sends nothing, and gives a changed path a digest that stands for its next one.</param>
    /// <returns>Null if the path has no files in the cluster, and gets none.</returns>
    internal async Task<SentFolder?> SendAsync(PreparedFolder prepared, bool isDryRun, CancellationToken stop)
    {
        var (record, scan) = (prepared.Folder.Record, prepared.Scan);
        var upload = UploadAsync(prepared, isDryRun, stop);
        if (scan.IsFirst)
            await upload;
        await Task.WhenAll(upload, Task.Run(scan.Hashes.Save, stop));
        var image = await upload;
        return image is null ? null : new(record.Source, record.Volume, image) { Unaffected = await ListUnaffectedAsync(prepared, stop) };
    }

    /// <summary>A node can have the volume without a record: from a restore, from a copy by hand, or of a global service.</summary>
    private static PlannedFolder WithExisting(PlannedFolder folder, IEnumerable<FolderVolumeStatus> statuses) =>
        statuses.FirstOrDefault(status => status.HasContent) is { } filled
            ? folder with { IsNew = false, Record = folder.Record with { Files = filled.Image } }
            : folder;

    /// <summary>Without any response every untracked file may be data. The node compares the others again before it changes one.</summary>
    private static FolderWrites Join(List<FolderVolumeStatus> statuses, List<FileChange> changes)
    {
        if (statuses.Count == 0)
            return new() { Beside = changes.ConvertAll(change => change.Name) };
        var all = statuses.ConvertAll(status => status.Writes ?? new() { Conflicts = status.Conflicts });
        return new()
        {
            Conflicts = [.. all.SelectMany(one => one.Conflicts)], Equal = [.. all.SelectMany(one => one.Equal)],
            Beside = [.. all.SelectMany(one => one.Beside)], Below = [.. all.SelectMany(one => one.Below)],
            HasData = all.Exists(one => one.HasData),
        };
    }

    private async Task<string?> UploadAsync(PreparedFolder prepared, bool isDryRun, CancellationToken stop)
    {
        if (prepared.Changes.Count == 0)
            return prepared.Folder.Record.Files;
        using var archive = new FolderArchive(project.Files, prepared.Scan, prepared.Changes, prepared.Folder.Record.Files);
        return isDryRun ? PathMounts.ImageName(stack, "sha256:" + new string('0', 64)) : await cluster.UploadAsync(archive, stop);
    }

    /// <summary>A volume that no node has counts as an empty one, if every node that was asked has responded.</summary>
    private async Task<ILookup<string?, FolderVolumeStatus>> AskAsync(IEnumerable<VolumeQuery> queries, CancellationToken stop)
    {
        var query = new PathQuery { Volumes = [.. queries] };
        reports = await cluster.AskNodesAsync(query, stop);
        var empty = reports.All(node => node.Problem is null) ? query.Volumes.Select(asked => new FolderVolumeStatus(asked.Name)) : [];
        return reports.SelectMany(node => node.Volumes).Concat(empty).ToLookup(volume => (string?)volume.Name, StringComparer.Ordinal);
    }

    private async Task<PreparedFolder> ScanAsync(PlannedFolder folder, CancellationToken stop)
    {
        // For a large path, the status of its files and the cluster's list of them each take a while.
        var hashes = Task.Run(() => project.ReadHashes(project.Locate(folder.Place)), stop);
        var manifest = cluster.GetManifestAsync(folder.Record.Files, stop);
        await Task.WhenAll(manifest, hashes);
        var deployed = await manifest;
        var isHere = project.KindOf(folder.Place) is not null;
        var mayBeFile = folder.IsNew && Path.GetExtension(folder.Place.Split('/')[^1].TrimStart('.')) is not ("" or ".d");
        if (folder.Record.Files is null && (folder.Record.Volume is null || mayBeFile) && !isHere)
            ReportMissing(folder);
        var mayHaveData = folder is { IsNew: false, Record.Volume: not null };
        var scan = new FolderScanner(project, folder, mayHaveData ? deployed ?? new() : deployed, ListSynced(folder))
        {
            Hidden = hidden.List(folder.Place), Hashes = await hashes, Withheld = file.Withheld,
        };
        var hasFiles = mayHaveData || folder.Record.Files is not null;
        var hasNothingToCompare = hasFiles && deployed is null;
        if (hasNothingToCompare && !isHere)
            return new(folder, scan, []);
        return new(deployed is null ? folder with { Record = folder.Record with { Files = null } } : folder, scan, scan.Scan(stop));
    }

    /// <summary>Keeps the changes that may reach the volume, and reports the conflicts.</summary>
    private PreparedFolder Select(PreparedFolder prepared, List<FolderVolumeStatus> statuses)
    {
        var (folder, scan, changes) = prepared;
        var (writes, text, at) = (Join(statuses, changes), new FolderText(folder), FindStated(folder)?.At);
        // Without a response, nothing would show a local run by its conflict.
        var rules = new FileRules(writes, change => statuses.Count > 0 && scan.IsCode(change)) { IsCheckout = scan.Git.IsCheckout };
        var (actions, equal) = (rules.ForDeploy(changes), writes.Equal.ToHashSet(StringComparer.Ordinal));
        foreach (var same in actions[FileAction.Conflict].GroupBy(change => change.After is null, change => change.Name))
            Problems.Add($"{at}: {(same.Key ? text.DeletionConflict([.. same]) : DescribeConflict(folder, [.. same]))}");

        var deleted = actions[FileAction.Apply].Where(change => change.After is null).Select(change => change.Name);
        var lacking = actions[FileAction.Apply].Where(change => change.After is null && ListSynced(folder)?.Contains(change.Name) == true);
        Questions.AddRange(new UploadQuestions(project, prepared).ListMissing(lacking));
        var occupied = scan.Before.Keys.Except(deleted).SelectMany(FileManifest.Ancestors).ToHashSet(StringComparer.Ordinal);
        var applied = actions[FileAction.Apply]
            .Where(change => change.After?.Kind == FileEntryKind.Directory || !occupied.Contains(change.Name))
            .Select(change => equal.Contains(change.Name) ? Adopt(change) : change).ToList();
        if (folder.Record.Files is null && applied.TrueForAll(change => change.IsOfDirectory))
            applied.Clear();
        if (applied.Exists(change => !change.Has(FileTracking.Tracked)))
            ReportUnknownGit(prepared);
        var held = actions[FileAction.Hold].Where(change => !change.IsOfDirectory && !equal.Contains(change.Name));
        return prepared with { Changes = applied, Held = [.. held], Conflicts = writes.Conflicts };

        static FileChange Adopt(FileChange change) => change with { After = change.After! with { Origin = FileOrigin.Application } };
    }

    private string DescribeConflict(PlannedFolder folder, List<string> names)
    {
        var holders = reports.SelectMany(node => node.Volumes, (node, volume) => (node.Hostname, Volume: volume))
            .Where(holder => holder.Volume.Name == folder.Record.Volume).ToList();
        var changed = holders.Find(holder => holder.Volume.Writes?.Conflicts.Contains(names[0]) == true);
        return new FolderText(folder).Conflict(names, project.Locate(folder.Place), holders.Count > 1 ? changed.Hostname : null);
    }

    /// <summary>A mount of a single file cannot do without that file.</summary>
    private void ReportUnfetched(PreparedFolder prepared)
    {
        var (folder, scan, _) = prepared;
        if (scan.Unfetched.Count == 0)
            return;
        var deployed = scan.Before.Values.Where(entry => entry.Kind != FileEntryKind.Directory)
            .SelectMany(entry => FileManifest.Ancestors(entry.Name).Append(entry.Name)).ToHashSet(StringComparer.Ordinal);
        foreach (var same in scan.Unfetched.GroupBy(path => (path.Kind, path.Repository, IsDeployed: deployed.Contains(path.Name))))
        {
            var text = new FolderText(folder).Unfetched([.. same], same.Key.IsDeployed);
            var subject = $"{folder.Place}/{same.First().Name}";
            var isMounted = same.Any(path => folder.Record.Users.Any(user => user.Subpath == path.Name));
            if (isMounted && same.Key is { Kind: UnfetchedKind.LfsPointer, IsDeployed: false })
                Problems.Add($"{FindStated(folder)?.At}: {text}");
            else if (same.Key.IsDeployed)
                Warnings.Add(text);
            else
                Questions.Add(Question.About(QuestionCodes.FileMissing, subject, text) with { IsRecorded = true });
        }
    }

    /// <summary>The author of <c>~/.ssh</c> has meant the server's home. Returns true if the path must not be sent.</summary>
    private bool RefuseOutside(PreparedFolder prepared)
    {
        var (folder, stated) = (prepared.Folder, FindStated(prepared.Folder));
        var hasFiles = prepared.Changes.Exists(change => change is { After: not null, IsOfDirectory: false });
        if (!hasFiles || ListSynced(folder) is not null || project.Contains(folder.Place, stated?.At.File))
            return false;
        Problems.Add($"{stated?.At}: {new FolderText(folder).Outside(project.Locate(folder.Place))}");
        return true;
    }

    private void ReportDatabases(PreparedFolder prepared)
    {
        try
        {
            Questions.AddRange(new UploadQuestions(project, prepared).ListDatabases());
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            Problems.Add($"{FindStated(prepared.Folder)?.At}: {prepared.Folder.Place} cannot be uploaded: {unreadable.Message}");
        }
    }

    /// <summary>A volume that gets another stack's backup takes only the tracked files of its first deploy.</summary>
    private void ReportUnusedFiles(IEnumerable<PreparedFolder> prepared, string source)
    {
        foreach (var (folder, _, changes) in prepared.Where(one => one.Folder is { IsNew: true, Record.Volume: not null }))
        {
            var untracked = changes.Where(IsUntrackedFile).Select(change => change.Name).ToList();
            if (untracked.Count > 0 && ListSynced(folder) is not [])
                Warnings.Add(new FolderText(folder).Unused(untracked, source));
        }

        static bool IsUntrackedFile(FileChange change) =>
            change is { IsOfDirectory: false, After: { Origin: FileOrigin.Project, Tracking: not FileTracking.Tracked } };
    }

    private void ReportUnknownGit(PreparedFolder prepared)
    {
        var (at, place) = (FindStated(prepared.Folder)?.At, prepared.Folder.Place);
        if (prepared.Scan.Git.HasFailed)
            Problems.Add($"{at}: Git cannot list the ignored files in {place}: fix the error that \"git status\" reports there");
        if (prepared.Scan.Git.IsMissing)
            Warnings.Add($"Git is not installed, so the upload of {place} may include files that Git ignores");
    }

    private async Task<List<string>> ListUnaffectedAsync(PreparedFolder prepared, CancellationToken stop)
    {
        var unaffected = new List<string>();
        foreach (var users in prepared.Folder.Record.Users.GroupBy(user => user.Service, StringComparer.Ordinal))
        {
            if (users.First().Files is not { } own || Affects(prepared.Changes))
                continue;
            if (own == prepared.Folder.Record.Files || !await HasMissedChangesAsync(own))
                unaffected.Add(users.Key);

            bool Affects(List<FileChange> changes) =>
                changes.Exists(change => users.Any(user => FileManifest.IsIn(user.Subpath, change.Name)));

            async Task<bool> HasMissedChangesAsync(string image) => await cluster.GetManifestAsync(image, stop) is not { } former
                || Affects(FileManifest.From(prepared.Scan.Before.Values).ChangesSince(former));
        }

        return unaffected;
    }

    private ComposePath? FindStated(PlannedFolder folder) => file.Paths.Values
        .Where(path => path.Place is { } place && ProjectPath.Overlap(folder.Place, place)).MinBy(path => path.Place != folder.Place);

    /// <summary>The names in the folder's manifest. Null if no mount of the folder or of a part has the key.</summary>
    private List<string>? ListSynced(PlannedFolder folder)
    {
        var stated = file.Paths.Values.Where(path => path is { Sync: not null, Place: not null })
            .Where(path => ProjectPath.Overlap(folder.Place, path.Place!)).ToList();
        var named = stated.SelectMany(path => path.Sync!, (path, name) => $"{path.Place}/{name}".TrimEnd('/'))
            .Where(place => ProjectPath.Overlap(folder.Place, place))
            .Select(place => folder.Record.FileName ?? ProjectPath.Below(folder.Place, place) ?? "");
        return stated.Count == 0 ? null : [.. named];
    }

    private void ReportMissing(PlannedFolder folder)
    {
        var missing = $"{FindStated(folder)?.At}: {folder.Place} does not exist on this machine or on any node";
        if (FindStated(folder) is { MayCreate: true })
            Warnings.Add($"{missing}, so an empty folder is mounted in its place");
        else
            Problems.Add($"{missing}: create it, or set bind.create_host_path");
    }
}
