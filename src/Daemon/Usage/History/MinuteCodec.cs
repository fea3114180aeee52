using System.Buffers;
using System.Buffers.Binary;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>
/// The record of one minute: its rows one after the other. A row has the hash of its key in 8 bytes, the length of its values in one byte,
/// and the values in LEB128, without the zeros at their end.
/// </summary>
internal static class MinuteCodec
{
    private const int HeadBytes = sizeof(ulong) + 1;

    internal static byte[] Write(IEnumerable<KeyValuePair<SeriesKey, long[]>> rows)
    {
        var record = new ArrayBufferWriter<byte>();
        foreach (var (key, values) in rows)
        {
            var row = record.GetSpan(HeadBytes + byte.MaxValue);
            var length = HeadBytes;
            foreach (var value in values.AsSpan().TrimEnd(0L))
            {
                var rest = (ulong)Math.Max(0, value);
                for (; rest > 0x7f; rest >>= 7)
                    row[length++] = (byte)(rest | 0x80);
                row[length++] = (byte)rest;
            }

            BinaryPrimitives.WriteUInt64LittleEndian(row, key.Hash);
            row[sizeof(ulong)] = checked((byte)(length - HeadBytes));
            record.Advance(length);
        }

        return record.WrittenSpan.ToArray();
    }

    /// <summary>Adds the values of the rows with these hashes to the sums at the same index.</summary>
    internal static void Add(ReadOnlySpan<byte> record, ReadOnlySpan<ulong> hashes, ReadOnlySpan<long[]> sums)
    {
        while (record.Length >= HeadBytes)
        {
            var end = Math.Min(HeadBytes + record[sizeof(ulong)], record.Length);
            if (hashes.IndexOf(BinaryPrimitives.ReadUInt64LittleEndian(record)) is >= 0 and var index)
                AddValues(record[HeadBytes..end], sums[index]);
            record = record[end..];
        }
    }

    /// <summary>The columns of a later release are skipped.</summary>
    private static void AddValues(ReadOnlySpan<byte> values, long[] sums)
    {
        var (column, shift) = (0, 0);
        foreach (var part in values)
        {
            if (column == sums.Length)
                return;
            sums[column] += (long)(part & 0x7f) << shift;
            shift += 7;
            if (part > 0x7f)
                continue;
            column++;
            shift = 0;
        }
    }
}
