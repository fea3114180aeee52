using System.Runtime.CompilerServices;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// Decides which tasks of a node that is down get a stand-in before that node is lost. A stand-in takes nothing away: it preempts no task,
/// and gives way to the old one if the node comes back in time.
/// </summary>
internal static class StandInRules
{
    /// <summary>A node is down after three periods. In one more, all nodes that have fallen silent with it are down too.</summary>
    private const double SilentPeriods = 4.25;

    /// <summary>If more than one node, and more than one in this many, fall silent together, the leader's network is suspect.</summary>
    private const int NodesPerFailure = 10;

    /// <summary>Nodes have fallen silent together if they did so within this many times the <see cref="Delay"/>.</summary>
    private const int TogetherDelays = 2;

    /// <summary>The times at which the nodes of a state last fell silent. Every task of a silent node asks for them.</summary>
    private static readonly ConditionalWeakTable<ClusterState, DateTimeOffset[]> Silences = [];

    /// <summary>The time from a node's last heartbeat until its tasks get stand-ins.</summary>
    internal static TimeSpan Delay(ClusterState state) =>
        HeartbeatRate.Period((state.Swarm?.Spec.Dispatcher ?? new()).HeartbeatPeriod, state.Nodes.Count) * SilentPeriods;

    /// <summary>The service has several replicas, so its program already runs beside itself.</summary>
    internal static bool HasSeveralReplicas(Service service) => ServiceIndex.SlotsOf(service) > 1;

    /// <summary>The task gets a stand-in if its node is the only one that is down.</summary>
    internal static bool AppliesTo(ClusterState state, Service service, ServiceTask task)
    {
        var hasChosenTime = state.Swarm?.Spec.Dispatcher.NodeLostAfter is not null;
        if (hasChosenTime || !ApplyRules.IsInForce(state, ClusterCapabilities.StandIns))
            return false;
        var runsBesideItself = HasSeveralReplicas(service) || state.RouteIndex.Forwards(service.Id);
        var isMember = MemberSets.AreNamedBySlot(service.Spec);
        var isInterchangeable = !isMember && !SharedFolderMounts.AreMountedBy(task.Spec);
        return runsBesideItself && isInterchangeable && MayRunTwice(state, service, task);
    }

    /// <summary>Null if the node's tasks wait until it is lost: it is slow, has announced its stop, or is one of many.</summary>
    internal static DateTimeOffset? FindStart(ClusterState state, Node node)
    {
        if (node.Status is not { State: NodeState.Down, SilentSince: { } since, Stop: null })
            return null;
        if (node.Status.Conditions.Any(condition => condition.Type == ConditionTypes.CpuPressure))
            return null;
        return IsOneOfMany(state, since) ? null : state.CountedFrom(since) + Delay(state);
    }

    /// <summary>The task has no data and no address of its own, and its service allows a second task in its slot.</summary>
    internal static bool MayRunTwice(ClusterState state, Service service, ServiceTask task)
    {
        if (task is not { Slot: > 0, JobIteration: null } || service.Migration is not null)
            return false;
        var hasData = TaskVolumes.WritesStorage(task.Spec) || LocalVolumes.Names(task.Spec).Any()
            || ClusterVolumeRules.AreExclusive(state, task.Spec);
        var keepsAddresses = KeptAddresses.AreUsedBy(service.Spec) || KeptAddresses.HasFixed(task.Spec);
        return !hasData && !keepsAddresses && service.Spec.UpdateConfig?.Order != "stop-first";
    }

    /// <summary>Nodes that are back count too. Otherwise the last one to return from a partition would seem to have failed alone.</summary>
    private static bool IsOneOfMany(ClusterState state, DateTimeOffset since)
    {
        var (window, limit) = (Delay(state) * TogetherDelays, Math.Max(1, state.Nodes.Count / NodesPerFailure));
        var times = Silences.GetValue(
            state, static known => [.. known.Nodes.Values.Select(node => node.Status.LastSilentSince).OfType<DateTimeOffset>().Order()]);
        var found = times.AsSpan().BinarySearch(since - window);
        var firstTooMany = (found < 0 ? ~found : found) + limit;
        return firstTooMany < times.Length && times[firstTooMany] < since + window;
    }
}
