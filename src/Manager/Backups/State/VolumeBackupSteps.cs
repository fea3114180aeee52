using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Manager.Volumes.State.VolumeRequestSteps;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Applies the requests for a volume's backup, test restore and restore. They only record the request.</summary>
internal static class VolumeBackupSteps
{
    internal static void BackUp(Draft draft, BackUpVolume command)
    {
        if (Find(draft, command) is not { } volume)
            return;
        List<OwnedVolume> named = [volume];
        if (IsReady(draft, volume, "backed up"))
        {
            named.AddRange((command.With ?? []).Select(name => draft.State.Volumes.GetValueOrDefault(name ?? "")).OfType<OwnedVolume>()
                .Where(other => other.Policy.Backup is { } policy && FindProblem(draft, other, policy) is null));
            var all = draft.Has(ApplyChanges.BackupChecks)
                ? named.SelectMany(one => new VolumeGroup(draft.State, one).Volumes)
                    .Where(one => one.Policy.Backup is not null && one.IsActive)
                : named;
            foreach (var one in all.DistinctBy(one => one.Name, StringComparer.Ordinal).ToList())
            {
                var request = Math.Max(one.BackupRequest, one.Status.Backup?.Request ?? 0) + 1;
                VolumeSteps.Put(draft, one with
                {
                    BackupRequest = request, BackupSet = command.Set, InitRequest = command.IsInit == true ? request : null,
                });
            }
        }

        foreach (var name in named.Select(one => one.Name).Distinct(StringComparer.Ordinal))
            draft.RecordChange(new VolumeAction("backup", name));
    }

