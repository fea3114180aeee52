using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The range of an autoscaled service's replicas, and the load that each replica should have. The highest count wins.</summary>
public sealed record AutoscaleConfig
{
    public static readonly TimeSpan DefaultCooldown = TimeSpan.FromMinutes(2);
    public static readonly TimeSpan DefaultWarmup = TimeSpan.FromSeconds(15);

    /// <summary>Absent means 1. With 0 the service has no task while no request, metric or window needs one.</summary>
    public ulong? Min { get; init; }

    public ulong Max { get; init; }

    /// <summary>In percent of a task's reservation, else of its limit, else of one CPU.</summary>
    public int? Cpu { get; init; }

    /// <summary>In percent of a task's reservation, else of its limit.</summary>
    public int? Memory { get; init; }

    /// <summary>The alternative to <see cref="Memory"/>.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>Requests a second through the service's routes.</summary>
    public int? Requests { get; init; }

    public AutoscaleMetric? Metric { get; init; }

    /// <summary>Null instead of an empty list.</summary>
    public IReadOnlyList<AutoscaleWindow>? Schedule { get; init; }

    /// <summary>The time for which the load must need fewer replicas before the count falls.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Cooldown { get; init; }

    /// <summary>The time after a task begins to serve in which its CPU and memory cannot raise the count.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Warmup { get; init; }

    /// <summary>Whether the nodes have to sample the service's tasks.</summary>
    [JsonIgnore] public bool MeasuresTasks => this is not { Cpu: null, Memory: null, MemoryBytes: null };

    /// <summary>Whether the count depends on the requests that the proxies count.</summary>
    [JsonIgnore] public bool MeasuresRoutes => Requests is not null || Min == 0;

    /// <summary>Whether something other than a request can raise the count from zero.</summary>
    [JsonIgnore] public bool StartsWithoutRequests => this is { Metric.Service: not null } or { Schedule.Count: > 0 };

    /// <summary>The nearest count in the range.</summary>
    public ulong Clamp(ulong replicas) => Math.Min(Math.Max(replicas, Min ?? 1), Max);

    /// <summary>Compares the windows, and not their lists.</summary>
    public bool Equals(AutoscaleConfig? other) => other is not null && Values() == other.Values()
        && (Schedule ?? []).SequenceEqual(other.Schedule ?? []);

    public override int GetHashCode() => Values().GetHashCode();

    private (ulong?, ulong, int?, int?, long?, int?, AutoscaleMetric?, TimeSpan?, TimeSpan?) Values() =>
        (Min, Max, Cpu, Memory, MemoryBytes, Requests, Metric, Cooldown, Warmup);
}

/// <summary>A number that a command prints, such as the length of a queue.</summary>
public sealed record AutoscaleMetric
{
    /// <summary>The service in whose task the command runs, without the prefix of the stack. Null: the autoscaled service itself.</summary>
    public string? Service { get; init; }

    /// <summary>A line for <c>/bin/sh -c</c>, or a JSON array of words.</summary>
    public string? Command { get; init; }

    /// <summary>The part of the number that one replica should have.</summary>
    public int? Target { get; init; }
}

/// <summary>A higher minimum of replicas, from each time of one cron expression until the next time of another.</summary>
public sealed record AutoscaleWindow
{
    public string? From { get; init; }
    public string? To { get; init; }
    public int? Min { get; init; }

    /// <summary>Null: UTC.</summary>
    public string? Zone { get; init; }
}

/// <summary>The count that autoscaling has chosen. It is stored beside the spec, so a new spec or a rollback keeps it.</summary>
public sealed record AutoscaleStatus
{
    public const int MaxDecisions = 5;

    public ulong Replicas { get; init; }

    /// <summary>The reason why the count cannot follow the load. The text stays the same for as long as the problem lasts.</summary>
    public string? Problem { get; init; }

    /// <summary>The slots that were working when the count fell, and that are removed last. Null instead of an empty list.</summary>
    public IReadOnlyList<int>? BusySlots { get; init; }

    /// <summary>The latest changes of the count, oldest first.</summary>
    public IReadOnlyList<AutoscaleDecision> Decisions { get; init => field = value ?? []; } = [];
}

/// <summary>One change of an autoscaled service's count.</summary>
public sealed record AutoscaleDecision
{
    public DateTimeOffset At { get; init; }
    public ulong From { get; init; }
    public ulong To { get; init; }
    public string Reason { get => field ?? ""; init; } = "";
}
