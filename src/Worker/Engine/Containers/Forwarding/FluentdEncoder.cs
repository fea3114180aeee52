using System.Buffers;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Encodes events of Fluentd's Forward protocol (github.com/fluent/fluentd/wiki/Forward-Protocol-Specification-v1), one in each message,
/// with the fields of Docker's driver.
/// </summary>
internal sealed class FluentdEncoder : LogEncoder
{
    private readonly LineFragments fragments = new();
    private ReadOnlyMemory<byte> expectedAck;

    public required string Tag { get; init; }

    /// <summary>Fields that are sent with each event.</summary>
    public required IReadOnlyDictionary<string, string> Fields { get; init; }

    /// <summary>Whether times have nanoseconds. Receivers before Fluentd 0.14 know only whole seconds.</summary>
    public bool HasNanoseconds { get; init; }

    /// <summary>Whether the receiver is asked to acknowledge each message.</summary>
    public bool RequestsAck { get; init; }

    /// <summary>Returns a new id of at most 31 ASCII characters, for a message or a long line.</summary>
    public required Func<string> NewId { get; init; }

    internal override ReadOnlyMemory<byte> ExpectedAck => expectedAck;

    internal override IReadOnlyList<ReadOnlyMemory<byte>> Encode(LogRecord record)
    {
        var message = new ArrayBufferWriter<byte>(record.Line.Length + 512);
        message.WriteArray(RequestsAck ? 4 : 3);
        message.WriteText(Tag);
        if (HasNanoseconds)
            message.WriteEventTime(record.Time);
        else
            message.WriteNumber(record.Time.ToUnixTimeSeconds());
        WriteFields(message, record);
        if (RequestsAck)
        {
            var id = NewId();
            Write(message, "chunk", id);
            var expected = new ArrayBufferWriter<byte>();
            Write(expected, "ack", id);
            expectedAck = expected.WrittenMemory;
        }

        return [message.WrittenMemory];
    }

    private void WriteFields(ArrayBufferWriter<byte> message, LogRecord record)
    {
        var fields = new Dictionary<string, string>(Fields, StringComparer.Ordinal) { ["source"] = record.Stream };
        fields.Remove("log");
        if (fragments.Next(record, NewId) is { } fragment)
        {
            fields["partial_message"] = "true";
            fields["partial_id"] = fragment.Id;
            fields["partial_ordinal"] = fragment.Ordinal.ToString(CultureInfo.InvariantCulture);
            fields["partial_last"] = fragment.IsLast ? "true" : "false";
        }

        message.WriteMap(fields.Count + 1);
        foreach (var (name, value) in fields)
        {
            message.WriteText(name);
            message.WriteText(value);
        }

        message.WriteText("log");
        message.WriteText(Text(record));
    }

    /// <summary>A map with one entry: the form of a message's options, and of their acknowledgement.</summary>
    private static void Write(ArrayBufferWriter<byte> into, string name, string value)
    {
        into.WriteMap(1);
        into.WriteText(name);
        into.WriteText(value);
    }
}
