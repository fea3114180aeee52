using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>Encodes records of a container's log as messages that a log receiver understands.</summary>
internal abstract class LogEncoder
{
    /// <summary>The bytes to send for one record: a message, or its chunks as separate datagrams. Empty: nothing is sent.</summary>
    /// <exception cref="InvalidDataException">The record does not fit into a message of the protocol.</exception>
    internal abstract IReadOnlyList<ReadOnlyMemory<byte>> Encode(LogRecord record);

    /// <summary>The acknowledgement that the receiver sends for the message that was encoded last; empty: none.</summary>
    internal virtual ReadOnlyMemory<byte> ExpectedAck => default;

    /// <summary>The severities of syslog(3), which all receivers use.</summary>
    protected static int Severity(LogRecord record) => record.Stream == "stderr" ? 3 : 6;

    /// <summary>The line without its end.</summary>
    protected static ReadOnlySpan<byte> Text(LogRecord record) => record.Line.Span is [.. var text, (byte)'\n'] ? text : record.Line.Span;
}
