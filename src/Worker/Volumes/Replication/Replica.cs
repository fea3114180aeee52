using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// A copy of a volume in a folder that no container sees. Once it holds an instant, it holds one after a crash at any step. Its operations
/// wait for each other.
/// </summary>
public sealed class Replica
{
    private readonly Lock gate = new();

    private Replica(string folder) => Folder = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder)));

    /// <summary>Null if the replica holds no complete copy. It may be read during an operation.</summary>
    public CopyMark? Mark => Folder.Record.Mark;

    /// <summary>Also true for a part of a copy.</summary>
    public bool HasFiles => Directory.Exists(Folder.Data) && Directory.EnumerateFileSystemEntries(Folder.Data).Any();

    internal ReplicaFolder Folder { get; }

    /// <summary>Creates the replica, or finishes or discards an update that a crash has interrupted.</summary>
    /// <exception cref="ReplicationException">The folder or its record cannot be read.</exception>
    public static Replica Open(string folder)
    {
        var replica = new Replica(folder);
        replica.Run(replica.Folder.Load);
        try
        {
            if (replica.Folder.Record is var record && record.AppliedLogs < record.Logs)
                replica.Run(replica.Finish);
        }
        catch (ReplicationException)
        {
            // The caller must still be able to delete the replica. Receiving and promoting try again, and throw the reason.
        }

        return replica;
    }

    /// <summary>Receives one copy from a <see cref="VolumeSender"/>. The stream stays open, but cannot be read afterwards.</summary>
    /// <param name="admits">Gets the mark that the sender asks for: at the start, and again before the update commits.</param>
    public async Task ReceiveAsync(Stream duplex, Func<CopyMark, bool> admits, CancellationToken cancel)
    {
        await using var input = new ReadAhead(duplex);
        await ReceiveAsync(new CopyChannel(input.Stream, duplex, null, cancel), admits, keepsInstant: true, cancel);
    }

    /// <summary>
    /// Renames the data durably to a path of the same file system that does not exist. The call can be repeated until the replica is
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
            if (!acceptsMix && Mark is null or { Kind: CopyKind.Ahead })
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

    /// <summary>Deletes the folder with everything in it.</summary>
    public void Delete() => Run(Folder.Delete);

    internal Task ReceiveAsync(CopyChannel channel, Func<CopyMark, bool> admits, bool keepsInstant, CancellationToken cancel) =>
        BlockingWork.Start(
            () =>
            {
                try
                {
                    Run(() => Receive(new(Folder, channel, admits, cancel) { KeepsInstant = keepsInstant }));
                }
                catch (ReplicationException e)
                {
                    channel.TryReport($"on the receiving node: {e.Message}");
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
