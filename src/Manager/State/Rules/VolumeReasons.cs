using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State.Rules;

/// <summary>
/// The sentences that say why tasks wait for a volume, and what to do. Tasks and <see cref="VolumeProblems"/> show the same.
/// </summary>
internal static class VolumeReasons
{
    /// <summary>Each other percentage costs a log entry.</summary>
    private const int PercentStep = 5;

    internal static string Hostname(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Description?.Hostname is { Length: > 0 } name ? name : node.Value;

    internal static string NotOwned(string name) =>
        $"volume {name} not found: the cluster knows only local volumes that one replica writes, or that have the slot in their name";

    /// <summary>Null if tasks wait only for a moment, or not at all.</summary>
    internal static string? Explain(ClusterState state, OwnedVolume volume)
    {
        if (volume.Reset is { } reset)
        {
            var change = reset.Origin.Kind == VolumeOriginKind.Restore ? "restored" : reset.Origin.IsRequested ? "promoted" : "emptied";
            return $"volume {volume.Name} is about to be {change}: that needs its tasks to have ended, and a node that is ready for them";
        }

        return ExplainLoss(state, volume) ?? ExplainError(state, volume)
            ?? (volume.TargetNode != volume.Primary ? ExplainMoveFailure(state, volume) ?? ExplainProgress(state, volume) : null)
            ?? (volume is { IsActive: false, Origin.Kind: VolumeOriginKind.Restore } ? $"volume {volume.Name} is being restored" : null);
    }

    internal static string? ExplainLoss(ClusterState state, OwnedVolume volume)
    {
        if (volume.PrimaryIfUp(state) is not null)
            return null;
        var isRemoved = !state.Nodes.ContainsKey(volume.Primary);
        var where = $"volume {volume.Name} is on node {Hostname(state, volume.Primary)}, which {(isRemoved ? "was removed" : "is down")}";
        if (!FailoverRules.Candidates(state, volume).Any())
            return $"{where}: {BringBack(state, volume)}, or {GiveUp(volume)}";
        if (FailoverRules.FindBlocker(state, volume, now: default) is { } blocker)
            return $"{where}, and no standby copy takes over: {blocker}. Either {BringBack(state, volume)}, or {Promote(volume)}";
        return $"{where}: a standby copy takes over when "
            + (volume.Tasks(state).Any(task => task.IsLive) ? "the node counts as lost" : "a task needs the volume");
    }

    internal static string? ExplainError(ClusterState state, OwnedVolume volume) => volume.Status.Error is { } error
        ? $"volume {volume.Name} is not in place on node {Hostname(state, volume.Primary)}: {error.TrimEnd('.')}"
            + (VolumeEdits.FindReplaced(volume) is null ? ""
                : $". \"orch volume move {volume.Name} {Hostname(state, volume.Primary)}\" goes back to the former data")
        : null;

    internal static string? ExplainMoveFailure(ClusterState state, OwnedVolume volume)
    {
        if (volume.Move is not { IsCancelled: false } move)
            return null;
        if (volume.Progress is { IsBlocked: true, Error: var cause })
            return $"volume {volume.Name} cannot leave node {Hostname(state, volume.Primary)}: {cause}";
        var reason = state.Nodes.GetValueOrDefault(move.Target) is not { Status.State: NodeState.Ready } ? "that node is not ready"
            : volume.Progress?.Error
                ?? (move is { FailingSince: null, StalledUntil: null } ? null : "the move has failed there, and is tried again");
        return reason is null
            ? null : $"volume {volume.Name} cannot be moved to node {Hostname(state, move.Target)}: {reason.TrimEnd('.')}. "
            + ListKept(state, volume, move.Target) + $"\"orch volume move {volume.Name} NODE\" chooses another node";
    }

    /// <summary>The reason why the volume stays on a primary that its tasks have to leave.</summary>
    internal static string ExplainStay(ClusterState state, OwnedVolume volume) =>
        $"volume {volume.Name} is on node {Hostname(state, volume.Primary)}" + (volume.IsOnOlderNode(state)
            ? $", whose release cannot move it: upgrade that node, or {GiveUp(volume)}"
            : ", and moves only to an active node of release 0.11.0 or later that can take all its tasks");

    /// <summary>The name is not repeated: it may be the password itself.</summary>
    internal static string? FindMissingSecret(ClusterState state, VolumeBackupPolicy policy) =>
        state.SecretNamed(policy.Password) is null ? "the secret that backup.password names does not exist: create it"
        : policy.Env is { } env && state.SecretNamed(env) is null ? "the secret that backup.env names does not exist: create it"
        : null;

    internal static string Promote(OwnedVolume volume) => $"go on without the last writes with \"orch volume promote {volume.Name}\"";

    private static string BringBack(ClusterState state, OwnedVolume volume) => volume.MayRejoin(state)
        ? $"join its host again and run \"orch volume move {volume.Name} NODE\" with the id of the new node"
        : "bring the node back";

    private static string GiveUp(OwnedVolume volume) =>
        (volume.Policy.Backup is null ? "" : $"go on from a backup with \"orch volume restore {volume.Name}\", or ")
        + $"give the data up with \"orch volume abandon {volume.Name}\"";

    /// <summary>The copies that take space on the target of a copy that fails.</summary>
    private static string ListKept(ClusterState state, OwnedVolume volume, NodeId target) => volume.Progress?.Error is not null
        && state.VolumeIndex.OnNode(target).SelectMany(name => state.Volumes[name].FormerCopies).Where(copy => copy.Node == target)
            .Select(copy => copy.KeptAs).OfType<string>().ToList() is [_, ..] kept
        ? $"That node keeps former copies: {OnlyCopyText.Join(kept)}. "
        : "";

    private static string ExplainProgress(ClusterState state, OwnedVolume volume)
    {
        var stage = volume.Move is { IsStopping: true } ? "the last changes"
            : volume.Progress is { TotalBytes: > 0 and var total, CopiedBytes: var copied }
                ? string.Create(CultureInfo.InvariantCulture,
                    $"{(int)Math.Clamp(100m * copied / total, 0, 100) / PercentStep * PercentStep}%")
            : "0%";
        return $"volume {volume.Name} is being copied from node {Hostname(state, volume.Primary)} "
            + $"to {Hostname(state, volume.TargetNode)} ({stage})";
    }
}
