using System.Buffers;
using System.Globalization;
using System.Text;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>
/// Writes a request as a line of Apache's combined format, with the further fields that Traefik adds, and the reason of a failure. So the
/// filters of fail2ban and CrowdSec for either read it. A client's text can neither end a field nor begin a line.
/// </summary>
internal static class CombinedLogFormat
{
    private static readonly SearchValues<char> Word =
        SearchValues.Create([.. Enumerable.Range('!', 94).Select(c => (char)c).Except("\"\\")]);
    private static readonly SearchValues<char> Quoted =
        SearchValues.Create([.. Enumerable.Range(' ', 95).Select(c => (char)c).Except("\"\\")]);

    /// <summary>A user's name stands before the time, which fail2ban must not find in it.</summary>
    private static readonly SearchValues<char> User =
        SearchValues.Create("-.@_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    [ThreadStatic] private static long lastSecond;
    [ThreadStatic] private static string? lastTime;

    /// <param name="number">The count of the proxy's requests.</param>
    internal static void Write(IBufferWriter<byte> line, in AccessRecord record, long number)
    {
        if (record.Time.UtcTicks / TimeSpan.TicksPerSecond is var second && second != lastSecond)
            (lastSecond, lastTime) =
                (second, record.Time.UtcDateTime.ToString(" [dd/MMM/yyyy:HH:mm:ss +0000] \\\"", CultureInfo.InvariantCulture));
        Add(line, record.Client, Word, " - ");
        Add(line, record.User, User, lastTime!);
        Add(line, record.Method, Word, " ");
        Add(line, record.Path, Word, " ");
        Add(line, record.Protocol, Word, "\" ");
        Add(line, record.Status, " ");
        Add(line, record.Bytes, " \"");
        Add(line, record.Referer.AsSpan() is var referer && referer.IndexOf('?') is >= 0 and var query ? referer[..query] : referer, Word,
            "\" \"");
        Add(line, record.UserAgent, Quoted, "\" ");
        Add(line, number, " \"");
        Add(line, record.Host, Word, "\" \"");
        Add(line, record.Backend, Word, "\" ");
        Add(line, (long)record.Duration.TotalMilliseconds, "ms \"");
        Add(line, record.Error, Quoted, "\"\n");
    }

    private static void Add(IBufferWriter<byte> line, long number, string after)
    {
        number.TryFormat(line.GetSpan(20), out var digits, default, CultureInfo.InvariantCulture);
        line.Advance(digits);
        Encoding.ASCII.GetBytes(after, line);
    }

    /// <summary>Headers are Latin-1, so most other characters are one byte of the client's.</summary>
    private static void Add(IBufferWriter<byte> line, ReadOnlySpan<char> text, SearchValues<char> literal, string after)
    {
        text = text.IsEmpty ? "-" : text[..Math.Min(text.Length, AccessLog.MaxTextLength)];
        for (; text.IndexOfAnyExcept(literal) is >= 0 and var at; text = text[(at + 1)..])
        {
            Encoding.ASCII.GetBytes(text[..at], line);
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"%{(int)text[at]:X2}"), line);
        }

        Encoding.ASCII.GetBytes(text, line);
        Encoding.ASCII.GetBytes(after, line);
    }
}
