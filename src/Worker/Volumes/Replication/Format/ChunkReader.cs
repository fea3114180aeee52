using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>
/// Reads the values of a <see cref="ChunkWriter"/>. It returns no byte of a chunk before it has checked the chunk, and throws
/// <see cref="InvalidDataException"/> for damage and for a value out of range.
/// </summary>
/// <param name="read">Fills a buffer from an offset, and returns a smaller count only at the end.</param>
/// <param name="subject">Names the source in errors.</param>
internal sealed class ChunkReader(Func<Memory<byte>, long, int> read, string subject)
{
    /// <summary>Limits the path of a hard link's target, and all extended attributes of one file.</summary>
    internal const int MaxValueBytes = 16 << 20;

    private readonly byte[] header = new byte[ChunkWriter.HeaderBytes];
    private byte[] chunk = [];
    private int next, end;
    private long offset, chunkPosition;

    internal long Position => chunkPosition + next;

    internal static ChunkReader FromFile(SafeFileHandle file, string subject) =>
        new((into, at) => FileBlocks.Read(file, into.Span, at), subject);

    /// <summary>Goes to a value's position in a file that was flushed only at its end, so that all other chunks are full.</summary>
    internal ChunkReader Seek(long position)
    {
        var (index, within) = Math.DivRem(position, ChunkWriter.FileChunkBytes);
        (offset, chunkPosition) = (index * (ChunkWriter.FileChunkBytes + ChunkWriter.HeaderBytes), position - within);
        (next, end) = (0, 0);
        Skip(within);
        return this;
    }

    internal InvalidDataException Invalid(string reason) => new($"{subject} is damaged: {reason}");

    internal byte PeekByte()
    {
        Fill();
        return chunk[next];
    }

    internal long ReadNumber()
    {
        var value = 0L;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var part = PeekByte();
            next++;
            value |= (long)(part & 0x7f) << shift;
            if (part < 0x80)
                return value;
        }

        throw Invalid("a number is too long");
    }

    /// <summary>A number from 0 to <paramref name="max"/>.</summary>
    internal long ReadNumber(long max) =>
        ReadNumber() is var value && value >= 0 && value <= max ? value : throw Invalid("a number is out of range");

    internal bool ReadFlag() => ReadNumber(1) == 1;

    internal UInt128 ReadHash()
    {
        Span<byte> bytes = stackalloc byte[16];
        Read(bytes);
        return BinaryPrimitives.ReadUInt128LittleEndian(bytes);
    }

    internal DateTimeOffset ReadTime() => new(ReadNumber(DateTimeOffset.MaxValue.UtcTicks), TimeSpan.Zero);

    internal Timespec ReadTimespec() => new(ReadNumber(), ReadNumber(999_999_999));

    internal string ReadText()
    {
        var length = (int)ReadNumber(MaxValueBytes);
        if (length == 0)
            return "";
        var bytes = length <= 256 ? stackalloc byte[length] : new byte[length];
        Read(bytes);
        return bytes.Contains((byte)0) ? throw Invalid("a text has a zero byte") : FileNames.Read(bytes);
    }

    internal byte[] ReadBytes()
    {
        var length = ReadNumber(MaxValueBytes);
        byte[] bytes = length == 0 ? [] : new byte[length];
        Read(bytes);
        return bytes;
    }

    internal void Read(Span<byte> into)
    {
        while (!into.IsEmpty)
        {
            var part = Take(into.Length);
            part.CopyTo(into);
            into = into[part.Length..];
        }
    }

    internal void Skip(long count)
    {
        while (count > 0)
            count -= Take(count).Length;
    }

    /// <summary>At least one and at most <paramref name="max"/> bytes, which are valid until the next call.</summary>
    internal ReadOnlySpan<byte> Take(long max)
    {
        Fill();
        var part = chunk.AsSpan(next, (int)Math.Min(max, end - next));
        next += part.Length;
        return part;
    }

    private void Fill()
    {
        while (next == end)
            ReadChunk();
    }

    private void ReadChunk()
    {
        if (read(header, offset) < header.Length)
            throw Invalid("it ends too early");
        var word = BinaryPrimitives.ReadInt32LittleEndian(header);
        var length = word & ~ChunkWriter.FailureFlag;
        if (word != ~BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(4)) || length is < 0 or > ChunkWriter.MaxChunkBytes)
            throw Invalid($"the length at byte {offset} is wrong");
        if (chunk.Length < length)
            chunk = GC.AllocateUninitializedArray<byte>(length);
        if (read(chunk.AsMemory(0, length), offset + header.Length) < length)
            throw Invalid("it ends too early");
        if (XxHash3.HashToUInt64(chunk.AsSpan(0, length), offset) != BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(8)))
            throw Invalid($"the checksum at byte {offset} is wrong");
        if (word != length)
            throw new ReplicationException(FileNames.Read(chunk.AsSpan(0, length)));
        (offset, chunkPosition) = (offset + header.Length + length, chunkPosition + end);
        (next, end) = (0, length);
    }
}
