using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Capacity;

/// <summary>
/// Keeps the nodes' newest reports for one term, and decides which figures are worth a log entry. A change for the worse is stored at once,
/// and a change for the better only when it has lasted. So a figure that swings is stored once. It has no clock: callers pass the time.
/// </summary>
internal sealed class MeasurementTable
{
    /// <summary>The time for which a node must have had more memory or disk space.</summary>
    internal static readonly TimeSpan GainDelay = TimeSpan.FromMinutes(2);

    /// <summary>The time for which a service keeps its peak. It also covers the warm-up of a task that has moved.</summary>
    internal static readonly TimeSpan PeakDuration = TimeSpan.FromHours(1);

    /// <summary>For the nodes of one entry, and for its services.</summary>
    private const int MaxItems = 1000;

    /// <summary>No sum of such figures overflows.</summary>
    private const long MaxFigure = 1L << 44;

    private readonly Dictionary<NodeId, NodeEntry> nodes = [];
    private readonly Dictionary<ServiceId, ServiceEntry> services = [];

    // The entries that may differ from the state. One leaves its set when the state agrees with it, so a lost command is made again.
    private readonly HashSet<NodeId> openNodes = [];
    private readonly HashSet<ServiceId> openServices = [];

    /// <summary>A node reports only on the services of which it has a task.</summary>
    internal void Add(ClusterState state, NodeId node, CapacityReport report)
    {
        var gainSince = nodes.GetValueOrDefault(node)?.GainSince;
        Remove(node);
        var own = report.Services.Where(used => state.Tasks.IndexFor(used.ServiceId).LiveByNode.ContainsKey(node)).ToList();
        nodes[node] = new(report with { Services = own }) { GainSince = gainSince };
        foreach (var used in own)
        {
            services.TryAdd(used.ServiceId, new());
            services[used.ServiceId].ByNode[node] = used;
            openServices.Add(used.ServiceId);
        }

        openNodes.Add(node);
    }

    internal void Remove(NodeId node)
    {
        openNodes.Remove(node);
        if (!nodes.Remove(node, out var entry))
            return;
        foreach (var used in entry.Report.Services)
        {
            services[used.ServiceId].ByNode.Remove(node);
            openServices.Add(used.ServiceId);
        }
    }

    /// <summary>Reads only the entries that may differ from the state.</summary>
    internal Decision Plan(ClusterState state, DateTimeOffset now)
    {
        var (dueNodes, dueServices, wakeAt) = (new List<MeasuredNode>(), new List<MeasuredService>(), default(DateTimeOffset?));
        foreach (var id in openNodes.Order().ToList())
        {
            if (state.Nodes.ContainsKey(id) && nodes[id].Judge(id, state.MeasuredNodes.GetValueOrDefault(id), now) is { } due)
                dueNodes.Add(due);
            else if (nodes[id].GainSince + GainDelay is { } end && end > now)
                wakeAt = Decision.Earlier(wakeAt, end);
            else
                openNodes.Remove(id);
        }

        foreach (var id in openServices.Order().ToList())
        {
            var entry = services[id];
            if (state.Services.ContainsKey(id) && entry.Judge(state.MeasuredServices.GetValueOrDefault(id), now) is { } bytes)
                dueServices.Add(new(id, bytes));
            else if (entry.LowerSince + PeakDuration is { } end && end > now)
                wakeAt = Decision.Earlier(wakeAt, end);
            else if (openServices.Remove(id) && entry.ByNode.Count == 0)
                services.Remove(id);
        }

        return dueNodes.Count + dueServices.Count == 0 ? new([], wakeAt) : new(
            [new RecordMeasurements { At = now, Nodes = [.. dueNodes.Take(MaxItems)], Services = [.. dueServices.Take(MaxItems)] }]);
    }

    private static long Bound(long figure) => Math.Clamp(figure, 0, MaxFigure);

    private sealed class NodeEntry(CapacityReport report)
    {
        internal CapacityReport Report => report;
        internal DateTimeOffset? GainSince { get; set; }

        /// <summary>The figures to store; null: the stored ones stay.</summary>
        internal MeasuredNode? Judge(NodeId id, MeasuredNode? stored, DateTimeOffset now)
        {
            var next = new MeasuredNode(id, Bound(report.MemoryBytes), Bound(report.DiskBytes), Bound(report.Inodes));
            if (stored is null)
                return next;
            GainSince = HasMore(next, stored) ? GainSince ?? now : null;
            if (GainSince + GainDelay <= now)
                return next;
            return !HasMore(stored, next) ? null : new(
                id, Math.Min(stored.MemoryBytes, next.MemoryBytes), Math.Min(stored.DiskBytes, next.DiskBytes),
                Math.Min(stored.Inodes, next.Inodes));
        }

        private bool HasMore(MeasuredNode a, MeasuredNode b) =>
            a.MemoryBytes - b.MemoryBytes > CapacityTolerance.ForMemory(report.AvailableMemoryBytes)
            || a.DiskBytes - b.DiskBytes > CapacityTolerance.ForDisk(b.DiskBytes)
            || a.Inodes - b.Inodes > CapacityTolerance.ForInodes(b.Inodes);
    }

    private sealed class ServiceEntry
    {
        /// <summary>The peak since <see cref="LowerSince"/>.</summary>
        private long lowerPeak;

        internal Dictionary<NodeId, ServiceMemory> ByNode { get; } = [];
        internal DateTimeOffset? LowerSince { get; private set; }

        /// <summary>The figure to store; null: the stored one stays, as it does for a service that runs no task.</summary>
        internal long? Judge(MeasuredService? stored, DateTimeOffset now)
        {
            if (!IsLower(lowerPeak, stored))
                LowerSince = null; // that peak has been stored, and the next hour begins
            if (ByNode.Count == 0 && LowerSince is null)
                return null;
            var peak = Math.Max(LowerSince is null ? 0 : lowerPeak, Bound(ByNode.Values.MaxBy(used => used.Bytes)?.Bytes ?? 0));
            (LowerSince, lowerPeak) = (IsLower(peak, stored) ? LowerSince ?? now : null, peak);
            var isHigher = stored is null || peak - stored.TaskMemoryBytes > CapacityTolerance.ForTask(stored.TaskMemoryBytes);
            return isHigher || LowerSince + PeakDuration <= now ? peak : null;
        }

        private static bool IsLower(long peak, MeasuredService? stored) => stored?.TaskMemoryBytes - peak > CapacityTolerance.ForTask(peak);
    }
}
