using System.Buffers.Binary;
using System.IO.Compression;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>A layer's tar, byte for byte, from its unpacked files and from the split that <see cref="TarSplitWriter"/> describes.</summary>
internal sealed class TarSplitStream : Stream
{
    private const int HeadBytes = TarSplitWriter.HeadBytes;

    private readonly string path;
    private readonly SafeFileHandle split;
    private readonly SafeFileHandle root;

    /// <summary>The position of each frame in the tar and in the split. Both lists end with the whole length.</summary>
    private readonly List<long> starts = [0], offsets = [0];

    /// <summary>The parts of one frame, from the present one on.</summary>
    private ReadOnlyMemory<byte> parts;
    private long partStart;
    private long frameEnd;

    /// <summary>The file of the present part, once it was read.</summary>
    private SafeFileHandle? file;

    /// <param name="folder">The unpacked files.</param>
    /// <exception cref="IOException">The split or the folder is missing, or the split is damaged.</exception>
    internal TarSplitStream(string path, string folder)
    {
        this.path = path;
        split = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
        try
        {
            ListFrames();
            root = FileOps.OpenDirectory(folder);
        }
        catch
        {
            split.Dispose();
            throw;
        }
    }

    public override bool CanRead => true;
    public override bool CanSeek => true;
    public override bool CanWrite => false;
    public override long Length => starts[^1];

    public override long Position
    {
        get;
        set => field = value >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    /// <exception cref="IOException">The layer has been removed, or is damaged.</exception>
    public override int Read(Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length && Position < Length)
        {
            var read = ReadPart(buffer[total..]);
            total += read;
            Position += read;
        }

        return total;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + origin switch { SeekOrigin.Current => Position, SeekOrigin.End => Length, _ => 0 };

    public override void Flush()
    {
        // nothing is written
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            file?.Dispose();
            root.Dispose();
            split.Dispose();
        }

        base.Dispose(disposing);
    }

    private static int CountOf(ReadOnlySpan<byte> head) => BinaryPrimitives.ReadInt32LittleEndian(head);

    private static long LengthOf(ReadOnlySpan<byte> head) => BinaryPrimitives.ReadInt64LittleEndian(head[sizeof(int)..]);

    private void ListFrames()
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        for (var end = RandomAccess.GetLength(split); offsets[^1] < end;)
        {
            var isValid = RandomAccess.Read(split, head, offsets[^1]) == HeadBytes && CountOf(head) <= end - offsets[^1] - HeadBytes;
            if (!isValid || CountOf(head) <= 0 || LengthOf(head) <= 0)
                throw Damaged("a frame is incomplete");
            offsets.Add(offsets[^1] + HeadBytes + CountOf(head));
            starts.Add(starts[^1] + LengthOf(head));
        }
    }

    private int ReadPart(Span<byte> buffer)
    {
        if (Position < partStart || Position >= frameEnd)
            LoadFrame();
        while (Position >= partStart + PartLength())
        {
            partStart += PartLength();
            SetParts(parts[(HeadBytes + CountOf(parts.Span))..]);
        }

        var (at, count) = (Position - partStart, (int)Math.Min(buffer.Length, partStart + PartLength() - Position));
        var bytes = parts.Span.Slice(HeadBytes, CountOf(parts.Span));
        if (LengthOf(parts.Span) == 0)
        {
            bytes.Slice((int)at, count).CopyTo(buffer);
            return count;
        }

        var read = RandomAccess.Read(file ??= OpenFile(FileNames.Read(bytes)), buffer[..count], at);
        return read > 0 ? read : throw Damaged($"its file {FileNames.Read(bytes)} has become shorter");
    }

    private long PartLength()
    {
        if (parts.Length < HeadBytes)
            throw Damaged("a frame is shorter than its head says");
        return LengthOf(parts.Span) is > 0 and var length ? length : CountOf(parts.Span);
    }

    private void LoadFrame()
    {
        var found = starts.BinarySearch(Position);
        var frame = found >= 0 ? found : ~found - 1;
        var packed = new byte[offsets[frame + 1] - offsets[frame] - HeadBytes];
        using var zlib = new ZLibStream(
            new MemoryStream(packed, 0, RandomAccess.Read(split, packed, offsets[frame] + HeadBytes)), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        try
        {
            zlib.CopyTo(plain);
        }
        catch (InvalidDataException e)
        {
            throw Damaged(e.Message);
        }

        SetParts(plain.GetBuffer().AsMemory(0, (int)plain.Length));
        partStart = starts[frame];
        frameEnd = starts[frame + 1];
    }

    private void SetParts(ReadOnlyMemory<byte> rest)
    {
        parts = rest;
        file?.Dispose();
        file = null;
    }

    /// <summary>Resolves the path as <see cref="LayerUnpacker"/> did, so no link leads out of the layer.</summary>
    private SafeFileHandle OpenFile(string name)
    {
        var (parent, leaf) = EntryPath.Split(name);
        using var folder = FileOps.FindDirectoryInRoot(root, parent) ?? throw Damaged($"its file {name} is missing");
        return FileOps.OpenForReading(folder, leaf);
    }

    private IOException Damaged(string reason) => new($"the layer in {Path.GetDirectoryName(path)} is damaged: {reason}");
}
