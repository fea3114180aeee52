using System.Collections.Concurrent;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Disks.Dispatch;

/// <summary>The loop that stores the nodes' measurements of stacks under disk quotas. Every heartbeat repeats one that was lost.</summary>
internal sealed class StackDiskLoop(LeaderContext leader)
{
    /// <summary>The reports of this time share an entry.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(2);

    /// <summary>No sum of such figures overflows.</summary>
    private const long MaxBytes = 1L << 48;

    private readonly LeaderLoop loop = new("disk quotas", StateParts.None, leader);
    private readonly ConcurrentDictionary<NodeId, MeasuredStacks> arrived = [];

    internal void Add(HeartbeatRequest heartbeat)
    {
        if (heartbeat.StackDisks is not { } report)
            return;
        List<StackDisk> stacks = [.. report.Select(disk => disk with { Bytes = Math.Clamp(disk.Bytes, 0, MaxBytes) })];
        if (IsSame(leader.Cluster.Current.MeasuredStacks.GetValueOrDefault(heartbeat.NodeId)?.Stacks ?? [], stacks))
            return;
        arrived[heartbeat.NodeId] = new(heartbeat.NodeId) { Stacks = stacks };
        loop.Wakeup.Set();
    }

    internal Task RunAsync(CancellationToken stop)
    {
        arrived.Clear(); // they are from an earlier term
        var storedAt = default(long?);
        return loop.RunAsync((_, now) =>
        {
            if (arrived.IsEmpty)
                return Decision.Nothing;
            if (storedAt is { } last && MinInterval - leader.Time.GetElapsedTime(last) is var wait && wait > TimeSpan.Zero)
                return new([], now + wait);
            storedAt = leader.Time.GetTimestamp();
            var taken = arrived.Keys.Order().Select(node => arrived.TryRemove(node, out var report) ? report : null);
            return new([new RecordMeasurements { At = now, Stacks = [.. taken.OfType<MeasuredStacks>()] }]);
        }, stop);
    }

    private static bool IsSame(IReadOnlyList<StackDisk> stored, List<StackDisk> reported) => stored.Count == reported.Count
        && stored.Zip(reported).All(pair => (pair.First.Stack, pair.First.Bytes) == (pair.Second.Stack, pair.Second.Bytes)
            && pair.First.Paused.SequenceEqual(pair.Second.Paused, StringComparer.Ordinal));
}
