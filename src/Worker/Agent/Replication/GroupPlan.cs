using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The data with which a volume's epoch begins after a failover.</summary>
/// <param name="SnapshotTime">Null: the node has no complete copy.</param>
/// <param name="IsGrouped">See <see cref="VolumeState.HasGroupSnapshot"/>.</param>
internal sealed record FailoverCopy(string Volume, ulong Epoch, DateTimeOffset? SnapshotTime, bool IsGrouped);

/// <summary>Decides which of a primary's volumes are copied and promoted together.</summary>
internal static class GroupPlan
{
    /// <summary>For each volume, those that a chain of users connects it with, itself among them, sorted by name.</summary>
    internal static IReadOnlyDictionary<string, IReadOnlyList<OwnedVolume>> Partition(IReadOnlyList<OwnedVolume> volumes) =>
        Partition(volumes, volume => volume.Users);

    /// <summary>The same, but the volumes that a stack uses are connected too. They share their instants, and nothing else.</summary>
    internal static IReadOnlyDictionary<string, IReadOnlyList<OwnedVolume>> PartitionByStack(IReadOnlyList<OwnedVolume> volumes) =>
        Partition(volumes, volume => volume is { Stack: { } stack } && volume.IsUsed ? volume.Users.Append<object>(stack) : volume.Users);

    private static Dictionary<string, IReadOnlyList<OwnedVolume>> Partition(
        IReadOnlyList<OwnedVolume> volumes, Func<OwnedVolume, IEnumerable<object>> links)
    {
        var byLink = volumes.SelectMany(links, (volume, link) => (volume, link)).ToLookup(one => one.link, one => one.volume);
        var groups = new Dictionary<string, IReadOnlyList<OwnedVolume>>(StringComparer.Ordinal);
        foreach (var first in volumes)
        {
            List<OwnedVolume> group = [first];
            if (!groups.TryAdd(first.Name, group))
                continue;
            for (var i = 0; i < group.Count; i++)
                group.AddRange(links(group[i]).SelectMany(link => byLink[link]).Where(other => groups.TryAdd(other.Name, group)));
            group.Sort((one, other) => string.CompareOrdinal(one.Name, other.Name));
        }

        return groups;
    }

    /// <summary>The volumes that go to the node in one copy. The given one is missing if its record asks for no such copy.</summary>
    internal static IReadOnlyList<string> CopiedWith(IReadOnlyList<OwnedVolume> group, string volume, NodeId node, CopyKind kind) =>
        kind == CopyKind.PreCopy ? [volume]
        : [.. group.Where(v => kind == CopyKind.Final ? v.Move?.Target == node : v.Standbys.Contains(node)).Select(v => v.Name)];

    /// <summary>The step that keeps a standby copy from being promoted; null: it has the instant of its group.</summary>
    /// <param name="copies">Of the volumes that fail over together. Null for one whose received copy has not been read yet.</param>
    internal static VolumeStep? HoldPromotion(OwnedVolume record, IReadOnlyList<FailoverCopy?> copies)
    {
        if (record.Origin.IsRequested)
            return null;
        if (copies.Contains(null))
            return new(VolumeStepKind.Wait);

        // A primary of 0.11.0 never makes equal instants, and its volumes fail over as they did in that release.
        if (!copies.Any(copy => copy!.IsGrouped) || copies.All(copy => copy!.SnapshotTime == copies[0]!.SnapshotTime))
            return null;
        return new(VolumeStepKind.Wait)
        {
            Error = $"the standby copies of {string.Join(", ", copies.Select(copy => copy!.Volume))} on this node differ in age, "
                + $"so a database may not start on them. 'orch volume promote {record.Name} --from NODE' switches to them anyway, "
                + "or to the data of another node",
        };
    }
}
