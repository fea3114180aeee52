using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Encodes entries in the native protocol of systemd's journal (systemd.io/JOURNAL_NATIVE_PROTOCOL), with the fields of Docker's driver.
/// </summary>
internal sealed class JournaldEncoder : LogEncoder
{
    private readonly LineFragments fragments = new();
    private long sent;

    /// <summary>Fields that are sent with each entry.</summary>
    public required IReadOnlyDictionary<string, string> Fields { get; init; }

    /// <summary>Distinguishes the numbers of these entries from those of another run of the driver.</summary>
    public required string Epoch { get; init; }

    /// <summary>
    /// Turns a name into one that the journal accepts: capital letters, digits and underscores, without an underscore at the beginning.
    /// Empty when no character is left.
    /// </summary>
    internal static string FieldName(string name) =>
        string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToUpperInvariant(c) : '_')).TrimStart('_');

    internal override IReadOnlyList<ReadOnlyMemory<byte>> Encode(LogRecord record)
    {
        var entry = new ArrayBufferWriter<byte>();
        Write(entry, "MESSAGE", Text(record));
        Write(entry, "PRIORITY", Severity(record).ToString(CultureInfo.InvariantCulture));
        Write(entry, "SYSLOG_TIMESTAMP", record.Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.FFFFFFFZ", CultureInfo.InvariantCulture));
        Write(entry, "CONTAINER_LOG_EPOCH", Epoch);
        Write(entry, "CONTAINER_LOG_ORDINAL", (++sent).ToString(CultureInfo.InvariantCulture));
        WriteFragmentFields(entry, record);
        foreach (var (name, value) in Fields)
            Write(entry, name, value);
        return [entry.WrittenMemory];
    }

    /// <summary>Marks the fragments of a long line with a common id and their numbers.</summary>
    private void WriteFragmentFields(ArrayBufferWriter<byte> entry, LogRecord record)
    {
        if (fragments.Next(record, () => $"{Epoch}-{sent}") is not { } fragment)
            return;
        Write(entry, "CONTAINER_PARTIAL_ID", fragment.Id);
        Write(entry, "CONTAINER_PARTIAL_ORDINAL", fragment.Ordinal.ToString(CultureInfo.InvariantCulture));
        Write(entry, "CONTAINER_PARTIAL_LAST", fragment.IsLast ? "true" : "false");
        if (!fragment.IsLast)
            Write(entry, "CONTAINER_PARTIAL_MESSAGE", "true");
    }

    private static void Write(ArrayBufferWriter<byte> entry, string name, string value) =>
        Write(entry, name, Encoding.UTF8.GetBytes(value));

    /// <summary><c>NAME=value\n</c>; a value with line ends has its length before it.</summary>
    private static void Write(ArrayBufferWriter<byte> entry, string name, ReadOnlySpan<byte> value)
    {
        entry.Write(Encoding.ASCII.GetBytes(name));
        if (value.Contains((byte)'\n'))
        {
            entry.Write("\n"u8);
            BinaryPrimitives.WriteUInt64LittleEndian(entry.GetSpan(sizeof(ulong)), (ulong)value.Length);
            entry.Advance(sizeof(ulong));
        }
        else
        {
            entry.Write("="u8);
        }

        entry.Write(value);
        entry.Write("\n"u8);
    }
}
