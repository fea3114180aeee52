using System.Buffers.Binary;
using Orchestrator.Linux;
using Orchestrator.Proxy.Control;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Storage;

/// <summary>
/// The table on disk: a snapshot and the changes since, as records with checksums. A crash can only tear the last record, which is then
/// left out. A new snapshot goes into the other one of two files, with a higher generation. Both are opened once, as root, because the
/// directory is closed to the proxy's user.
/// </summary>
internal sealed class TableFiles : IDisposable
{
    /// <summary>A record is its CRC-32C, the length of its JSON, its generation, and the JSON.</summary>
    private const int HeaderBytes = 16;

    /// <summary>The changes may grow to the snapshot's size plus this, so snapshots cost a constant factor of the changes.</summary>
    private const int SlackBytes = 256 << 10;

    private readonly FileStream[] files;
    private volatile int current;
    private volatile string? problem;
    private long generation;
    private long snapshotBytes;
    private long length;

    internal TableFiles(string directory)
    {
        files = [Open(Path.Combine(directory, "table.0")), Open(Path.Combine(directory, "table.1"))];
        FileOps.SyncDirectory(directory);
    }

    /// <summary>The reason why the files are behind the table in memory.</summary>
    internal string? Problem => problem;

    /// <summary>
    /// Finds the newer file, and returns its snapshot and the changes after it. They are parsed when they are enumerated. Call it before
    /// the first write, which is a snapshot, so that nothing is appended behind a torn record.
    /// </summary>
    internal IEnumerable<ProxyChanges> Load()
    {
        var records = new List<ReadOnlyMemory<byte>>();
        for (var index = 0; index < files.Length; index++)
        {
            var found = ReadRecords(files[index], out var itsGeneration);
            if (found.Count > 0 && itsGeneration > generation)
                (records, current, generation) = (found, index, itsGeneration);
        }

        return records.Select(json => ControlJson.Read<ProxyChanges>(json.Span));
    }

    /// <summary>
    /// Stores a change that <paramref name="state"/> has. A failure becomes <see cref="Problem"/>, and the proxy serves on.
    /// </summary>
    internal void Write(ProxyChanges change, TableState state) => Attempt(() =>
    {
        if (change.Complete || length == 0 || Problem is not null || length > (2 * snapshotBytes) + SlackBytes)
            WriteSnapshot(state);
        else
            length += WriteRecord(files[current], length, generation, change);
    });

    /// <summary>Writes the table again if the last write failed.</summary>
    internal void Repair(TableState state)
    {
        if (Problem is not null)
            Attempt(() => WriteSnapshot(state));
    }

    /// <summary>Makes the written changes survive a power cut. It alone may run during another call.</summary>
    internal void Sync()
    {
        try
        {
            var file = files[current];
            FileOps.Sync(file.SafeFileHandle, file.Name);
        }
        catch (IOException failure)
        {
            Report(failure);
        }
    }

    internal void Erase()
    {
        foreach (var file in files)
        {
            RandomAccess.SetLength(file.SafeFileHandle, 0);
            FileOps.Sync(file.SafeFileHandle, file.Name);
        }
    }

    public void Dispose()
    {
        foreach (var file in files)
            file.Dispose();
    }

    private static FileStream Open(string path) => new(path, new FileStreamOptions
    {
        Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.ReadWrite, BufferSize = 0,
        UnixCreateMode = AtomicFile.OwnerOnly,
    });

    private void Attempt(Action write)
    {
        try
        {
            // An append must not clear the problem of a sync that has just failed.
            var repaired = problem;
            write();
            if (repaired is not null)
                problem = null;
        }
        catch (IOException failure)
        {
            Report(failure);
        }
    }

    private void Report(IOException failure) =>
        problem = $"the proxy cannot store its table, and would start with an older one: {failure.Message}";

    /// <summary>The former file is emptied only when the new one is on disk.</summary>
    private void WriteSnapshot(TableState state)
    {
        var (former, next) = (files[current], files[1 - current]);
        RandomAccess.SetLength(next.SafeFileHandle, 0);
        var written = WriteRecord(next, 0, generation + 1, state.Snapshot());
        FileOps.Sync(next.SafeFileHandle, next.Name);
        (current, generation, snapshotBytes, length) = (1 - current, generation + 1, written, written);
        RandomAccess.SetLength(former.SafeFileHandle, 0);
    }

    private static int WriteRecord(FileStream file, long offset, long generation, ProxyChanges? change)
    {
        byte[] record = [.. new byte[HeaderBytes], .. ControlJson.Write(change)];
        BinaryPrimitives.WriteInt32LittleEndian(record.AsSpan(4), record.Length - HeaderBytes);
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(8), generation);
        BinaryPrimitives.WriteUInt32LittleEndian(record, Crc32C.Compute(record.AsSpan(4)));
        RandomAccess.Write(file.SafeFileHandle, record, offset);
        return record.Length;
    }

    /// <summary>The JSON of the records up to the first one that is torn or of another generation.</summary>
    private static List<ReadOnlyMemory<byte>> ReadRecords(FileStream file, out long generation)
    {
        var content = new byte[RandomAccess.GetLength(file.SafeFileHandle)];
        file.Position = 0;
        file.ReadExactly(content);
        generation = content.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadInt64LittleEndian(content.AsSpan(8));
        var records = new List<ReadOnlyMemory<byte>>();
        for (var rest = content.AsMemory(); rest.Length >= HeaderBytes;)
        {
            var size = BinaryPrimitives.ReadInt32LittleEndian(rest.Span[4..]);
            if (size <= 0 || size > rest.Length - HeaderBytes || BinaryPrimitives.ReadInt64LittleEndian(rest.Span[8..]) != generation
                || BinaryPrimitives.ReadUInt32LittleEndian(rest.Span) != Crc32C.Compute(rest.Span[4..(HeaderBytes + size)]))
                break;
            records.Add(rest.Slice(HeaderBytes, size));
            rest = rest[(HeaderBytes + size)..];
        }

        return records;
    }
}
