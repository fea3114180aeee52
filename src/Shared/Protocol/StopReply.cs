using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The leader's part of a planned stop, in the reply to a heartbeat.</summary>
public sealed record StopReply
{
    /// <summary>The node's announcement in the committed state.</summary>
    public PlannedStop? Stored { get; init; }

    /// <summary>The cluster has done what it can for the stored stage.</summary>
    public bool IsReady { get; init; }

    /// <summary>The tasks with data that a shutdown stops without waiting for the end of its handover.</summary>
    public IReadOnlyList<TaskId> DueTasks { get; init => field = value ?? []; } = [];

    /// <summary>Planned stops of other nodes are about to leave this one without leases, so it should suspend its failover.</summary>
    public bool LosesLeases { get; init; }
}
