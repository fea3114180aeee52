using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A node's latest samples of autoscaled services. Each report replaces the one before, and none is written to the log.</summary>
public sealed record LoadReport
{
    /// <summary>The time between two readings of a node's counters.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>CPU and requests are means over this time.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(2);

    public IReadOnlyList<TaskLoad> Tasks { get; init => field = value ?? []; } = [];

    /// <summary>The services that have had a request since the last report, or have one that is still open.</summary>
    public IReadOnlyList<RequestRate> Routes { get; init => field = value ?? []; } = [];

    /// <summary>The latest result of each <see cref="MetricOrder"/>; null instead of an empty list.</summary>
    public IReadOnlyList<MetricSample>? Metrics { get; init; }

    /// <summary>The node has read its proxy's counters, so a service that is not in <see cref="Routes"/> is idle there.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasAllRoutes { get; init; }

    /// <summary>
    /// The least time between two heartbeats that a node sends early because its load has changed. In a large cluster they are thereby at
    /// most twice as many as the regular ones.
    /// </summary>
    /// <param name="spread">See <see cref="HeartbeatReply.Spread"/>.</param>
    public static TimeSpan MinReportDelay(TimeSpan spread) => spread / 2;

    /// <summary>By more than a tenth, and by more than the noise of an idle service.</summary>
    internal static bool Differ(double a, double b, double noise) => Math.Abs(a - b) > Math.Max(noise, Math.Min(a, b) / 10);
}

/// <summary>The command of an autoscaled service's metric, which a node runs in one task again and again.</summary>
/// <param name="ServiceId">The autoscaled service. The task may belong to another one.</param>
/// <param name="Command">See <see cref="AutoscaleMetric.Command"/>.</param>
public sealed record MetricOrder([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, string Command);

/// <summary>The number that a metric's command printed in a task, or the command's error.</summary>
public sealed record MetricSample(
    [property: JsonPropertyName("ServiceID")] ServiceId ServiceId, [property: JsonPropertyName("TaskID")] TaskId TaskId, double? Value,
    string? Error);

/// <summary>The usage of one running task. Its memory is without the page cache.</summary>
public sealed record TaskLoad([property: JsonPropertyName("ID")] TaskId Id, int MilliCpus, long MemoryBytes)
{
    /// <summary>Whether the change is large enough to be judged at once.</summary>
    public bool DiffersFrom(TaskLoad? earlier) => earlier is null
        || LoadReport.Differ(MilliCpus, earlier.MilliCpus, 5) || LoadReport.Differ(MemoryBytes, earlier.MemoryBytes, 1 << 20);
}

/// <summary>The requests for one service that arrive at one proxy in a second.</summary>
public sealed record RequestRate([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, double Rate)
{
    /// <summary>The addresses of the tasks that had an open request at the last two readings; null instead of an empty list.</summary>
    public IReadOnlyList<string>? BusyBackends { get; init; }

    /// <inheritdoc cref="TaskLoad.DiffersFrom"/>
    public bool DiffersFrom(RequestRate? earlier) => earlier is null || LoadReport.Differ(Rate, earlier.Rate, 1);
}

/// <summary>The requests that have arrived for a service since the proxy was last asked. With 0, only earlier ones are open.</summary>
public sealed record RequestCount([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, long Requests)
{
    /// <summary>The addresses of the tasks that have an open request; null instead of an empty list.</summary>
    public IReadOnlyList<string>? BusyBackends { get; init; }
}
