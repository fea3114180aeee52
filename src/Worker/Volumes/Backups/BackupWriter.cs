using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The result of a backup or a test restore that succeeded.</summary>
public sealed record BackupResult(DateTimeOffset SnapshotTime, string Snapshot)
{
    /// <summary>Removes the expired snapshots. The scheduler calls it after reporting the backup. Null: no snapshot has expired.</summary>
    public Func<CancellationToken, Task>? Retention { get; init; }
}

/// <summary>The things that a backup expects of its repository.</summary>
public enum RepositoryExpectation
{
    /// <summary>It is created if it is missing, unless other backups of the cluster have used it.</summary>
    FirstUse,

    /// <summary>It has earlier snapshots of the same source.</summary>
    Snapshots,

    /// <summary>An operator has accepted the loss of its snapshots.</summary>
    Nothing,
}

/// <summary>The steps of one backup. <see cref="PrepareAsync"/> comes first, so that a repository that is away costs no freeze.</summary>
/// <param name="template">The name and the tags of the snapshot.</param>
public sealed class BackupWriter(ResticClient restic, BackupSnapshot template)
{
    private IReadOnlyList<BackupSnapshot> known = [];

    /// <summary>Completes "run" in the message about a repository that has vanished.</summary>
    public required string InitCommand { get; init; }

    /// <summary>Receives the snapshots that <see cref="PrepareAsync"/> has found; null: there is no repository.</summary>
    public Action<IReadOnlyList<BackupSnapshot>?>? OnListed { get; init; }

    /// <summary>The folder has hard links of blobs, which are named by their content. Each new link changes their ctime.</summary>
    public bool IgnoresCtime { get; init; }

    /// <summary>The <see cref="BackupSetId"/> for the snapshot's tag. No retention selects or groups by that.</summary>
    public string? Set { get; init; }

    /// <summary>Reads the repository, and creates it if that is its first use.</summary>
    public async Task PrepareAsync(RepositoryLock creation, RepositoryExpectation expected, CancellationToken stop)
    {
        var reader = new BackupReader(restic, template.Volume);
        var found = await reader.ListAsync(stop);
        OnListed?.Invoke(found);
        if (expected == RepositoryExpectation.Snapshots && found?.Any(one => one.Source == template.Source) != true)
            throw Vanished(found is null ? "has vanished" : "has lost the earlier snapshots");
        known = found ?? await creation.RunAsync(restic.Location, async (wasUsed, ends) =>
        {
            if (await reader.ListAsync(ends) is { } created)
                return created;
            if (wasUsed && expected != RepositoryExpectation.Nothing)
                throw Vanished("has vanished with the snapshots of other backups");
            await CreateAsync(ends);
            return [];
        }, stop);
    }

    /// <summary>Saves the content of a folder that does not change as the top of a snapshot.</summary>
    public async Task<BackupResult> SaveAsync(string folder, DateTimeOffset instant, CancellationToken stop)
    {
        var snapshot = await Task.Run(() => template with
        {
            Time = instant, SortedAt = SortAfter(known, instant), SizeBytes = TreeSize.Measure(folder, stop),
            StoredBytes = VolumeSender.MeasureSize(folder), Root = FolderAccess.Read(folder), Files = FolderVersion.ReadComplete(folder),
            IsEmpty = FileTree.Names(folder).Count == 0,
        }, stop);
        if (snapshot.IsEmpty)
            return await SaveEmptyAsync(snapshot, stop);

        // restic would look for a parent with the same path, which differs from node to node. It reads each file whose inode or ctime has
        // changed, which a clone's always have: size and mtime alone prove nothing.
        var parent = known.LastOrDefault(one => one.History == template.History && !one.IsDump);
        string[] options =
            [parent is null ? "--force" : $"--parent={parent.Id}", $"--ignore-ctime={(IgnoresCtime ? "true" : "false")}", "."];
        var exit = await restic.RunLockedAsync(new([.. Arguments(snapshot), .. options], folder), stop);
        if (exit.Code != ResticClient.SomeFilesUnreadable)
            return Result(instant, exit);

        var history = ResticOutput.HistoryTag(template.History, template.IsRequested);
        string[] tag = ["tag", $"--add={ResticOutput.IncompleteTag}", $"--remove={history}", ResticOutput.ReadSnapshotId(exit.Output)];
        restic.Check(await restic.RunLockedAsync(new(tag, "/"), stop));
        await Retention.ForgetAsync(
            restic, template.Volume, new($"{ResticOutput.IncompleteTag},source={template.Source}", ["--keep-last=1"]), stop);
        throw new ResticException(
            "restic could not read some files, so the snapshot is marked as incomplete: check this node's disk "
            + $"(restic: {restic.Detail(exit)})");
    }