    internal static void Verify(Draft draft, VerifyVolume command)
    {
        if (Find(draft, command) is not { } volume || !IsReady(draft, volume, "verified"))
            return;
        var problem = !ApplyChanges.BackupChecks.IsKnownTo(draft.Nodes[volume.Primary])
            ? $"node {VolumeReasons.Hostname(draft.State, volume.Primary)} runs a release before 0.12.0: upgrade it first"
            : volume.Status.Backup is null or { Snapshot: null, MissingSnapshot: null } ? "it has no backup yet"
            : null;
        if (problem is not null)
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} cannot be verified: {problem}");
        var request = Math.Max(volume.VerifyRequest ?? 0, volume.Status.Verification?.Request ?? 0) + 1;
        VolumeSteps.Put(draft, volume with { VerifyRequest = request });
        draft.RecordChange(new VolumeAction("verify", volume.Name));
    }

    /// <summary>The tasks stop at once only if they have no data to run on, or if the node cannot download beside them.</summary>
    internal static void Restore(Draft draft, RestoreVolume command)
    {
        var volume = draft.State.Volumes.GetValueOrDefault(command.Name);
        var node = command.Node ?? (volume is null ? draft.Nodes.Values.FirstOrDefault(NodeFit.TakesVolumes)?.Id : null);
        var parts = command.Parts().DistinctBy(part => part.Name, StringComparer.Ordinal).ToList();
        var group = volume is null ? [] : new VolumeGroup(draft.State, volume).Volumes;
        foreach (var part in parts)
        {
            var problem = part.Name != command.Name && !group.Any(other => other.Name == part.Name)
                ? $"it shares no task with volume {command.Name}"
                : CheckRestore(draft, part, command.From, node);
            if (problem is not null)
                draft.Refuse(RefusalKind.Conflict, $"volume {part.Name} cannot be restored: {problem}");
        }

        if (draft.Refused is not null)
            return;
        var hasDisk = node is not null || volume?.IsOnFailedDisk(draft.State) == false;
        var downloader = volume is not null && hasDisk && draft.Has(ApplyChanges.BackupChecks)
            && parts.TrueForAll(part => draft.State.Volumes[part.Name] is { Reset: null } one && one.HasLivePrimary(draft.State))
            && ApplyChanges.BackupChecks.IsKnownTo(draft.Nodes[node ?? volume.Primary])
            ? node ?? volume.Primary
            : (NodeId?)null;
        foreach (var part in parts)
        {
            var restore = new VolumeRestore
            {
                Id = command.Id, Node = downloader, Snapshot = part.Snapshot, SourceVolume = part.SourceVolume,
                From = BackupSources.Find(draft.State, part.Name, part.SourceVolume, command.From)!,
            };
            var stored = draft.State.Volumes.GetValueOrDefault(part.Name);
            VolumeSteps.Put(draft, downloader is null
                ? RestoreAtOnce(draft.State, part.Name, restore, node)
                : stored! with { Restore = restore with { From = restore.From.AccessOnly() } });
            draft.RecordChange(new VolumeAction("restore", part.Name));
        }
    }

    /// <summary>A node of any release reads the volume's own snapshots from the record's policy, so the repository goes there.</summary>
    private static OwnedVolume RestoreAtOnce(ClusterState state, string name, VolumeRestore restore, NodeId? node)
    {
        var origin = restore.ToReset().Origin;
        var (from, kept) = restore.SourceVolume is null
            ? (restore.From with { Schedule = null, Verify = null }, null)
            : ((VolumeBackupPolicy?)null, restore with { From = restore.From.AccessOnly(), IsSwapping = true });
        return state.Volumes.GetValueOrDefault(name) is { } volume
            ? VolumeEdits.EndMove(state, volume) with { Reset = new() { Origin = origin, Node = node, From = from }, Restore = kept }
            : new()
            {
                Name = name, Id = restore.Id, Epoch = 1, Primary = node!.Value, Origin = origin, Policy = new() { Backup = from },
                Restore = kept,
            };
    }

    private static bool HasOneOnEachNode(Draft draft, (ServiceId Service, bool IsClaim) use) =>
        !SlotVolumes.IsSingle(draft.Services[use.Service]) && !(use.IsClaim && draft.Has(ApplyChanges.SharedVolumes));

    /// <summary>The client names the node that has read a repository in a folder, so its user may not have chosen it.</summary>
    private static string? CheckTarget(Draft draft, OwnedVolume? volume, NodeId node)
    {
        var group = volume is null ? null : new VolumeGroup(draft.State, volume);
        if (CheckNode(draft, group, node) is not { } problem)
            return null;
        var fitting = draft.Nodes.Keys.Where(other => CheckNode(draft, group, other) is null)
            .Select(other => VolumeReasons.Hostname(draft.State, other)).Min(StringComparer.Ordinal);
        return fitting is null ? problem : $"{problem}. To restore on another node that can read the repository, add --node {fitting}";
    }

    private static string? CheckRestore(Draft draft, RestorePart part, VolumeBackupPolicy? given, NodeId? node)
    {
        var volume = draft.State.Volumes.GetValueOrDefault(part.Name);
        return BackupSources.Find(draft.State, part.Name, part.SourceVolume, given) is not { } from
            ? $"{part.SourceVolume ?? "it"} has no backup setting, so the request must name the repository and its password's secret"
            : VolumeReasons.FindMissingSecret(draft.State, from)
            ?? (node is { } named ? CheckTarget(draft, volume, named) : null)
            ?? (volume is not null ? CheckMounts(draft, volume)
                : draft.ServiceIndex.References.Mounting(part.Name).Any(use => HasOneOnEachNode(draft, use))
                    ? "several replicas mount it, each on its own node: scale the service to one replica"
                : node is null ? "no node is ready, active and of release 0.11.0 or later"
                : null);
    }

    internal static string ExplainNoBackups(ClusterState state, OwnedVolume volume) =>
        StackLifetime.IsOfPreview(state, volume.Options?.Labels)
            ? $"volume {volume.Name} is of a preview, and a preview has no backups"
            : $"volume {volume.Name} has no backup setting: add x-orch.backup to it in compose.orch.yml";

    /// <summary>Refuses the command unless the primary can open the volume's repository.</summary>
    private static bool IsReady(Draft draft, OwnedVolume volume, string done)
    {
        if (volume.Policy.Backup is not { } policy)
            draft.Refuse(RefusalKind.Conflict, ExplainNoBackups(draft.State, volume));
        else if (FindProblem(draft, volume, policy) is { } problem)
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} cannot be {done}: {problem}");
        return draft.Refused is null;
    }

    private static string? FindProblem(Draft draft, OwnedVolume volume, VolumeBackupPolicy policy) =>
        VolumeReasons.FindMissingSecret(draft.State, policy) ?? CheckPrimary(draft, volume);
}
