using Orchestrator.Linux;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Lists, restores and checks the snapshots of one name. Every failure of restic is a <see cref="ResticException"/>.</summary>
/// <param name="name">The volume's name, which is the snapshots' host.</param>
public sealed class BackupReader(ResticClient restic, string name)
{
    private const long SmallRestoreBytes = 1L << 30, AmpleInodes = 1_000_000;

    private static readonly TimeSpan SpaceInterval = TimeSpan.FromMilliseconds(200);

    private long totalBytes;

    /// <summary>The size of the files that a restore writes; 0 until it begins with them. Thread-safe.</summary>
    internal long TotalBytes => Volatile.Read(ref totalBytes);

    /// <summary>Data that gives way to a restore.</summary>
    internal SpareSpace Spare { get; init; } = SpareSpace.None;

    public static string DescribeMissing(string repository) => BackupRepository.IsFolder(repository)
        ? $"there is no repository at {repository} on {Environment.MachineName}: the first backup creates it, on the volume's node"
        : $"there is no repository at {repository}: the first backup creates it";

    /// <summary>The oldest first; null if the repository does not exist. It takes no lock, so keys that only read are enough.</summary>
    public Task<IReadOnlyList<BackupSnapshot>?> ListAsync(CancellationToken stop) =>
        restic.Host.Listings.ListAsync(restic.LoginDigest, name, ListAsync, stop);

    /// <summary>Lists the volume that has a snapshot whose id begins so, whatever its name. The swarm is no volume.</summary>
    public async Task<IReadOnlyList<BackupSnapshot>?> ListByIdAsync(string id, CancellationToken stop)
    {
        var all = await ListAsync([], stop);
        var names = (all ?? []).Where(one => one.Id.StartsWith(id, StringComparison.Ordinal) && !one.Volume.StartsWith('@'))
            .Select(one => one.Volume).Distinct(StringComparer.Ordinal).ToList();
        return names.Count > 1
            ? throw new ResticException($"several snapshots begin with '{id}': give more of the id")
            : all?.Where(one => names.Contains(one.Volume)).ToList();
    }

    /// <summary>Finds the snapshot for a restore, as <see cref="SnapshotChoice.Make"/> does.</summary>
    public async Task<(BackupSnapshot Snapshot, string? Notice)> ChooseAsync(string? wanted, BackupLineage? own, CancellationToken stop)
    {
        var all = await ListAsync(stop) ?? throw new ResticException(DescribeMissing(restic.Location));
        var choice = SnapshotChoice.Make(all, wanted, own);
        return (
            choice.Snapshot
                ?? throw new ResticException($"{name} cannot be restored from {restic.Location}: {choice.Notice}"), choice.Notice);
    }

    /// <summary>
    /// Restores into an empty folder if the disk has the space, and reads every file again to verify it. The files are not synced.
    /// </summary>
    public async Task RestoreAsync(BackupSnapshot snapshot, string folder, CancellationToken stop)
    {
        Invariant.Assert(FileTree.Names(folder).Count == 0, "a restore overwrites nothing");
        if (!snapshot.IsEmpty)
            await DownloadAsync(snapshot, folder, stop);
        FolderAccess.Apply(folder, snapshot.Root);
        FolderVersion.WriteRestored(folder, snapshot.Files);
    }

    /// <summary>Passes on a file of a snapshot, or a folder as a tar archive. restic verifies each part before it writes it.</summary>
    public async Task ReadAsync(string snapshot, string path, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken stop)
    {
        var isWriting = false;
        var call = new ResticCall(["dump", snapshot, $"/{path.TrimStart('/')}"], "/")
        {
            IsHeldUp = () => Volatile.Read(ref isWriting),
            ReadOutput = async output =>
            {
                var buffer = new byte[1 << 16];
                while (await output.ReadAsync(buffer, stop) is > 0 and var length)
                {
                    Volatile.Write(ref isWriting, true);
                    await write(buffer.AsMemory(0, length));
                    Volatile.Write(ref isWriting, false);
                }
            },
        };
        var exit = await restic.RunAsync(call.WithoutLock(), stop);
        if (exit.Code != 0 && exit.Errors.Contains("not found in snapshot", StringComparison.Ordinal))
            throw new FileNotFoundException($"the snapshot has no file {path}: paths begin at the top of the volume");
        restic.Check(exit);
    }

    /// <summary>Reads all data of the repository, also that of other names, and compares it with its hashes.</summary>
    internal Task CheckAsync(CancellationToken stop) => restic.RunReadingAsync(new(["check", "--read-data"], "/"), null, stop);

    /// <summary>
    /// A snapshot's tags have its size, but not the number of its files. Counting them takes as long as a small restore, which a disk with
    /// many free inodes can do without: the restore still ends at the disk's floor.
    /// </summary>
    internal static bool NeedsCount(BackupSnapshot snapshot, long availableInodes) =>
        snapshot.SizeBytes is 0 or > SmallRestoreBytes || availableInodes < AmpleInodes;

    private async Task<(long Bytes, long Files)> CountAsync(BackupSnapshot snapshot, CancellationToken stop) =>
        ResticOutput.ReadSize(restic.Check(await restic.QueryAsync(new(["stats", "--json", snapshot.Id], "/"), stop)).Output);

    private async Task DownloadAsync(BackupSnapshot snapshot, string folder, CancellationToken stop)
    {
        var space = new SpaceGuard(folder) { Spare = Spare };
        var (bytes, files) = NeedsCount(snapshot, space.AvailableInodes) ? await CountAsync(snapshot, stop) : (snapshot.SizeBytes, 1);
        var help = await restic.RunAsync(new(["restore", "--help"]), stop);
        var keepsHoles = help.Output.Contains("--sparse", StringComparison.Ordinal); // since 0.15

        space.Require(keepsHoles && snapshot.StoredBytes is { } stored ? Math.Min(stored, bytes) : bytes, files, "the restore");
        string[] restore = ["restore", snapshot.Id, $"--target={folder}", "--verify", .. keepsHoles ? ["--sparse"] : Array.Empty<string>()];
        Volatile.Write(ref totalBytes, bytes);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var restoring = restic.RunReadingAsync(new(restore, "/"), () => Clear(folder), ends.Token);
        try
        {
            // Tasks write to the same disk in the meantime, and come first.
            while (!restoring.IsCompleted && !stop.IsCancellationRequested)
            {
                await restoring.WaitAsync(SpaceInterval, restic.Host.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                space.RequireFloor();
            }

            await restoring;
        }
        finally
        {
            await ends.CancelAsync();
            await restoring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static void Clear(string folder)
    {
        using var top = FileOps.OpenDirectory(folder);
        foreach (var entry in FileTree.Names(folder))
            FileTree.Delete(top, entry);
    }

    /// <param name="volumes">Empty: all.</param>
    private async Task<IReadOnlyList<BackupSnapshot>?> ListAsync(IReadOnlyList<string> volumes, CancellationToken stop)
    {
        var filter = volumes.Select(volume => $"--host={volume}");
        if (BackupRepository.IsFolder(restic.Location) && !Path.Exists(restic.Location))
            return null;
        var exit = await restic.QueryAsync(new(["snapshots", "--json", $"--tag={ResticOutput.OwnTag}", .. filter]), stop);
        return exit.Code == 0 ? ResticOutput.ReadSnapshots(exit.Output)
            : restic.Describe(exit) is { Failure: not ResticFailure.NoRepository } failure ? throw failure
            : null;
    }
}
