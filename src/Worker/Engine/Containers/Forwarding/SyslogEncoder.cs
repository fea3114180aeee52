using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Encodes messages of RFC 3164 and RFC 5424, as Docker's driver writes them: each ends in a newline, which separates them on a stream.
/// </summary>
internal sealed class SyslogEncoder : LogEncoder
{
    /// <summary>The facility of syslog(3), from 0 to 23.</summary>
    public required int Facility { get; init; }

    /// <summary>
    /// <c>rfc3164</c>, <c>rfc5424</c> or <c>rfc5424micro</c>; empty: as RFC 3164 without the host's name, which is the form of local
    /// sockets.
    /// </summary>
    public required string Format { get; init; }

    public required string Hostname { get; init; }
    public required string Tag { get; init; }

    /// <summary>The id of the process that sends the messages.</summary>
    public required int ProcessId { get; init; }

    public required TimeZoneInfo Zone { get; init; }

    internal override IReadOnlyList<ReadOnlyMemory<byte>> Encode(LogRecord record) =>
        [(byte[])[.. Encoding.UTF8.GetBytes(Head(record)), .. Text(record), (byte)'\n']];

    private string Head(LogRecord record)
    {
        var priority = (Facility << 3) | Severity(record);
        var time = TimeZoneInfo.ConvertTime(record.Time, Zone);
        return Format switch
        {
            "rfc5424" => Structured(priority, time, "yyyy-MM-ddTHH:mm:ss"),
            "rfc5424micro" => Structured(priority, time, "yyyy-MM-ddTHH:mm:ss.ffffff"),
            "rfc3164" => string.Create(
                CultureInfo.InvariantCulture, $"<{priority}>{time:MMM} {time.Day,2} {time:HH:mm:ss} {Hostname} {Tag}[{ProcessId}]: "),
            _ => string.Create(CultureInfo.InvariantCulture, $"<{priority}>{time:MMM} {time.Day,2} {time:HH:mm:ss} {Tag}[{ProcessId}]: "),
        };
    }

    /// <summary>The tag is also sent as the application's name, because rsyslog reads it from there.</summary>
    private string Structured(int priority, DateTimeOffset time, string form)
    {
        var stamp = time.ToString(form, CultureInfo.InvariantCulture)
            + (time.Offset == TimeSpan.Zero ? "Z" : time.ToString("zzz", CultureInfo.InvariantCulture));
        var tag = HeaderField(Tag);
        return string.Create(CultureInfo.InvariantCulture, $"<{priority}>1 {stamp} {HeaderField(Hostname)} {tag} {ProcessId} {tag} - ");
    }

    /// <summary>A header's field: printable ASCII without spaces; <c>-</c> for nothing.</summary>
    private static string HeaderField(string text) => text.Length == 0 ? "-" : string.Create(text.Length, text, static (into, from) =>
    {
        for (var i = 0; i < into.Length; i++)
            into[i] = from[i] is > ' ' and < '\x7f' ? from[i] : '_';
    });
}
