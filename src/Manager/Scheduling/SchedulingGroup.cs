using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Everything that the scheduler reads of a pending task. In one state, tasks of equal groups pass on the same nodes, and get the same
/// explanation if no node passes.
/// </summary>
internal readonly struct SchedulingGroup : IEquatable<SchedulingGroup>
{
    private SchedulingGroup(ServiceTask task, VolumePin? pin) => (Task, Pin) = (task, pin);

    /// <summary>The task that the value was made for. It stands for all tasks of the group.</summary>
    internal ServiceTask Task { get; }

    internal ServiceId Service => Task.ServiceId;

    internal VolumePin? Pin { get; }

    /// <summary>The only node that may take the tasks: that of their volume, global slot or rebalancing. Null: any node.</summary>
    internal NodeId? FixedNode => (Pin?.Node ?? Task.RequiredNode) is { Value.Length: > 0 } node ? node : null;

    /// <summary>The time at which the volume's node, which is down, counts as lost. The tasks change their group then.</summary>
    internal DateTimeOffset? PinnedUntil => Pin?.Until;

    internal static SchedulingGroup For(ClusterState state, ServiceTask task, DateTimeOffset now) =>
        new(task, VolumeAffinity.Find(state, task, now));

    /// <summary>Whether the filters treat the two tasks alike. The choice of a cluster volume depends on the task's slot.</summary>
    internal static bool HaveSameNeeds(ServiceTask a, ServiceTask b) => ReferenceEquals(a.Spec, b.Spec) && a.ServiceId == b.ServiceId
        && (a.Id == b.Id || !ClusterMounts.AreIn(a.Spec))
        && AreEqual(a.HostPorts, b.HostPorts, static (x, y) => x == y)
        && AreEqual(a.NetworksAttachments, b.NetworksAttachments, IsSameSubnet);

    public static bool operator ==(SchedulingGroup a, SchedulingGroup b) => a.Equals(b);

    public static bool operator !=(SchedulingGroup a, SchedulingGroup b) => !a.Equals(b);

    public bool Equals(SchedulingGroup other) => Service == other.Service && FixedNode == other.FixedNode
        && Pin == other.Pin && HaveSameNeeds(Task, other.Task);

    public override bool Equals(object? obj) => obj is SchedulingGroup other && Equals(other);

    public override int GetHashCode() =>
        HashCode.Combine(RuntimeHelpers.GetHashCode(Task.Spec), Service, FixedNode, ClusterMounts.AreIn(Task.Spec) ? Task.Slot : 0);

    /// <summary>An explanation names the subnets of the task's addresses, and a network can have several.</summary>
    private static bool IsSameSubnet(NetworkAttachment a, NetworkAttachment b) => a.NetworkId == b.NetworkId
        && AreEqual(a.Addresses, b.Addresses, static (x, y) => IpSubnet.FromHostAddress(x) == IpSubnet.FromHostAddress(y));

    private static bool AreEqual<T>(IReadOnlyList<T> a, IReadOnlyList<T> b, Func<T, T, bool> areEqual)
    {
        if (ReferenceEquals(a, b))
            return true;
        if (a.Count != b.Count)
            return false;
        for (var i = 0; i < a.Count; i++)
        {
            if (!areEqual(a[i], b[i]))
                return false;
        }

        return true;
    }
}
