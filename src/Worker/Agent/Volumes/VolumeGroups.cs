using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The groups of the volumes whose primary this node is. The loops of a group's volumes meet here. Thread-safe.</summary>
internal sealed class VolumeGroups(TimeProvider time)
{
    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();
    private readonly List<GroupCopy> copies = [];
    private readonly Dictionary<string, Promotion> promotions = new(StringComparer.Ordinal);
    private volatile IReadOnlyDictionary<string, IReadOnlyList<OwnedVolume>> groups = GroupPlan.Partition([]);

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
            groups = GroupPlan.Partition([.. Roles.Where(role => role.IsPrimary).Select(role => role.Record)]);
            foreach (var copy in copies.Where(copy => copy.IsOpen))
            {
                if (!copy.Volumes.SequenceEqual(CopiedWith(copy.Volumes[0], copy.Node, copy.Kind), StringComparer.Ordinal))
                    copy.Cancel();
            }

            foreach (var name in promotions.Keys.Where(name => !groups.ContainsKey(name)).ToList())
                promotions.Remove(name);
        }

        changed.NotifyAll();
    }

    internal IReadOnlyList<string> CopiedWith(string volume, NodeId node, CopyKind kind) =>
        GroupPlan.CopiedWith(GroupOf(volume), volume, node, kind);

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
                if (FindCopy(part.Name, node, kind) is not { } copy)
                    copies.Add(copy = new(node, kind, volumes, part.Volume.Context.Services));
                copy.Add(part);
                copies.RemoveAll(other => !other.IsOpen);
                return copy;
            }
        }, stop);
        if (joined.IsOpen)
            changed.NotifyAll();
        return joined;
    }

    /// <summary>The pause between a volume's copies. It ends early when another volume of the group begins one.</summary>
    /// <param name="duration">Null: it ends only then.</param>
    internal Task PauseAsync(string volume, NodeId node, CopyKind kind, TimeSpan? duration, CancellationToken stop) =>
        changed.UntilAsync(() => IsAwaited(volume, node, kind), duration, time, stop);

    /// <summary>Another volume of the group has begun a copy.</summary>
    internal bool IsAwaited(string volume, NodeId node, CopyKind kind) => FindCopy(volume, node, kind) is not null;

    /// <summary>Shows the volume's copy to the others of its failover, and adds theirs to its facts.</summary>
    internal VolumeFacts WithFailoverCopies(VolumeContext volume, VolumeFacts facts)
    {
        if (facts.Role is not { IsPrimary: true, Record: { Origin.Kind: VolumeOriginKind.Failover } record })
            return facts;
        var promoted = new[] { facts.Local?.Volume.Owner, facts.Staged?.Owner }.FirstOrDefault(owner => owner?.IsOf(record) == true);
        var own = new FailoverCopy(
            record.Name, record.Epoch, promoted?.DataFrom ?? facts.Replica?.SnapshotTime, facts.State.HasGroupSnapshot);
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

    private GroupCopy? FindCopy(string volume, NodeId node, CopyKind kind)
    {
        lock (guard)
            return copies.Find(copy => copy.Node == node && copy.Kind == kind && copy.Awaits(volume));
    }

    private sealed record Promotion(VolumeContext Volume, FailoverCopy Copy);
}
