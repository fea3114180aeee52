using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Everything that the scheduler reads of a pending task. In one state, tasks of equal groups pass on the same nodes, and get the same
/// explanation if there is none.
/// </summary>
internal readonly struct PlacementGroup : IEquatable<PlacementGroup>
{
    private readonly ServiceTask task;

    private PlacementGroup(ServiceTask task, VolumePin? pin) => (this.task, Pin) = (task, pin);

    internal ServiceId Service => task.ServiceId;

    internal VolumePin? Pin { get; }

    /// <summary>The only node that may take the tasks: that of a global service's task, or of its volume. Null: any node.</summary>
    internal NodeId? FixedNode => (Pin?.Node.Id ?? task.NodeId) is { Value.Length: > 0 } node ? node : null;

    /// <summary>The time at which the volume's node, which is down, counts as lost. The tasks belong to another group from then on.</summary>
    internal DateTimeOffset? PinnedUntil => Pin?.Until;

    internal static PlacementGroup For(ClusterState state, ServiceTask task, DateTimeOffset now) =>
        new(task, VolumeAffinity.Find(state, task, now));

    public static bool operator ==(PlacementGroup a, PlacementGroup b) => a.Equals(b);

    public static bool operator !=(PlacementGroup a, PlacementGroup b) => !a.Equals(b);

    public bool Equals(PlacementGroup other) =>
        ReferenceEquals(task.Spec, other.task.Spec) && Service == other.Service && FixedNode == other.FixedNode
        && Pin?.Volume == other.Pin?.Volume && PinnedUntil == other.PinnedUntil
        && AreEqual(task.HostPorts, other.task.HostPorts, static (a, b) => a == b)
        && AreEqual(task.NetworksAttachments, other.task.NetworksAttachments, IsSameSubnet);

    public override bool Equals(object? obj) => obj is PlacementGroup other && Equals(other);

    public override int GetHashCode() => HashCode.Combine(RuntimeHelpers.GetHashCode(task.Spec), Service, FixedNode);

    /// <summary>An explanation names the subnets of the task's addresses, and a network can have several.</summary>
    private static bool IsSameSubnet(NetworkAttachment a, NetworkAttachment b) => a.NetworkId == b.NetworkId
        && AreEqual(a.Addresses, b.Addresses, static (x, y) => Ipv4Subnet.FromHostAddress(x) == Ipv4Subnet.FromHostAddress(y));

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
