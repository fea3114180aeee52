using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>
/// Numbers the copies of an epoch, and stores beside the data which one each node was sent last. A disk that goes back in time takes that
/// record with it, so a received copy with a later copy can tell. Thread-safe.
/// </summary>
internal sealed class CopyHistory(VolumeContext volume, VolumeOwner first)
{
    /// <summary>The number of sequence numbers that one write to the disk reserves.</summary>
    private const ulong SequenceBlock = 1000;

    /// <summary>After so long without a standby, the data has writes that count for more than those of a newer copy there.</summary>
    private static readonly TimeSpan MaxUnreached = TimeSpan.FromMinutes(1);

    private readonly Lock guard = new();
    private readonly DateTimeOffset startedAt = volume.Services.Time.GetUtcNow();

    /// <summary>The nodes that have accepted this data since the daemon's start.</summary>
    private readonly HashSet<NodeId> accepted = [];

    /// <summary>By node id: the time of the first request since the node last accepted one.</summary>
    private readonly Dictionary<string, long> askedSince = new(StringComparer.Ordinal);

    /// <summary>The entries since the daemon's start. The disk may not have taken them yet.</summary>
    private IReadOnlyList<VolumeAncestor> recent = [];

    private ulong sequence = first.Sent.Aggregate(volume.State.Current.MaxSequence, (max, sent) => Math.Max(max, sent.Sequence));

    /// <summary>The request for a copy, with the proof of what the data descends from.</summary>
    internal VolumePeerRequest RequestFor(NodeId node, OwnedVolume record)
    {
        var (owner, state) = (volume.Services.Store.Find(volume.Name)?.Volume.Owner ?? first, volume.State.Current);
        var unrecorded = new VolumeAncestor(record.Epoch, state.MaxUnrecordedSequence ?? state.MaxSequence, startedAt);
        lock (guard)
        {
            askedSince.TryAdd(node.Value, volume.Services.Time.GetTimestamp());
            var sent = recent.Aggregate(owner.Sent, AncestryPlan.WithSent);
            var unknown = record.Standbys.Where(other => other != node && !accepted.Contains(other));
            return new(volume.Name, record.Id, record.Epoch)
            {
                LastSent = AncestryPlan.LastSent(sent, unrecorded, node), WasRead = owner.WasRead,
                GivesWay = !owner.IsReclaimed && volume.Services.Time.GetElapsedTime(askedSince[node.Value]) < MaxUnreached,
                Ancestors = [.. owner.Ancestors, .. unknown.Select(other => AncestryPlan.LastSent(sent, unrecorded, other))],
            };
        }
    }

    /// <summary>The node has no received copy that the data does not descend from.</summary>
    internal void Accept(NodeId node)
    {
        lock (guard)
        {
            askedSince.Remove(node.Value);
            if (!accepted.Add(node))
                return;
        }

        volume.Changed.NotifyAll();
    }

    internal bool IsAcceptedBy(IReadOnlyList<NodeId> nodes)
    {
        lock (guard)
            return nodes.All(accepted.Contains);
    }

    /// <summary>For a disk that takes no writes. After a crash the number may come again, which makes the standby refuse.</summary>
    internal ulong NextUnreservedSequence() => Interlocked.Increment(ref sequence);

    internal ulong NextSequence()
    {
        var next = NextUnreservedSequence();
        volume.State.Update(state => next > state.MaxSequence
            ? state with { MaxSequence = next + SequenceBlock, MaxUnrecordedSequence = state.MaxUnrecordedSequence ?? state.MaxSequence }
            : state);
        return next;
    }

    /// <summary>
    /// Call it after the instant, so that a disk with this record has the instant's durable writes, and before the node can commit.
    /// </summary>
    internal Task RecordAsync(NodeId node, ulong number, DateTimeOffset instant)
    {
        var copy = new VolumeAncestor(first.Epoch, number, instant) { Node = node };
        lock (guard)
            recent = AncestryPlan.WithSent(recent, copy);
        return volume.Services.Store.AmendAsync(
            volume.Name,
            local => local.Owner is { } owner && (owner.Id, owner.Epoch) == (first.Id, first.Epoch)
                ? local with { Owner = owner with { Sent = AncestryPlan.WithSent(owner.Sent, copy) } }
                : throw new IOException("its data was replaced during the copy"));
    }
}
