using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Networking;

/// <summary>
/// The rules for an address that several tasks of one slot have: a task is prepared with it while the old one runs, and a lost node keeps
/// its task until it is back. At most one of them is meant to run, and the nodes' tables lead to only one.
/// </summary>
internal static class SharedAddresses
{
    internal static bool Has(ServiceTask task, NetworkId network, InetAddress address) =>
        task.NetworksAttachments.Any(a => a.NetworkId == network && a.Addresses.Any(text => InetAddress.ParseHost(text) == address));

    /// <summary>The other tasks of the slot that have one of this task's addresses.</summary>
    internal static IEnumerable<ServiceTask> Others(ClusterState state, ServiceTask task)
    {
        for (var i = 0; i < task.NetworksAttachments.Count; i++)
        {
            if (state.Tasks.IndexFor(task.NetworksAttachments[i].NetworkId).Held.Repeats.Count > 0)
                return Search(state, task);
        }

        return [];
    }

    /// <summary>Another task with one of its addresses is meant to run. The task must not start, and must end at once if it runs.</summary>
    internal static bool IsTaken(ClusterState state, ServiceTask task) => Others(state, task).Any(IsMeantToRun);

    /// <summary>The tables must locate its addresses at another task's node.</summary>
    internal static bool IsHidden(ClusterState state, ServiceTask task)
    {
        foreach (var other in Others(state, task))
        {
            if (other.Status.State >= TaskState.Assigned && Rank(other).CompareTo(Rank(task)) > 0)
                return true;
        }

        return false;
    }

    internal static bool IsMeantToRun(ServiceTask task) => task.DesiredState == TaskState.Running && !task.Status.State.IsTerminal();

    private static IEnumerable<ServiceTask> Search(ClusterState state, ServiceTask task) =>
        state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Where(other => other.Id != task.Id && !other.IsGone
            && other.NetworksAttachments.Any(a => task.NetworksAttachments.Any(
                own => own.NetworkId == a.NetworkId && own.Addresses.Intersect(a.Addresses, StringComparer.Ordinal).Any())));

    /// <summary>A task that is stopping keeps its connections until the next one is meant to run.</summary>
    private static (int Stage, DateTimeOffset Created, TaskId Id) Rank(ServiceTask task) => (task switch
    {
        _ when IsMeantToRun(task) => 3,
        { Status.State: TaskState.Starting or TaskState.Running } => 2,
        { IsLive: false } => 1,
        _ => 0,
    }, task.CreatedAt, task.Id);
}
