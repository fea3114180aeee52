using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.SharedFolders;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Keeps a record in line with the services and nodes: its users, its settings, its files, and the former copies that can still exist.
/// </summary>
internal static class VolumeRecordPlan
{
    /// <summary>The source of a move is deleted after a time. It must not be while it may be all that is left of the data.</summary>
    private static readonly TimeSpan SourceKeptAfter = TimeSpan.FromMinutes(10);

    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) =>
        group.Volumes.Aggregate(VolumeDecision.Nothing, (earlier, volume) => earlier.OrElse(() => Plan(group.State, volume, now)));

    /// <summary>
    /// The settings are those of the first user whose spec has any. A volume that no spec of its owner mounts keeps its last ones, without
    /// schedules: the secrets may go with its stack. Only an admin can give it settings in another stack.
    /// </summary>
    internal static OwnedVolume WithSettings(ClusterState state, OwnedVolume volume)
    {
        var offered = (from use in ListUses(state, volume)
                       let own = SlotVolumes.Options(use.Service, use.Slot, use.Mount) ?? new()
                       where own.Labels.Keys.Any(VolumeLabels.IsPolicy) || !VolumeSettings.HasOtherOwner(state, volume.Name, use.Service)
                       select own).ToList();
        if (offered.Count == 0)
            return volume.Policy.Backup is { } kept
                ? volume with { Policy = volume.Policy with { Backup = kept with { Schedule = null, Verify = null } } } : volume;
        var options = offered.Find(o => o.Labels.Any(VolumeLabels.IsOwnSetting))
            ?? offered.Find(o => SharedFolderMounts.AreNamedBy(o.Labels)) ?? offered[0];
        var policy = VolumeLabels.Parse(options.Labels);
        if (volume.CopiesKeptUntil is not null && policy.Copies < volume.Policy.Copies)
            policy = VolumeLabels.Parse((options = WithFormerCopies(options, volume)).Labels);
        if (volume.Share is not null)
            policy = policy with { Data = VolumeDataMode.Follow }; // the settings may be those of a mount without the key
        var isRestoring = volume is { Origin.Kind: VolumeOriginKind.Restore, IsActive: false, Restore: null };
        return volume with { Options = options, Policy = isRestoring ? policy with { Backup = volume.Policy.Backup } : policy };
    }

    private static IEnumerable<(Service Service, int Slot, Mount Mount)> ListUses(ClusterState state, OwnedVolume volume)
    {
        var sharing = from service in SharedFolderRules.ListServices(state, volume.Name)
                      select (service, 1, SharedFolderMounts.FindMount(service.Spec.TaskTemplate, volume.Name)!);
        var users = from user in volume.Users
                    let service = state.Services.GetValueOrDefault(user.ServiceId)
                    where service is { PendingDelete: false }
                    from mounted in SlotVolumes.For(service, service.Spec.TaskTemplate, user.Slot)
                    where mounted.Name == volume.Name
                    select (service, user.Slot, mounted.Mount);
        return sharing.Concat(users);
    }

    private static VolumeOptions WithFormerCopies(VolumeOptions options, OwnedVolume volume)
    {
        var labels = options.Labels.Where(label => !IsOfCopies(label)).Concat(volume.Options?.Labels.Where(IsOfCopies) ?? []);
        return options with { Labels = new SortedDictionary<string, string>(labels.ToDictionary(), StringComparer.Ordinal) };

        static bool IsOfCopies(KeyValuePair<string, string> label) =>
            label.Key is VolumeLabels.Data or VolumeLabels.Copies || VolumeLabels.NeedsCopies(label.Key);
    }

    private static VolumeDecision Plan(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var keptAt = !volume.FormerCopies.Any(copy => copy.Kind == FormerCopyKind.Source) ? null
            : volume.HasLostData ? now
            : NodeLoss.DownFor(state, state.Nodes.GetValueOrDefault(volume.Primary), SourceKeptAfter);
        var edited = WithSettings(state, volume with
        {
            CopiesKeptUntil = volume.CopiesKeptUntil > now ? volume.CopiesKeptUntil : null,
            Users = [.. volume.Users.Where(user => IsUser(state, volume, user))],
            Share = SharePlan.Next(state, volume),
            SharedWith = [.. volume.SharedWith.Union(volume.Share?.Services ?? []).Where(state.Services.ContainsKey)],
            FormerCopies = [.. volume.FormerCopies.Where(c => state.Nodes.ContainsKey(c.Node)).Select(c => KeepIfUncovered(state, c))],
        });
        edited = keptAt <= now ? VolumeEdits.KeepSources(edited) : edited;
        edited = edited with { Files = new VolumeFilesPlan(state, edited).Next() };
        var wakeAt = Decision.Earlier(keptAt, edited.CopiesKeptUntil);
        return StateJson.Same(volume, edited, StateJson.OwnedVolume) ? VolumeDecision.WaitFor(VolumeWaits.None, wakeAt) : new([edited]);
    }

    /// <summary>The former primary is gone before it has kept its data, so the received copy may be the last copy of that.</summary>
    private static FormerCopy KeepIfUncovered(ClusterState state, FormerCopy copy) =>
        copy.CoveredBy is { } node && state.Nodes.GetValueOrDefault(node) is null or { Status.State: NodeState.Down }
            ? copy with { Kind = FormerCopyKind.Diverged, CoveredBy = null }
            : copy;

    /// <summary>A service that is scaled to zero keeps its volumes, so a drain moves them.</summary>
    private static bool IsUser(ClusterState state, OwnedVolume volume, VolumeUser user)
    {
        if (!state.Services.TryGetValue(user.ServiceId, out var service))
            return false;
        var tasks = state.Tasks.InSlot(user.ServiceId, new(user.Slot));
        if (service.PendingDelete
            || SlotVolumes.For(service, service.Spec.TaskTemplate, user.Slot).FirstOrDefault(m => m.Name == volume.Name) is not { } mounted)
            return tasks.Any(task => !task.IsGone && SlotVolumes.Mounts(task, volume.Name));
        return (!tasks.IsEmpty || ReplicaCount.For(service) == 0)
            && (volume.IsChanging || VolumeClaims.IsClaimed(state, service, mounted));
    }
}
