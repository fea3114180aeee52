using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Backups.Dispatch;

/// <summary>
/// Decides which databases a volume's backups follow: those of its stack that cannot share its freeze. A program stores a file before the
/// row that names it, so a later snapshot of the files has one for each row.
/// </summary>
internal sealed class DatabaseOrderPlan(ClusterState state)
{
    /// <summary>One pass over the volumes, and only for a state in which a backup of a stack matters.</summary>
    private ILookup<string, OwnedVolume> Stacks => field ??= state.Volumes.Values.Where(HasBackups)
        .ToLookup(volume => volume.Stack!, StringComparer.Ordinal);

    /// <summary>Null: none.</summary>
    internal IReadOnlyList<DatabaseBackup>? ListEarlier(OwnedVolume volume)
    {
        if (!HasBackups(volume) || Describe(volume) is not null)
            return null;
        var stack = Stacks[volume.Stack!].Where(CanJoinBackupSet).ToList();
        var earlier = stack.Where(other => IsDump(other) || Precedes(other.Primary)).Select(Describe).OfType<DatabaseBackup>().ToList();
        return earlier.Count > 0 ? earlier : null;

        // A node's databases share the freeze of its files, so two nodes that have both would wait for each other.
        bool Precedes(NodeId node)
        {
            if (node == volume.Primary)
                return false;
            var wouldDeadlock = HasBoth(node) && HasBoth(volume.Primary);
            return !wouldDeadlock || string.CompareOrdinal(node.Value, volume.Primary.Value) < 0;
        }

        bool HasBoth(NodeId node) =>
            stack.Where(other => other.Primary == node && !IsDump(other)).DistinctBy(other => other.Status.HasDatabase).Count() > 1;
    }

    /// <summary>The nodes whose lists may change with the volume, or with the state of its primary.</summary>
    internal IEnumerable<NodeId> ListFollowers(OwnedVolume? volume) => volume is not null && HasBackups(volume)
        ? Stacks[volume.Stack!].Where(other => other.Name != volume.Name).Select(other => other.Primary)
        : [];

    /// <summary>Null: it is not a database with backups.</summary>
    internal static DatabaseBackup? Describe(OwnedVolume? volume)
    {
        if (volume is not { Policy.Backup: { } policy, Status: var status } || !(status.HasDatabase || IsDump(volume)))
            return null;
        var requested = volume.BackupRequest > (status.Backup?.Request ?? 0) ? volume.BackupSet : null;
        return new(volume.Name) { Schedule = policy.Schedule, RequestedSet = requested, TakenSet = status.Backup?.TakenSet };
    }

    private static bool HasBackups(OwnedVolume volume) => volume is { Stack: not null, Policy.Backup: not null, IsUsed: true };

    private static bool IsDump(OwnedVolume volume) => volume.Policy.Backup?.Dump is not null;

    private bool CanJoinBackupSet(OwnedVolume volume) => volume.IsActive && volume.PrimaryIfUp(state) is not null;
}
