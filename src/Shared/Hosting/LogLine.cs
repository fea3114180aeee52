using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Hosting;

/// <summary>Writes one event of the log as text, with its line's end.</summary>
/// <param name="category">The component that reports the event.</param>
public delegate string LogLineFormat(DateTimeOffset at, LogLevel level, string category, string message, Exception? failure);

/// <summary>The formats of the log. Messages hold users' text, so control characters are escaped.</summary>
public static class LogLine
{
    private const string TimeFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    // The log is no web page: quotes and letters of all languages stay readable.
    private static readonly JsonWriterOptions readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Time, level, component, message. The lines of an exception follow, indented.</summary>
    public static string Text(DateTimeOffset at, LogLevel level, string category, string message, Exception? failure)
    {
        var line = new StringBuilder(Time(at)).Append(' ').Append(Short(level)).Append(' ').Append(category).Append(": ")
            .Append(message.ReplaceLineEndings(" ")).Append('\n');
        if (failure is not null)
            line.Append("    ").Append(failure.ToString().ReplaceLineEndings("\n    ")).Append('\n');
        return ControlCharacters.EscapeKeepingLines(line.ToString());
    }

    /// <summary>One object a line. <c>time</c>, <c>level</c> and <c>msg</c> are as in dockerd's log.</summary>
    public static string Json(DateTimeOffset at, LogLevel level, string category, string message, Exception? failure)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, readable))
        {
            json.WriteStartObject();
            json.WriteString("time", Time(at));
            json.WriteString("level", Long(level));
            json.WriteString("component", category);
            json.WriteString("msg", message);
            if (failure is not null)
                json.WriteString("error", failure.ToString());
            json.WriteEndObject();
        }

        return ControlCharacters.Escape(Encoding.UTF8.GetString(buffer.WrittenSpan)) + "\n";
    }

    /// <summary>Begins each line with its priority, which journald reads and removes (sd-daemon(3)).</summary>
    public static LogLineFormat WithPriority(LogLineFormat format) => (at, level, category, message, failure) =>
    {
        var priority = level switch
        {
            LogLevel.Trace or LogLevel.Debug => "<7>",
            LogLevel.Information => "<6>",
            LogLevel.Warning => "<4>",
            LogLevel.Error => "<3>",
            _ => "<2>",
        };
        var lines = format(at, level, category, message, failure).TrimEnd('\n').Split('\n');
        return string.Concat(lines.Select(line => $"{priority}{line}\n"));
    };

    /// <summary>Whether a stream leads to journald. Children inherit the variable with other streams (systemd.exec(5)).</summary>
    /// <param name="variable">The value of <c>JOURNAL_STREAM</c>, which is DEVICE:INODE.</param>
    /// <param name="link">The stream's link in <c>/proc/self/fd</c>.</param>
    public static bool IsJournal(string? variable, string? link) => variable?.Split(':') is [_, var inode] && link == $"socket:[{inode}]";

    private static string Time(DateTimeOffset at) => at.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static string Short(LogLevel level) => level switch
    {
        LogLevel.Trace => "TRC",
        LogLevel.Debug => "DBG",
        LogLevel.Information => "INF",
        LogLevel.Warning => "WRN",
        LogLevel.Error => "ERR",
        _ => "CRT",
    };

    private static string Long(LogLevel level) => level switch
    {
        LogLevel.Trace => "trace",
        LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        LogLevel.Error => "error",
        _ => "fatal",
    };
}
