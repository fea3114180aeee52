using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// A copy of a volume in a folder that no container sees. Once it holds an instant, it holds one after a crash at any step. Its operations
/// wait for each other.
/// </summary>
public sealed class ReceivedCopy
{
    /// <summary>A scrub reads at least so much before it pauses, so that it ends also if copies follow each other at once.</summary>
    private const long MinScrubBytes = 8 << 20;

    /// <summary>The bounds of <see cref="FindDamageAsync"/>, which take about a second.</summary>
    private const int QuickCheckBytes = 128 << 20, QuickCheckEntries = 20_000;

    private readonly Lock gate = new();
    private readonly CopyScrub scrub;
    private UInt128? checkedInFull;

    private ReceivedCopy(string folder, string? commits)
    {
        Folder = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder))) { Commits = commits is null ? null : new(commits) };
        scrub = new(Folder);
    }

    /// <summary>Null if the received copy holds no complete copy. It may be read during an operation.</summary>
    public CopyMark? Mark => Folder.Record.Mark;

    /// <summary>A scrub has found damage, which the next copy repairs.</summary>
    public bool IsDamaged => Folder.Record.Damage.Length > 0;

    /// <summary>A scrub or a check has read every block of the present copy from the disk.</summary>
    public bool WasRead => Folder.Record.Digest is { } digest && (digest == scrub.Verified || digest == checkedInFull);

    /// <summary>Also true for a part of a copy.</summary>
    public bool HasFiles => Directory.Exists(Folder.Data) && Directory.EnumerateFileSystemEntries(Folder.Data).Any();

    internal CopyFolder Folder { get; }

    /// <summary>Creates the received copy, or finishes or discards an update that a crash has interrupted.</summary>
    /// <param name="commits">The folder that it shares with the received copies with which it may commit.</param>
    /// <exception cref="ReplicationException">The folder or its record cannot be read.</exception>
    public static ReceivedCopy Open(string folder, string? commits = null)
    {
        var received = new ReceivedCopy(folder, commits);
        received.Run(received.Folder.Load);
        try
        {
            if (received.Folder.Record is var record && record.AppliedLogs < record.Logs)
                received.Run(received.Finish);
        }
        catch (ReplicationException)
        {
            // The caller must still be able to delete the received copy. Receiving and promoting try again, and throw the reason.
        }

        return received;
    }

    /// <summary>Receives one copy from a <see cref="VolumeSender"/>. The stream stays open, but cannot be read afterwards.</summary>
    /// <param name="admits">Gets the mark that the sender asks for: at the start, and again before the update commits.</param>
    /// <param name="commit">
    /// Called when the update is prepared. It ends after <see cref="CommitAsync"/>, or fails without one. Null: the received copy commits
    /// alone.
    /// </param>
    public async Task ReceiveAsync(Stream duplex, Func<CopyMark, bool> admits, Func<Task>? commit, CancellationToken cancel)
    {
        await using var input = new ReadAhead(duplex);
        var channel = new CopyChannel(input.Stream, duplex, null, cancel);
        await RunSessionAsync(channel, () => new(Folder, channel, admits, cancel) { CommitGroup = commit }, cancel);
    }

    /// <summary>Commits the prepared updates of the received copies: after a crash at any step, all have theirs or none has.</summary>
    public static Task CommitAsync(IReadOnlyList<ReceivedCopy> replicas) => BlockingWork.Start(
        () =>
        {
            var records = replicas.Select(received => received.Folder.Prepared).OfType<CopyRecord>().ToList();
            if (records.Count < replicas.Count || records.Exists(record => record.Mark!.SnapshotTime != records[0].Mark!.SnapshotTime))
                throw new InvalidDataException("the copies of one commit are not of one instant");
            replicas[0].Folder.Commits!.Commit(records, replicas[0].Folder.Step);
        },
        CancellationToken.None);

    /// <summary>
    /// Compares every block with its hash, from where the last call has paused. Returns false after a pause. The next copy repairs damage.
    /// </summary>
    /// <param name="bytesPerSecond">0: no limit.</param>
    /// <param name="isAwaited">Whether another operation waits for the received copy.</param>
    public async Task<bool> ScrubAsync(long bytesPerSecond, Func<bool> isAwaited, TimeProvider time, CancellationToken cancel)
    {
        var (limit, read, isDone) = (bytesPerSecond > 0 ? new RateLimit(bytesPerSecond, time) : null, 0L, false);
        await ReadAsync(() => isDone = scrub.Run(Pauses, cancel), cancel);
        return isDone;

        bool Pauses(int bytes)
        {
            limit?.Wait(bytes, cancel);
            return (read += bytes) >= MinScrubBytes && isAwaited();
        }
    }

    /// <summary>Names the damage that a scrub has found, or that a check of bounded length finds now. Null: there is none.</summary>
    public async Task<string?> FindDamageAsync(CancellationToken cancel)
    {
        var (check, read) = (new CopyScrub(Folder) { StatusLookahead = QuickCheckEntries }, 0L);
        await ReadAsync(() => check.Run(bytes => (read += bytes) >= QuickCheckBytes, cancel), cancel);
        checkedInFull = check.Verified;
        return Folder.Record.Damage is { Length: > 0 } damage ? damage : null;
    }

    /// <summary>
    /// Renames the data durably to a path of the same file system that does not exist. The call can be repeated until the received copy is
    /// deleted, also after a crash. <see cref="Mark"/> is null from the rename on.
    /// </summary>
    public void Promote(string destination) => MoveData(destination, acceptsMix: false);

    /// <summary>As <see cref="Promote"/>, also for a mix of instants or a part: for a copy that may be the last one.</summary>
    public void Salvage(string destination) => MoveData(destination, acceptsMix: true);

    private void MoveData(string destination, bool acceptsMix) => Run(() =>
    {
        destination = Path.TrimEndingDirectorySeparator(Path.GetFullPath(destination));
        if (Folder.Record.PromotedTo != destination || Directory.Exists(Folder.Data) || !Directory.Exists(destination))
        {
            Finish();
            if (!acceptsMix && Mark is null or { Kind: CopyKind.PreCopy })
                throw new ReplicationException($"{Folder.Root} holds no copy of one instant: use another copy or a backup of the volume");
            if (FileOps.Status(destination) is not null)
                throw new ReplicationException($"the copy in {Folder.Root} cannot become {destination}, which exists: move that away");
            Folder.Save(Folder.Record with { PromotedTo = destination });
            Inodes.RenameToNew(Folder.Data, destination);
            Folder.Step?.Invoke();
        }

        FileOps.SyncDirectory(Path.GetDirectoryName(destination)!);
        Folder.Load();
    });

    /// <summary>
    /// Renames a directory that holds this instant into a received copy without data. The next copy reads it for its manifest.
    /// </summary>
    internal void Adopt(string source, CopyMark mark) => Run(() =>
    {
        if (Directory.Exists(Folder.Data))
            throw new ReplicationException($"{source} cannot become the copy in {Folder.Root}, which has data");
        try
        {
            Folder.Save(CopyRecord.Create() with { Mark = mark }); // void until the data is there
            Inodes.RenameToNew(source, Folder.Data);
        }
        finally
        {
            Folder.Load();
        }
    });

    /// <summary>Deletes the folder with everything in it.</summary>
    public void Delete() => Run(Folder.Delete);

    internal Task ReceiveAsync(CopyChannel channel, Func<CopyMark, bool> admits, bool keepsSnapshot, CancellationToken cancel) =>
        RunSessionAsync(channel, () => new(Folder, channel, admits, cancel) { KeepsSnapshot = keepsSnapshot }, cancel);

    private Task ReadAsync(Action read, CancellationToken cancel) => BlockingWork.Start(
        () => Run(() =>
        {
            Finish();
            read();
        }),
        cancel);

    private Task RunSessionAsync(CopyChannel channel, Func<ReceiveSession> create, CancellationToken cancel) =>
        BlockingWork.Start(
            () =>
            {
                try
                {
                    Run(() => Receive(create()));
                }
                catch (ReplicationException e)
                {
                    channel.TryReport((e.IsLackOfSpace ? ReplicationException.NoSpaceOnReceiver : "on the receiving node: ") + e.Message);
                    throw;
                }
            },
            cancel);

    private void Receive(ReceiveSession session)
    {
        try
        {
            using (session)
                session.Run();
        }
        finally
        {
            Folder.Load(); // frees the space of the logs
        }
    }

    private void Finish()
    {
        Folder.ApplyLogs();
        Folder.Load();
    }

    private void Run(Action operation)
    {
        try
        {
            lock (gate)
                operation();
        }
        catch (Exception e) when (e is not ReplicationException && ReplicationException.CanExplain(e))
        {
            throw ReplicationException.Explain(e, Folder.Root);
        }
    }
}
