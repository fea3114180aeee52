using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>
/// Writes values into chunks with checksums: the encoding of the stream and of every file of replication. A chunk's header has its
/// length, the length's complement, so that a damaged length never makes a reader wait, and an XXH3 that is seeded with the chunk's offset.
/// </summary>
/// <param name="write">Takes a chunk and its offset.</param>
internal sealed class ChunkWriter(Action<ReadOnlyMemory<byte>, long> write, int chunkBytes = ChunkWriter.FileChunkBytes)
{
    internal const int HeaderBytes = 16, FileChunkBytes = 64 << 10, MaxChunkBytes = 256 << 10;

    /// <summary>In a header's length: the chunk is the reason for which its writer gave up.</summary>
    internal const int FailureFlag = 1 << 30;

    private readonly byte[] chunk = GC.AllocateUninitializedArray<byte>(HeaderBytes + chunkBytes);
    private int end = HeaderBytes;
    private long flushed;

    /// <summary>The bytes of all finished chunks, with their headers.</summary>
    internal long WrittenBytes { get; private set; }

    /// <summary>The bytes of all values so far; an argument for <see cref="ChunkReader.Seek"/>.</summary>
    internal long Position => flushed + end - HeaderBytes;

    internal static ChunkWriter ToFile(SafeFileHandle file) => new((bytes, offset) => FileBlocks.Write(file, bytes.Span, offset));

    /// <summary>LEB128; a negative number takes ten bytes.</summary>
    internal void WriteNumber(long value)
    {
        var rest = (ulong)value;
        for (; rest >= 0x80; rest >>= 7)
            WriteByte((byte)(rest | 0x80));
        WriteByte((byte)rest);
    }

    internal void WriteFlag(bool value) => WriteByte(value ? (byte)1 : (byte)0);

    internal void WriteHash(UInt128 value)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, value);
        Write(bytes);
    }

    internal void WriteTime(DateTimeOffset value) => WriteNumber(value.UtcTicks);

    internal void WriteTimespec(Timespec value)
    {
        WriteNumber(value.Seconds);
        WriteNumber(value.Nanoseconds);
    }

    /// <summary>A text in the encoding of <see cref="FileNames"/>.</summary>
    internal void WriteText(string value)
    {
        Span<byte> ascii = stackalloc byte[64];
        WriteBytes(Ascii.FromUtf16(value, ascii, out var length) == OperationStatus.Done ? ascii[..length] : FileNames.Bytes(value));
    }

    internal void WriteBytes(ReadOnlySpan<byte> value)
    {
        WriteNumber(value.Length);
        Write(value);
    }

    internal void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (end == chunk.Length)
                Flush();
            var count = Math.Min(bytes.Length, chunk.Length - end);
            bytes[..count].CopyTo(chunk.AsSpan(end));
            end += count;
            bytes = bytes[count..];
        }
    }

    internal void Flush()
    {
        if (end > HeaderBytes)
            Emit(0);
    }

    /// <summary>Drops the values that have not been flushed. The reader throws the reason in their place.</summary>
    internal void Fail(string reason)
    {
        end = HeaderBytes;
        Write(FileNames.Bytes(reason[..Math.Min(reason.Length, 2000)]));
        Emit(FailureFlag);
    }

    private void WriteByte(byte value)
    {
        if (end == chunk.Length)
            Flush();
        chunk[end++] = value;
    }

    private void Emit(int flags)
    {
        var length = end - HeaderBytes;
        BinaryPrimitives.WriteInt32LittleEndian(chunk, length | flags);
        BinaryPrimitives.WriteInt32LittleEndian(chunk.AsSpan(4), ~(length | flags));
        BinaryPrimitives.WriteUInt64LittleEndian(chunk.AsSpan(8), XxHash3.HashToUInt64(chunk.AsSpan(HeaderBytes, length), WrittenBytes));
        write(chunk.AsMemory(0, end), WrittenBytes);
        WrittenBytes += end;
        flushed += length;
        end = HeaderBytes;
    }
}
