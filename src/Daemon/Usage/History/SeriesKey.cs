using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;
using static Orchestrator.Shared.Model.HistorySeries;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>Names one row of a minute's record. The order of its columns is a stored format: new ones are added at the end.</summary>
internal readonly record struct SeriesKey(string Text)
{
    private const string UsagePrefix = "usage ";

    /// <summary>The columns of the buckets of <see cref="RouteTraffic.Latency"/>.</summary>
    internal static ImmutableArray<string> Buckets { get; } =
        [.. Enumerable.Range(0, RouteTraffic.LatencyLimits.Count + 1).Select(bucket => FormattableString.Invariant($"Latency{bucket}"))];

    internal static SeriesKey Host { get; } = new("host");

    private static ImmutableArray<string> HostColumns { get; } =
        [MilliCpus, MemoryBytes, DiskBytes, MilliCpusLimit, MemoryLimitBytes, DiskLimitBytes];

    private static ImmutableArray<string> UsageColumns { get; } =
        [MilliCpus, MemoryBytes, MemoryLimitBytes, MilliCpusLimit, Restarts, OomKills];

    private static ImmutableArray<string> RequestColumns { get; } = [Requests, Errors, .. Buckets];

    internal ImmutableArray<string> Columns => this switch
    {
        _ when this == Host => HostColumns,
        _ when Text.StartsWith(UsagePrefix, StringComparison.Ordinal) => UsageColumns,
        _ => RequestColumns,
    };

    /// <summary>Stands for the text in the files.</summary>
    internal ulong Hash => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(Text)));

    internal static SeriesKey ForUsage(ServiceId service) => new(UsagePrefix + service.Value);

    internal static SeriesKey ForRequests(ServiceId service) => new($"requests {service.Value}");

    internal static SeriesKey ForRoute(ServiceId service, string host, string? path) => new($"requests {service.Value} {host}{path}");

    /// <summary>Whether a step has the mean of the column's minutes, and not their sum.</summary>
    internal static bool IsMean(string column) => HostColumns.Contains(column);

    /// <summary>Sizes are stored in kibibytes.</summary>
    internal static int UnitOf(string column) => column.EndsWith("Bytes", StringComparison.Ordinal) ? 1024 : 1;
}
