using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The groups of the volumes whose primary this node is. The loops of a group's volumes meet here. Thread-safe.</summary>
internal sealed class VolumeGroups(TimeProvider time)
{
    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();
    private readonly List<GroupCopy> copies = [];
    private readonly Dictionary<string, Promotion> promotions = new(StringComparer.Ordinal);

    /// <summary>The jobs that send standby copies now, and those of them that do so without their stack.</summary>
    private readonly HashSet<(string Volume, NodeId Node)> senders = [], separate = [];

    private volatile IReadOnlyDictionary<string, IReadOnlyList<OwnedVolume>> groups = GroupPlan.Partition([]);
    private volatile IReadOnlyDictionary<string, IReadOnlyList<OwnedVolume>> stacks = GroupPlan.Partition([]);

    /// <summary>Signalled when the groups or their records have changed, among other times.</summary>
    internal AsyncSignal Changed => changed;

    /// <summary>All of the node's roles, not only those of a primary.</summary>
    internal IReadOnlyList<VolumeRole> Roles { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = [];

    /// <summary>Takes all of the node's roles. Call it before their loops get them.</summary>
    internal void Assign(IEnumerable<VolumeRole> roles)
    {
        Roles = [.. roles];
        lock (guard)
        {
            var records = Roles.Where(role => role.IsPrimary).Select(role => role.Record).ToList();
            (groups, stacks) = (GroupPlan.Partition(records), GroupPlan.PartitionByStack(records));
            separate.RemoveWhere(job => !CopiedWith(job.Volume, job.Node, CopyKind.Snapshot).Contains(job.Volume, StringComparer.Ordinal));
            CancelOutdated();
            foreach (var name in promotions.Keys.Where(name => !groups.ContainsKey(name)).ToList())
                promotions.Remove(name);
        }

        changed.NotifyAll();
    }

    internal IReadOnlyList<string> CopiedWith(string volume, NodeId node, CopyKind kind) =>
        GroupPlan.CopiedWith(GroupOf(volume), volume, node, kind);

    /// <summary>Makes the stack's copies wait for the volume's job, which has begun.</summary>
    internal void AddSender(string volume, NodeId node) => Change(() => senders.Add((volume, node)));

    internal void RemoveSender(string volume, NodeId node) => Change(() => senders.Remove((volume, node)));

    /// <summary>The stack's copies go on without the volume's group. False: they already do.</summary>
    internal bool Separate(string volume, NodeId node) => Change(() => separate.Add((volume, node)));

    /// <summary>False: the volume was not separate.</summary>
    internal bool Rejoin(string volume, NodeId node) => Change(() => separate.Remove((volume, node)));

    internal bool IsSeparate(string volume, NodeId node)
    {
        lock (guard)
            return separate.Contains((volume, node));
    }

    /// <summary>Adds the part to the copy that waits for it, or to a new one. A job whose record is outdated waits for its end.</summary>
    internal async Task<GroupCopy> JoinCopyAsync(VolumeCopy part, NodeId node, CopyKind kind, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var joined = await changed.UntilAsync(() =>
        {
            lock (guard)
            {
                var volumes = CopiedWith(part.Name, node, kind);
                if (!volumes.Contains(part.Name, StringComparer.Ordinal))
                    return null;
                if (FindCopy(part.Name, node, kind) is null)
                {
                    var (targets, maxWait) = (ListTargets(part.Name, node, kind), StackCopyPlan.MaxWait(StackOf(part.Name)));
                    copies.AddRange(new StackCopy(targets, kind, maxWait, part.Volume.Context.Services).Copies);
                }

                var copy = FindCopy(part.Name, node, kind)!;
                copy.Add(part);
                copies.RemoveAll(other => !other.IsOpen);
                return copy;
            }
        }, stop);
        if (joined.Stack.Copies.Any(copy => copy.IsOpen))
            changed.NotifyAll();
        return joined;
    }

    /// <summary>The pause between a volume's copies. It ends early when a copy that another volume has begun waits for it.</summary>
    /// <param name="duration">Null: it ends only then.</param>
    internal Task PauseAsync(string volume, NodeId node, CopyKind kind, TimeSpan? duration, CancellationToken stop) =>
        changed.UntilAsync(() => FindCopy(volume, node, kind) is not null, duration, time, stop);

    /// <summary>Shows the volume's copy to the others of its failover, and adds theirs to its facts.</summary>
    internal VolumeFacts WithFailoverCopies(VolumeContext volume, VolumeFacts facts)
    {
        if (facts.Role is not { IsPrimary: true, Record: { Origin.Kind: VolumeOriginKind.Failover } record })
            return facts;
        var promoted = new[] { facts.Local?.Volume.Owner, facts.Staged?.Owner }.FirstOrDefault(owner => owner?.IsOf(record) == true);
        var own = new FailoverCopy(
            record.Name, record.Epoch, promoted?.DataFrom ?? facts.ReceivedCopy?.SnapshotTime, facts.State.HasGroupSnapshot);
        lock (guard)
        {
            var isNew = promotions.GetValueOrDefault(record.Name)?.Copy != own;
            promotions[record.Name] = new(volume, own);
            var members = GroupOf(record.Name).Where(other => other.Origin with { From = record.Origin.From } == record.Origin)
                .Select(other => promotions.GetValueOrDefault(other.Name) is { } known && known.Copy.Epoch == other.Epoch ? known : null)
                .ToList();
            if (isNew)
                members.ForEach(other => other?.Volume.Wake());
            return facts with { FailoverCopies = members.ConvertAll(other => other?.Copy) };
        }
    }

    internal IReadOnlyList<OwnedVolume> GroupOf(string volume) => groups.GetValueOrDefault(volume) ?? [];

    /// <summary>The volumes on this node that share their instants with this one, and itself.</summary>
    internal IReadOnlyList<OwnedVolume> StackOf(string volume) => stacks.GetValueOrDefault(volume) ?? [];

    /// <summary>The copy that another volume has begun, and that waits for this one.</summary>
    internal GroupCopy? FindCopy(string volume, NodeId node, CopyKind kind)
    {
        lock (guard)
            return copies.Find(copy => copy.Node == node && copy.Kind == kind && copy.Awaits(volume));
    }

    private IReadOnlyList<CopyTarget> ListTargets(string volume, NodeId node, CopyKind kind)
    {
        var own = new CopyTarget(GroupOf(volume) is [var first, ..] ? first.Name : volume, node, CopiedWith(volume, node, kind));
        return kind != CopyKind.Snapshot ? [own] : StackCopyPlan.ListTargets(
            StackOf(volume).Select(other => GroupOf(other.Name)).Distinct(), own,
            (name, standby) => senders.Contains((name, standby)) && !separate.Contains((name, standby)));
    }

    private bool Change(Func<bool> change)
    {
        lock (guard)
        {
            var isChanged = change();
            if (isChanged)
                CancelOutdated();
            return isChanged;
        }
    }

    /// <summary>Such a copy could wait for a part that never comes.</summary>
    private void CancelOutdated()
    {
        foreach (var copy in copies.Where(copy => copy.IsOpen))
        {
            if (!copy.Stack.Copies.Select(one => one.Target).SequenceEqual(ListTargets(copy.Volumes[0], copy.Node, copy.Kind)))
                copy.Cancel();
        }
    }

    private sealed record Promotion(VolumeContext Volume, FailoverCopy Copy);
}
