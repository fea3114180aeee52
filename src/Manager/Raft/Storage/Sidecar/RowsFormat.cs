using System.Text;

namespace Orchestrator.Manager.Raft.Storage.Sidecar;

/// <summary>
/// The binary form of rows: little-endian numbers, byte strings and texts after their length (-1 for null), lists after their count.
/// </summary>
internal static class RowsFormat
{
    private const byte Version = 1;

    internal static byte[] Write(JournalRows rows)
    {
        using var writer = Begin(rows.Entries.Sum(e => e.Payload.Length + 64) + rows.Chunks.Sum(p => p.Payload.Length + 32) + 1024);
        Put(writer, rows.Head);
        writer.Write(rows.CutFrom is not null);
        writer.Write(rows.CutFrom ?? 0);
        writer.Write(rows.ForgetBelow);
        Put(writer, rows.Dropped);
        Put(writer, rows.Entries);
        writer.Write(rows.Chunks.Count);
        foreach (var chunk in rows.Chunks)
        {
            writer.Write(chunk.Series);
            writer.Write(chunk.Number);
            Put(writer, chunk.Payload);
        }

        Put(writer, rows.Snapshot);
        return End(writer);
    }

    /// <exception cref="FormatException">The bytes are not rows, or of a version that this one does not know.</exception>
    internal static JournalRows Read(ReadOnlyMemory<byte> bytes) => Read(bytes, reader =>
    {
        var head = Head(reader) ?? throw new FormatException("a transaction has no head");
        var (cuts, cut) = (reader.ReadBoolean(), reader.ReadUInt64());
        return new JournalRows
        {
            Head = head,
            CutFrom = cuts ? cut : null,
            ForgetBelow = reader.ReadUInt64(),
            Dropped = Ranges(reader),
            Entries = Entries(reader),
            Chunks = Many(reader, 16, r => new ChunkRow(r.ReadInt64(), r.ReadInt32(), Bytes(r) ?? [])),
            Snapshot = Snapshot(reader),
        };
    });

    internal static byte[] Write(StoredRows rows)
    {
        using var writer = Begin(rows.Entries.Sum(e => e.Payload.Length + 64) + 1024);
        writer.Write(rows.Head is not null);
        if (rows.Head is { } head)
            Put(writer, head);
        Put(writer, rows.Snapshot);
        Put(writer, rows.Entries);
        Put(writer, rows.Series);
        Put(writer, rows.TornTail is { } torn ? Encoding.UTF8.GetBytes(torn) : null);
        return End(writer);
    }

    /// <exception cref="FormatException">The bytes are not rows, or of a version that this one does not know.</exception>
    internal static StoredRows ReadStored(ReadOnlyMemory<byte> bytes) => Read(bytes, reader => new StoredRows(
        reader.ReadBoolean() ? Head(reader) : null, Snapshot(reader), Entries(reader), Ranges(reader),
        Bytes(reader) is { } torn ? Encoding.UTF8.GetString(torn) : null));

    private static BinaryWriter Begin(int capacity)
    {
        var writer = new BinaryWriter(new MemoryStream(capacity));
        writer.Write(Version);
        return writer;
    }

    private static byte[] End(BinaryWriter writer)
    {
        writer.Flush();
        return ((MemoryStream)writer.BaseStream).ToArray();
    }

    private static T Read<T>(ReadOnlyMemory<byte> bytes, Func<BinaryReader, T> read)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
        try
        {
            if (reader.ReadByte() is not Version and var version)
                throw new FormatException($"the rows have format {version}, but this version of orch reads {Version}");
            var rows = read(reader);
            return reader.BaseStream.Position == bytes.Length ? rows : throw new FormatException("there are more bytes after the rows");
        }
        catch (Exception e) when (e is EndOfStreamException or ArgumentException)
        {
            throw new FormatException("the rows are cut off", e);
        }
    }

    private static void Put(BinaryWriter writer, HeadRow row)
    {
        Span<byte> head = stackalloc byte[JournalHead.Bytes];
        row.Head.Encode(head);
        writer.Write(head);
        Put(writer, row.Payload);
    }

    private static HeadRow? Head(BinaryReader reader)
    {
        Span<byte> head = stackalloc byte[JournalHead.Bytes];
        reader.ReadExactly(head);
        return new(JournalHead.Decode(head), Bytes(reader));
    }

    private static void Put(BinaryWriter writer, IReadOnlyList<EntryRow> entries)
    {
        writer.Write(entries.Count);
        foreach (var entry in entries)
        {
            writer.Write(entry.Index);
            writer.Write(entry.Term);
            writer.Write(entry.Manifest);
            Put(writer, entry.Payload);
        }
    }

    private static EntryRow[] Entries(BinaryReader reader) =>
        Many(reader, 21, r => new EntryRow(r.ReadUInt64(), r.ReadUInt64(), r.ReadString(), Bytes(r) ?? []));

    private static void Put(BinaryWriter writer, IReadOnlyList<ChunkRange> ranges)
    {
        writer.Write(ranges.Count);
        foreach (var (series, from, to) in ranges)
        {
            writer.Write(series);
            writer.Write(from);
            writer.Write(to);
        }
    }

    private static ChunkRange[] Ranges(BinaryReader reader) =>
        Many(reader, 16, r => new ChunkRange(r.ReadInt64(), r.ReadInt32(), r.ReadInt32()));

    private static void Put(BinaryWriter writer, SnapshotRow? snapshot)
    {
        writer.Write(snapshot is not null);
        if (snapshot is null)
            return;
        writer.Write(snapshot.Index);
        writer.Write(snapshot.Term);
        writer.Write(snapshot.Voters);
        writer.Write(snapshot.Manifest);
        Put(writer, snapshot.Payload);
    }

    private static SnapshotRow? Snapshot(BinaryReader reader) =>
        reader.ReadBoolean()
            ? new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadString(), reader.ReadString(), Bytes(reader) ?? [])
            : null;

    private static void Put(BinaryWriter writer, byte[]? bytes)
    {
        writer.Write(bytes?.Length ?? -1);
        if (bytes is not null)
            writer.Write(bytes);
    }

    private static byte[]? Bytes(BinaryReader reader)
    {
        var length = reader.ReadInt32();
        if (length > Left(reader))
            throw new EndOfStreamException();
        return length < 0 ? null : reader.ReadBytes(length);
    }

    /// <param name="minItemBytes">The size of the smallest item in bytes, so that a damaged count does not reserve memory.</param>
    private static T[] Many<T>(BinaryReader reader, int minItemBytes, Func<BinaryReader, T> read)
    {
        var count = reader.ReadInt32();
        if (count < 0 || count > Left(reader) / minItemBytes)
            throw new EndOfStreamException();
        var many = new T[count];
        for (var i = 0; i < count; i++)
            many[i] = read(reader);
        return many;
    }

    private static long Left(BinaryReader reader) => reader.BaseStream.Length - reader.BaseStream.Position;
}
