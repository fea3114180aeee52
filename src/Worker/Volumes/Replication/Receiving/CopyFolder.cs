using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// A received copy's files: <c>record</c>, <c>data</c>, <c>manifests</c>, and the redo logs and kept files in <c>update</c>.
/// </summary>
internal sealed class CopyFolder(string path)
{
    internal string Root => path;

    internal string Data { get; } = Path.Combine(path, "data");

    internal string Update { get; } = Path.Combine(path, "update");

    internal CopyRecord Record { get; private set; } = CopyRecord.Create();

    /// <summary>Null for a received copy that never commits with others.</summary>
    internal CommitFolder? Commits { get; init; }

    /// <summary>The record of a durable update that waits for the commit of its group.</summary>
    internal CopyRecord? Prepared { get; set; }

    internal ManifestFolder Manifests => new(ManifestsPath, Record.Key) { OutlastsBoot = true };

    internal SpareSpace Spare { get; set; } = SpareSpace.None;

    /// <summary>Called when a copy that is not final has arrived. Its failure is that of the copy. True: a final one will follow.</summary>
    internal Func<SpaceGuard, CancellationToken, bool>? Prepare { get; set; }

    /// <summary>The attributes of a file with an earlier ctime, in nanoseconds, have been compared with the manifest.</summary>
    internal long CheckedBefore { get; set; }

    /// <summary>Called between all steps that change the disk. Tests stop the received copy there.</summary>
    internal Action? Step { get; set; }

    private string ManifestsPath { get; } = Path.Combine(path, "manifests");

    private string RecordPath { get; } = Path.Combine(path, "record");

    internal string LogPath(int number) => Path.Combine(Update, $"{number}.log");

    /// <summary>Reads the record, and deletes all that it does not name: the rest of a finished update, or one without a commit.</summary>
    internal void Load()
    {
        if (!Directory.Exists(ManifestsPath))
        {
            DirectoryStack.CreatePrivate(path);
            DirectoryStack.CreatePrivate(ManifestsPath);
            FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
        }

        Record = CopyRecord.Read(RecordPath) ?? CopyRecord.Create();
        TakeCommitted();
        if (!Directory.Exists(Data))
            Record = CopyRecord.Create() with { PromotedTo = Record.PromotedTo };
        // A process may have ended between the rename of a record and its sync. Nothing may rely on a record that a power cut can undo.
        FileOps.SyncDirectory(path);
        if (Record.AppliedLogs == Record.Logs && Directory.Exists(Update))
            FileTree.Delete(Update);
        if (Record.Digest is null)
            Array.ForEach(Directory.GetFiles(ManifestsPath), File.Delete);
        Manifests.Retain(Record.Digest);
    }

    internal void Save(CopyRecord record)
    {
        Step?.Invoke();
        record.Write(RecordPath);
        Record = record;
        Step?.Invoke();
    }

    /// <summary>Applies the committed redo logs. Each is durable before the next begins, because only one pass can be repeated.</summary>
    internal void ApplyLogs()
    {
        TakeCommitted();
        while (Record.AppliedLogs < Record.Logs)
        {
            var log = LogPath(Record.AppliedLogs);
            try
            {
                using var file = File.Exists(log)
                    ? KernelFile.Open(log, KernelFile.ReadOnly)
                    : throw new InvalidDataException($"{log} is gone");
                Apply(Record.AppliedLogs, writer => ChangeCodec.Replay(ChunkReader.FromFile(file, log), writer));
            }
            catch (InvalidDataException)
            {
                // The disk has lost a part of the log or of the data, so neither instant can be had.
                Save(Record with { Mark = null, Digest = null, Logs = 0, AppliedLogs = 0 });
                throw;
            }

            Save(Record with { AppliedLogs = Record.AppliedLogs + 1 });
        }
    }

    /// <summary>Writes a pass into the data, durably.</summary>
    internal void Apply(int number, Action<IChangeSink> pass)
    {
        using var writer = new TreeWriter(Data, Path.Combine(Update, $"{number}.kept")) { Step = Step };
        try
        {
            pass(writer);
            writer.EndPass();
        }
        catch (LinuxException e)
        {
            throw new LinuxException($"at /{writer.Path}: {e.Operation}", e.Errno);
        }

        writer.Sync();
    }

    /// <summary>The record goes first, so that a part of the data never counts as a copy.</summary>
    internal void Delete()
    {
        Record = CopyRecord.Create();
        if (!Directory.Exists(path))
            return;
        File.Delete(RecordPath);
        FileOps.SyncDirectory(path);
        FileTree.Delete(path);
    }

    private void TakeCommitted()
    {
        Prepared = null;
        Commits?.Take(Record.Key, RecordPath, record => Record = record);
    }
}