    /// <summary>
    /// Saves the output of a command. restic gets the end of its input only after a success, so a part never becomes a snapshot.
    /// </summary>
    /// <param name="dump">
    /// Runs the command, and passes its output to the given function. It is called again after a wait for a lock.
    /// </param>
    public async Task<BackupResult> SaveDumpAsync(
        Func<Func<ReadOnlyMemory<byte>, CancellationToken, Task>, CancellationToken, Task> dump, CancellationToken stop)
    {
        var instant = default(DateTimeOffset);
        var exit = await restic.RetryLockedAsync(async () =>
        {
            instant = restic.Host.Time.GetUtcNow();
            string[] options = ["--stdin", $"--stdin-filename={BackupSnapshot.DumpFile}"];
            var snapshot = template with { Time = instant, SortedAt = SortAfter(known, instant), IsDump = true };
            return await new DumpPipe(dump).RunAsync(restic, [.. Arguments(snapshot), .. options], stop);
        }, stop);
        return Result(instant, exit);
    }

    /// <summary>The retention after this backup.</summary>
    public IReadOnlyList<RetentionPlan> PlanRetention(IReadOnlyDictionary<string, string> keep) =>
        RetentionPlan.Make([.. known, template], template.History, keep, restic.Host.Time.GetUtcNow());

    /// <summary>The <see cref="BackupSnapshot.SortedAt"/> of a new snapshot. Its tag has whole seconds.</summary>
    internal static DateTimeOffset? SortAfter(IReadOnlyList<BackupSnapshot> earlier, DateTimeOffset instant) =>
        earlier.Any(one => one.Order > instant)
            ? DateTimeOffset.FromUnixTimeSeconds(earlier.Max(one => one.Order.ToUnixTimeSeconds()) + 1)
            : null;

    private async Task<BackupResult> SaveEmptyAsync(BackupSnapshot snapshot, CancellationToken stop)
    {
        string[] options = ["--stdin", $"--stdin-filename={BackupSnapshot.Placeholder}"];
        var call = new ResticCall([.. Arguments(snapshot), .. options], "/")
        {
            WriteInput = (input, ends) => input.WriteAsync("The volume had no files.\n"u8.ToArray(), ends).AsTask(),
        };
        return Result(snapshot.Time, await restic.RunLockedAsync(call, stop));
    }

    private string[] Arguments(BackupSnapshot snapshot) =>
    [
        "backup", "--json", $"--host={snapshot.Volume}", $"--tag={ResticOutput.Tags(snapshot)}{(Set is null ? "" : $",set={Set}")}",
        $"--time={snapshot.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fffffff", CultureInfo.InvariantCulture)}",
    ];

    private BackupResult Result(DateTimeOffset instant, ChildExit exit) =>
        new(instant, (template with { Id = ResticOutput.ReadSnapshotId(restic.Check(exit).Output) }).ShortId);

    private ResticException Vanished(string state) => new(
        $"the repository {restic.Location} {state}, as {Environment.MachineName} sees it: mount its storage or put it back, "
        + $"or continue without those snapshots with \"{InitCommand}\"");

    private async Task CreateAsync(CancellationToken stop)
    {
        if (ListFiles("snapshots").Length > 0)
        {
            throw new ResticException(
                $"{restic.Location} has snapshots, but its file 'config' is missing: put it back, or use another folder");
        }

        // restic writes the key before the config. The key of a creation that was cut short would not open the next one's config.
        if (ListFiles("data").Length == 0)
            Array.ForEach(ListFiles("keys"), File.Delete);
        restic.Check(await restic.RunAsync(new(["init"]), stop));
    }

    /// <summary>The files in a part of the repository; none unless that is a folder on this node.</summary>
    private string[] ListFiles(string part)
    {
        var folder = Path.Combine(restic.Location, part);
        var isVisible = BackupRepository.IsFolder(restic.Location) && Directory.Exists(folder);
        return isVisible ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories) : [];
    }
}
