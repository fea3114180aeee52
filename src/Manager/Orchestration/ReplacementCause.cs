namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The reason why a live task has to leave its slot. If there are several in a slot, the first of this list is handled first.
/// </summary>
internal enum ReplacementCause
{
    /// <summary>
    /// Its node is silent. The task keeps its slot until its replacement runs on another node: if no replacement gets to run, the node
    /// keeps the task when it is back. Tasks of global services stay as they are.
    /// </summary>
    NodeSilent,

    /// <summary>It has ended, or its node has left the cluster.</summary>
    Ended,

    /// <summary>Its node is drained.</summary>
    NodeDrained,

    /// <summary>Its node is back or active again, but its replacement already serves.</summary>
    Superseded,

    /// <summary>It is a replacement that does not serve yet, and the old task's node is back or active again.</summary>
    Unneeded,

    /// <summary>Its node no longer satisfies its constraints: a label was removed, or a manager was demoted.</summary>
    Misplaced,

    /// <summary>An update has given its slot a new task.</summary>
    Outdated,
}

/// <summary>A replacement that a plan of the whole service asks of one slot.</summary>
internal enum ReplacementRequest
{
    None,

    /// <summary>The rolling update has reached the slot.</summary>
    Update,

    /// <summary>A new task of the update fits no node until the slot's old task has stopped.</summary>
    Eviction,
}
