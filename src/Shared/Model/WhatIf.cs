using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The severity of a finding, and of a report: that of its worst finding.</summary>
[JsonNames]
public enum WhatIfVerdict
{
    /// <summary>All tasks run again without an operator, perhaps after an interruption.</summary>
    [JsonStringEnumMemberName("survives")] Survives,

    /// <summary>Every service goes on, but tasks or the data of some replicas are missing.</summary>
    [JsonStringEnumMemberName("degraded")] Degraded,

    /// <summary>A quorum is lost, or a service stays down or is without its data.</summary>
    [JsonStringEnumMemberName("fails")] Fails,
}

/// <summary>The predicted outcome for one slot.</summary>
[JsonNames]
public enum WhatIfTaskOutcome
{
    /// <summary>The slot has no running task afterwards, and waits for a node or for its data.</summary>
    [JsonStringEnumMemberName("waits")] Waits,
    [JsonStringEnumMemberName("moves")] Moves,
    [JsonStringEnumMemberName("starts")] Starts,
    [JsonStringEnumMemberName("stops")] Stops,
}

/// <summary>The predicted outcome for one volume.</summary>
[JsonNames]
public enum WhatIfVolumeOutcome
{
    /// <summary>It is copied to another node with all its writes.</summary>
    [JsonStringEnumMemberName("moves")] Moves,

    /// <summary>A standby copy takes over, without the last writes.</summary>
    [JsonStringEnumMemberName("failover")] Failover,

    /// <summary>Its tasks wait for its node.</summary>
    [JsonStringEnumMemberName("away")] Away,

    /// <summary>Its task starts on another node without the data.</summary>
    [JsonStringEnumMemberName("left")] Left,
}

/// <summary>Response of <c>GET /orch/what-if</c>. Nodes and services are given by their names.</summary>
public sealed record WhatIfReport
{
    public WhatIfVerdict Verdict { get; init; }
    public required WhatIfQuorum Quorum { get; init; }

    /// <summary>The worst first.</summary>
    public IReadOnlyList<WhatIfFinding> Findings { get; init => field = value ?? []; } = [];
    public IReadOnlyList<WhatIfService> Services { get; init => field = value ?? []; } = [];
    public IReadOnlyList<WhatIfVolume> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>Those that wait come first.</summary>
    public IReadOnlyList<WhatIfTask> Tasks { get; init => field = value ?? []; } = [];

    /// <summary>The number of tasks beyond the limit of <see cref="Tasks"/>.</summary>
    public int OmittedTasks { get; init; }
}

/// <summary>The managers that vote, and those of them that could still be reached.</summary>
public sealed record WhatIfQuorum(int Managers, int Left, bool Holds);

/// <summary>One consequence, as a sentence. Without a service and a volume it concerns the cluster.</summary>
public sealed record WhatIfFinding(WhatIfVerdict Verdict, string Message)
{
    public string? Service { get; init; }
    public string? Volume { get; init; }
}

/// <summary>The numbers of a service's serving tasks: at present, at the worst time, and in the end.</summary>
public sealed record WhatIfService(string Name, int Before, int Lowest, int After)
{
    /// <summary>The host names of its routes.</summary>
    public IReadOnlyList<string> Routes { get; init => field = value ?? []; } = [];
}

/// <summary>A slot that the change concerns.</summary>
/// <param name="Slot">0 for a global service.</param>
public sealed record WhatIfTask(string Service, int Slot, WhatIfTaskOutcome Outcome)
{
    public string? From { get; init; }
    public string? To { get; init; }

    /// <summary>The reason why it waits or stops.</summary>
    public string? Reason { get; init; }
}

/// <summary>A volume whose data is on a lost or drained node.</summary>
public sealed record WhatIfVolume(string Name, string From, WhatIfVolumeOutcome Outcome)
{
    /// <summary>A service that uses it; null if it is unused.</summary>
    public string? Service { get; init; }
    public string? To { get; init; }

    /// <summary>The instant of the standby copy that takes over, or of the last backup of data that is away.</summary>
    public DateTimeOffset? CopiedAt { get; init; }
}

/// <summary>Response of <c>GET /orch/what-if/nodes</c>: the loss of each node that is up, one at a time.</summary>
public sealed record WhatIfSurvey
{
    /// <summary>The worst of the nodes' verdicts.</summary>
    public WhatIfVerdict Verdict { get; init; }

    /// <summary>The time of the state that was examined.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>The worst first.</summary>
    public IReadOnlyList<WhatIfNode> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>The number of nodes for which the time did not suffice.</summary>
    public int Unchecked { get; init; }
}

/// <summary>The verdict on the loss of one node, with its worst findings.</summary>
public sealed record WhatIfNode([property: JsonPropertyName("ID")] NodeId Id, string Name, WhatIfVerdict Verdict)
{
    public IReadOnlyList<WhatIfFinding> Findings { get; init => field = value ?? []; } = [];
}
