using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The range of an autoscaled service's replicas, and the load that each replica should have. The highest count wins.</summary>
public sealed record AutoscaleConfig
{
    public static readonly TimeSpan DefaultCooldown = TimeSpan.FromMinutes(2);
    public static readonly TimeSpan DefaultWarmup = TimeSpan.FromSeconds(15);

    /// <summary>Absent means 1. With 0 the service has no task while its routes have no requests.</summary>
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

    /// <summary>The time for which the load must need fewer replicas before the count falls.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Cooldown { get; init; }

    /// <summary>The time after a task begins to serve in which its CPU and memory cannot raise the count.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Warmup { get; init; }

    /// <summary>Whether the nodes have to sample the service's tasks.</summary>
    [JsonIgnore] public bool MeasuresTasks => this is not { Cpu: null, Memory: null, MemoryBytes: null };

    /// <summary>Whether the count depends on the requests that the proxies count.</summary>
    [JsonIgnore] public bool MeasuresRoutes => Requests is not null || Min == 0;

    /// <summary>The nearest count in the range.</summary>
    public ulong Clamp(ulong replicas) => Math.Min(Math.Max(replicas, Min ?? 1), Max);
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
