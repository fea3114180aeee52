using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>The latest requests, in a ring in memory. Adding one allocates nothing; texts are escaped when they are read.</summary>
internal sealed class AccessLog
{
    internal const int MaxEntries = 4_096;
    internal const int MaxTextLength = 512;

    private readonly Lock guard = new();
    private AccessRecord[]? ring;
    private long count;

    /// <summary>Also gets each new entry; null while the cluster's setting is off.</summary>
    internal AccessLogFile? File { get; set; }

    internal void Add(in AccessRecord record)
    {
        var number = AddToRing(record with { User = null, Referer = null, UserAgent = null });
        File?.Add(record, number);
    }

    /// <summary>Adds the entries of a predecessor.</summary>
    internal void Import(IEnumerable<AccessLogEntry> entries)
    {
        foreach (var e in entries)
        {
            AddToRing(
                new(e.Time, e.Duration, e.Status, e.Client, e.Method, e.Scheme, e.Host, e.Path, e.Protocol, e.Service, e.Backend, e.Error));
        }
    }

    /// <summary>A client's text, cut to the length that the log keeps.</summary>
    internal static string Shorten(string text) =>
        text.Length <= MaxTextLength ? text : string.Concat(text.AsSpan(0, MaxTextLength), "...");

    /// <summary>The entries from a position on. A reader that is more than the ring behind misses the oldest.</summary>
    /// <param name="position">Zero at first. It is moved to the end of the log.</param>
    internal List<AccessLogEntry> Read(AccessLogQuery query, ref long position)
    {
        var records = new List<AccessRecord>();
        lock (guard)
        {
            for (position = Math.Max(position, count - MaxEntries); position < count; position++)
                records.Add(ring![position % MaxEntries]);
        }

        var entries = new List<AccessLogEntry>();
        for (var at = records.Count - 1; at >= 0 && entries.Count < (query.Tail ?? MaxEntries); at--)
        {
            if (IsSelected(records[at], query))
                entries.Add(ToEntry(records[at]));
        }

        entries.Reverse();
        return entries;
    }

    private long AddToRing(in AccessRecord record)
    {
        lock (guard)
        {
            (ring ??= new AccessRecord[MaxEntries])[count % MaxEntries] = record;
            return ++count;
        }
    }

    private static bool IsSelected(AccessRecord record, AccessLogQuery query) =>
        (query.Since is null || record.Time > query.Since)
        && (query.Names.Count == 0 || query.Names.Any(
            name => name == record.Service || name == record.Host || name == HostNames.WildcardFor(record.Host)));

    private static AccessLogEntry ToEntry(AccessRecord record) => new()
    {
        Time = record.Time, Duration = record.Duration, Status = record.Status, Client = record.Client, Method = Escape(record.Method),
        Scheme = record.Scheme, Host = Escape(record.Host), Path = Escape(record.Path), Protocol = record.Protocol,
        Service = record.Service, Backend = record.Backend, Error = record.Error,
    };

    /// <summary>One word of printable ASCII, which can neither command a terminal nor pass for further fields of its line.</summary>
    private static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('!', '~'))
            return text;
        var escaped = new StringBuilder();
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            if (value is >= (byte)'!' and <= (byte)'~')
                escaped.Append((char)value);
            else
                escaped.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
        }

        return escaped.ToString();
    }
}

/// <summary>An <see cref="AccessLogEntry"/> as the ring holds it.</summary>
internal readonly record struct AccessRecord(
    DateTimeOffset Time, TimeSpan Duration, int Status, string Client, string Method, string Scheme, string Host, string Path,
    string Protocol, string? Service, string? Backend, string? Error)
{
    // Only the file has these.
    internal long Bytes { get; init; }

    internal string? User { get; init; }

    internal string? Referer { get; init; }

    internal string? UserAgent { get; init; }

    /// <summary>The entry of a client that was refused before the proxy had its request.</summary>
    internal static AccessRecord Refusal(DateTimeOffset time, string client, string scheme, string host, string reason) =>
        new(time, TimeSpan.Zero, 400, client, "-", scheme, host, "", "-", null, null, reason);
}
