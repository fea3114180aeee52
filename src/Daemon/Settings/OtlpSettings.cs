using System.Collections.Immutable;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings of the export of metrics to a collector by the OpenTelemetry protocol.</summary>
/// <param name="Address">It receives the requests themselves, so the path is part of it. Its query may contain a secret.</param>
internal sealed record OtlpSettings(Uri Address)
{
    /// <summary>Additional headers of every request, which may contain secrets.</summary>
    internal ImmutableArray<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>The time from one report to the next.</summary>
    internal TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The time that one report may take.</summary>
    internal TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    internal bool Gzip { get; init; }

    /// <summary>The operator's resource attributes for this daemon. They override the daemon's own.</summary>
    internal ImmutableArray<KeyValuePair<string, string>> Resource { get; init; } = [];

    /// <summary>For the log, without the query.</summary>
    public override string ToString() => Address.GetLeftPart(UriPartial.Path);
}
