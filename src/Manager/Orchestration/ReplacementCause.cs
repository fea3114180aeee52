namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The reason why a live task has to leave its slot. If there are several in a slot, the first of this list is handled first.
/// </summary>
internal enum ReplacementCause
{
    /// <summary>
    /// An update created it beside the old task, and it will not take over: the update was paused or overtaken, or the task has to leave
    /// its own node. The old task keeps the slot.
    /// </summary>
    Abandoned,

    /// <summary>A prepared task of another service gets its room.</summary>
    Preempted,

    /// <summary>A rebalancing created it, and it may fail to come up on its node. Then the old task keeps the slot.</summary>
    MoveFailed,

    /// <summary>Its volume moves to another node, has another primary by now, or is about to get other data.</summary>
    VolumeMoved,

    /// <summary>
    /// Its node is silent. The task keeps its slot until its replacement runs on another node: if no replacement gets to run, the node
    /// keeps the task when it is back. Tasks of global services stay as they are.
    /// </summary>
    NodeSilent,

    /// <summary>It has ended, or its node has left the cluster.</summary>
    Ended,

    /// <summary>Its node is drained or shuts down, or the services that it runs with have left that node.</summary>
    NodeDrained,

    /// <summary>Its node's disk has failed. As on a silent node, the task keeps its slot until its replacement runs elsewhere.</summary>
    DiskFailed,

    /// <summary>Its node is back or active again, but its replacement already serves.</summary>
    Superseded,

    /// <summary>A rebalancing has given it a replacement on another node.</summary>
    Rebalanced,

    /// <summary>It is a replacement that does not serve yet, and the old task's node is back or active again.</summary>
    Unneeded,

    /// <summary>
    /// It is a stand-in, and the old task serves again. Or it has found no room until the old task is lost, and gives way to a replacement
    /// that may preempt.
    /// </summary>
    StandInEnded,

    /// <summary>Its node no longer satisfies its constraints: a label was removed, or a manager was demoted.</summary>
    Misplaced,

    /// <summary>A prepared task of another slot needs its resources.</summary>
    Evicted,

    /// <summary>An update has given its slot a new task.</summary>
    Outdated,
}
