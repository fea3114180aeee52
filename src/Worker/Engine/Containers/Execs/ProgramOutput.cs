using System.Text;

namespace Orchestrator.Worker.Engine.Containers.Execs;

/// <summary>Keeps a part of a program's output. The rest is read and discarded, so that the program does not block.</summary>
internal abstract class ProgramOutput
{
    private const int ChunkSize = 4096;

    internal abstract void Add(ReadOnlySpan<byte> bytes);

    internal async Task ReadAsync(Stream? source, CancellationToken stop)
    {
        if (source is null)
            return;
        var buffer = new byte[ChunkSize];
        while (await source.ReadAsync(buffer, stop) is var read and > 0)
            Add(buffer.AsSpan(0, read));
    }
}

/// <summary>Keeps the end of the output, where a program that fails gives the reason.</summary>
internal sealed class OutputTail : ProgramOutput
{
    internal const int MaxBytes = 2048;

    private readonly byte[] kept = new byte[MaxBytes];
    private readonly Lock guard = new();
    private int length;

    internal override void Add(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes)
            bytes = bytes[^MaxBytes..];
        lock (guard)
        {
            var stays = Math.Min(length, MaxBytes - bytes.Length);
            kept.AsSpan(length - stays, stays).CopyTo(kept);
            bytes.CopyTo(kept.AsSpan(stays));
            length = stays + bytes.Length;
        }
    }

    public override string ToString()
    {
        lock (guard)
            return Encoding.UTF8.GetString(kept, 0, length);
    }
}
