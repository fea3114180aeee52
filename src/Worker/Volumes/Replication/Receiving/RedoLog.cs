using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Writes a pass into a file, to be applied after the commit. A committed log that cannot be applied would leave neither instant, so the
/// things that only some file systems can store are tried out first.
/// </summary>
internal sealed class RedoLog : IChangeSink, IDisposable
{
    /// <summary>Every file system for a data root can hold a file of this size.</summary>
    private const long SafeFileBytes = 1L << 34;

    private const long WritebackBytes = 8 << 20;

    private readonly string path;
    private readonly SafeFileHandle file;
    private readonly ChunkWriter output;
    private readonly ChangeCodec codec;
    private SafeFileHandle? probe;

    internal RedoLog(string path)
    {
        this.path = path;
        file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
        output = new(Append);
        codec = new(output);
    }

    public void Keep(string path, long number) => codec.Keep(path, number);

    public void Remove(int depth, string name) => codec.Remove(depth, name);

    public void Begin(TreeChange change)
    {
        if (!change.Entry.Attributes.IsEmpty)
            change.Entry.Attributes.ApplyTo(probe ??= FileSystems.OpenDirectory(DirectoryStack.CreatePrivate(path + ".probe")));
        if (change.Entry.Size > SafeFileBytes)
        {
            using var large = UnnamedFile.Create(Path.GetDirectoryName(path)!);
            FileBlocks.SetLength(large, change.Entry.Size);
        }

        codec.Begin(change);
    }

    public void Write(long block, ReadOnlySpan<byte> data) => codec.Write(block, data);

    public void Punch(long block, long count) => codec.Punch(block, count);

    public void End() => codec.End();

    /// <summary>Makes the log durable, and returns its length.</summary>
    internal long Finish()
    {
        codec.EndPass();
        output.Flush();
        FileOps.Sync(file, path);
        return output.WrittenBytes;
    }

    public void Dispose()
    {
        file.Dispose();
        probe?.Dispose();
    }

    private void Append(ReadOnlyMemory<byte> chunk, long offset)
    {
        FileBlocks.Write(file, chunk.Span, offset);
        if ((offset % WritebackBytes) + chunk.Length >= WritebackBytes)
            FileBlocks.StartWriteback(file);
    }
}
