using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The part of a node that is being stopped on purpose.</summary>
[JsonNames]
public enum StopStage
{
    [JsonStringEnumMemberName("none")] None,

    /// <summary>Only the daemon stops. The tasks run on.</summary>
    [JsonStringEnumMemberName("daemon")] Daemon,

    /// <summary>A shutdown's first stage: the tasks and volumes that can go on elsewhere do so.</summary>
    [JsonStringEnumMemberName("handover")] Handover,

    /// <summary>A shutdown's second stage: all remaining tasks stop.</summary>
    [JsonStringEnumMemberName("tasks")] Tasks,
}

/// <summary>A node's announcement about a planned stop (src/Worker/Agent/Stopping/README.md). Only that node changes it.</summary>
public sealed record PlannedStop
{
    public StopStage Stage { get; init; }

    /// <summary>While it is set, the node's volumes do not fail over by themselves. The node's time identifies the request.</summary>
    public DateTimeOffset? FailoverSuspendedAt { get; init; }

    /// <summary>The node has seen its suspension stored, so its containers are not frozen when a lease ends.</summary>
    public bool IsUnfenced { get; init; }
}

/// <summary>The period from a node's announcement of its shutdown to its return.</summary>
public sealed record ShutdownPeriod
{
    public DateTimeOffset From { get; init; }
    public DateTimeOffset Until { get; init; }
}
