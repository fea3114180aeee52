using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>
/// A text for each of any number of inodes, in bounded memory: a package store has millions of hard links. The first ones are in a
/// dictionary, and the others in a file, chained from a fixed number of buckets.
/// </summary>
internal sealed class InodeTable(string scratch, int maxMemoryBytes = 1 << 20) : IDisposable
{
    private const int Buckets = 1 << 18;

    private readonly Dictionary<UInt128, string> first = [];
    private long memoryBytes;
    private long[]? heads;
    private SafeFileHandle? file;
    private long length = 1; // offset 0 ends a chain

    internal void Add(UInt128 inode, string text)
    {
        memoryBytes += 64 + (2 * text.Length);
        if (memoryBytes <= maxMemoryBytes)
        {
            first[inode] = text;
            return;
        }

        file ??= UnnamedFile.Create(scratch);
        heads ??= new long[Buckets];
        var bytes = FileNames.Bytes(text);
        var row = new Row(inode, heads[Bucket(inode)], bytes.Length);
        byte[] record = [.. MemoryMarshal.AsBytes(new ReadOnlySpan<Row>(in row)), .. bytes];
        FileBlocks.Write(file, record, length);
        heads[Bucket(inode)] = length;
        length += record.Length;
    }

    internal string? Find(UInt128 inode)
    {
        if (first.TryGetValue(inode, out var text))
            return text;
        Row row = default;
        for (var offset = heads?[Bucket(inode)] ?? 0; offset != 0; offset = row.Next)
        {
            FileBlocks.Read(file!, MemoryMarshal.AsBytes(new Span<Row>(ref row)), offset);
            if (row.Inode != inode)
                continue;
            var bytes = new byte[row.Length];
            FileBlocks.Read(file!, bytes, offset + Unsafe.SizeOf<Row>());
            return FileNames.Read(bytes);
        }

        return null;
    }

    public void Dispose() => file?.Dispose();

    private static int Bucket(UInt128 inode) => inode.GetHashCode() & (Buckets - 1);

    private readonly record struct Row(UInt128 Inode, long Next, long Length);
}
