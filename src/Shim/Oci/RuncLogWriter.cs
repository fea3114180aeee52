using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Orchestrator.Runtime;

namespace Orchestrator.Shim.Oci;

/// <summary>
/// Writes the messages of <c>orch runtime</c>, in the formats of runc's log. containerd and Podman read the last error from it, so that the
/// user sees the reason.
/// </summary>
internal sealed class RuncLogWriter(TimeProvider time, TextWriter stderr)
{
    private string? file;
    private bool json;
    private bool debug;
    private bool sharesStderr;

    /// <summary>Applies the flags. Before that, messages go to stderr.</summary>
    internal void Configure(RuntimeArguments call)
    {
        json = call.Get("log-format") switch
        {
            null or "" or "text" => false,
            "json" => true,
            var other => throw new RuntimeException($"--log-format {other}: expected text or json"),
        };
        debug = call.Has("debug");
        sharesStderr = call.Verb?.Name is "create" or "run" or "exec";
        if (call.Get("log") is not { Length: > 0 } path)
            return;
        File.AppendAllText(path, ""); // fails here, while messages still go to stderr
        file = path;
    }

    /// <summary>Also written to stderr if there is a log file.</summary>
    internal void Error(string message)
    {
        Write("error", message);
        if (file is not null)
            stderr.WriteLine(message);
    }

    /// <summary>Not written where a script would take it for the output of the container's program: that has the same stderr.</summary>
    internal void Warning(string message)
    {
        if (file is not null || debug || !sharesStderr)
            Write("warning", message);
    }

    internal void Debug(string message)
    {
        if (debug)
            Write("debug", message);
    }

    private void Write(string level, string message)
    {
        var line = Line(level, message, time.GetUtcNow(), json);
        if (file is null)
            stderr.Write(line);
        else
            File.AppendAllText(file, line);
    }

    /// <summary>One line as logrus writes it.</summary>
    internal static string Line(string level, string message, DateTimeOffset now, bool json)
    {
        var at = now.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var text = JsonEncodedText.Encode(message, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString();
        return json
            ? $"{{\"level\":\"{level}\",\"msg\":\"{text}\",\"time\":\"{at}\"}}\n"
            : $"time=\"{at}\" level={level} msg=\"{text}\"\n";
    }
}
