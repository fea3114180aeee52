using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>
/// Reads a layer's tar while it is unpacked, and writes its split: every byte of the tar, but the content of its files only by their
/// paths. <see cref="TarSplitStream"/> makes the same tar from the split and the unpacked files.
/// </summary>
/// <remarks>
/// A split is a sequence of frames, and a frame is a zlib stream of parts. Each frame and each part begins with a head: the number of
/// bytes that follow (32 bits), and a length in the tar (64 bits), little-endian. A part whose length is zero has bytes of the tar. Any
/// other has the path of the file with that length. Frames are compressed separately, so that a reader can begin anywhere.
/// </remarks>
/// <param name="path">The file of the split. It is created with the first frame.</param>
internal sealed class TarSplitWriter(Stream tar, string path, FreeSpaceGuard spaceGuard) : ForwardStream
{
    internal const int HeadBytes = 12;

    private const int FrameBytes = 64 << 10;

    private readonly ArrayBufferWriter<byte> parts = new();
    private FileStream? split;
    private long frameLength;

    /// <summary>The bytes of the present file that are still to be read.</summary>
    private long contentLeft;

    public override bool CanRead => true;

    /// <summary>Call it when the entry's header has been read, and none of its content.</summary>
    internal void Begin(TarEntry entry)
    {
        if (entry.Size == 0)
            return;
        var name = EntryPath.Clean(entry.Name);
        if (Whiteouts.Parse(EntryPath.Split(name).Leaf).Kind != WhiteoutKind.None)
            return; // a whiteout does not become a file, so its content stays in the split
        Add(FileNames.Bytes(name), entry.Size);
        contentLeft = entry.Size;
    }

    public override int Read(Span<byte> buffer)
    {
        var read = tar.Read(buffer);
        var content = (int)Math.Min(contentLeft, read);
        contentLeft -= content;
        if (read > content)
            Add(buffer[content..read], fileLength: 0);
        return read;
    }

    /// <summary>Writes the rest, after the whole tar has been read.</summary>
    internal void Finish()
    {
        if (parts.WrittenCount > 0)
            WriteFrame();
    }

    /// <summary>Leaves no split.</summary>
    internal void Discard() => File.Delete(path);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            split?.Dispose();
        base.Dispose(disposing);
    }

    private static void WriteHead(Span<byte> head, int count, long length)
    {
        BinaryPrimitives.WriteInt32LittleEndian(head, count);
        BinaryPrimitives.WriteInt64LittleEndian(head[sizeof(int)..], length);
    }

    private void Add(ReadOnlySpan<byte> bytes, long fileLength)
    {
        WriteHead(parts.GetSpan(HeadBytes), bytes.Length, fileLength);
        parts.Advance(HeadBytes);
        parts.Write(bytes);
        frameLength += fileLength > 0 ? fileLength : bytes.Length;
        if (parts.WrittenCount >= FrameBytes)
            WriteFrame();
    }

    private void WriteFrame()
    {
        using var frame = new MemoryStream();
        frame.Position = HeadBytes;
        using (var zlib = new ZLibStream(frame, CompressionLevel.Fastest, leaveOpen: true))
            zlib.Write(parts.WrittenSpan);
        WriteHead(frame.GetBuffer(), (int)frame.Length - HeadBytes, frameLength);
        spaceGuard.Demand(frame.Length);
        frame.WriteTo(split ??= new(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0));
        parts.ResetWrittenCount();
        frameLength = 0;
    }
}
