using System.IO.Compression;
using Orchestrator.Linux;
using Orchestrator.Runtime.Logs;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>One open file of a log, which may have been renamed since it was opened.</summary>
internal sealed class LogSegment : IAsyncDisposable
{
    private readonly FileStream file;
    private readonly ulong number;
    private readonly ulong? original; // the number of the file that this one was compressed from
    private FileStream? plain;

    private LogSegment(FileStream file, bool compressed)
    {
        this.file = file;
        IsCompressed = compressed;
        number = LogIdentity.FromFile(file);
        original = compressed ? LogIdentity.FromCompressed(file) : null;
    }

    internal bool IsCompressed { get; }

    /// <summary>Stays the same when the file is rotated, and when it is compressed.</summary>
    internal ulong Number => original ?? number;

    /// <summary>The file's lines, as a seekable stream. A compressed file is unpacked to a temporary file at the first use.</summary>
    internal Stream Lines => IsCompressed ? plain ??= Unpack() : file;

    /// <summary>The file with this name, plain or compressed; null when there is neither.</summary>
    internal static LogSegment? TryOpen(string path)
    {
        if (TryOpenFile(path) is { } found)
            return new LogSegment(found, compressed: false);
        return TryOpenFile(path + LogRotation.Compressed) is { } packed ? new LogSegment(packed, compressed: true) : null;
    }

    /// <summary>Whether both are one file, also when it was compressed after one of them was opened.</summary>
    internal bool IsSame(LogSegment other) => number == other.number || IsMadeOf(other) || other.IsMadeOf(this);

    public async ValueTask DisposeAsync()
    {
        await file.DisposeAsync();
        if (plain is not null)
            await plain.DisposeAsync();
    }

    /// <summary>
    /// Whether this compressed file was made from the other one, which has then been deleted. If the other file still has a name, it is a
    /// different file that has been given the same number by the file system.
    /// </summary>
    private bool IsMadeOf(LogSegment other) =>
        original == other.number && !other.IsCompressed && FileOps.Status(other.file.SafeFileHandle).Links == 0;

    private FileStream Unpack()
    {
        var unpacked = new FileStream(
            Path.Combine(Path.GetTempPath(), $"orch-log-{Guid.NewGuid():n}"), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Read,
            64 << 10, FileOptions.DeleteOnClose);
        try
        {
            file.Position = 0;
            using var gzip = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true);
            gzip.CopyTo(unpacked);
            unpacked.Position = 0;
            return unpacked;
        }
        catch
        {
            unpacked.Dispose();
            throw;
        }
    }

    private static FileStream? TryOpenFile(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
