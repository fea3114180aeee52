using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Files.Archives;

/// <summary>The next <c>length</c> bytes of another stream. If it ends earlier, the archive is truncated, and reading fails.</summary>
public sealed class BoundedStream(Stream source, long length) : ForwardStream
{
    private long left = length;

    public override bool CanRead => true;
    public override long Length { get; } = length;

    public override long Position
    {
        get => Length - left;
        set => throw new NotSupportedException();
    }

    internal static ImageException CutOff() => ImageException.Bad("the archive is truncated: it ends in the middle of an entry");

    public override int Read(Span<byte> buffer)
    {
        if (left == 0 || buffer.Length == 0)
            return 0;
        var read = source.Read(buffer[..(int)Math.Min(buffer.Length, left)]);
        if (read == 0)
            throw CutOff();
        left -= read;
        return read;
    }

    /// <summary>Skips the remaining bytes.</summary>
    public void Drain()
    {
        if (left > 0 && source.CanSeek)
        {
            if (source.Length - source.Position < left)
                throw CutOff();
            source.Seek(left, SeekOrigin.Current);
            left = 0;
        }
        Span<byte> buffer = stackalloc byte[4096];
        while (left > 0)
            _ = Read(buffer);
    }
}
