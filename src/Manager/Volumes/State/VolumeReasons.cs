using System.Globalization;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Finds the reasons why tasks wait for a volume. Tasks and <see cref="VolumeProblems"/> show the same.</summary>
internal static class VolumeReasons
{
    /// <summary>Each other percentage costs a log entry.</summary>
    private const int PercentStep = 5;

    internal static string Hostname(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Description?.Hostname is { Length: > 0 } name ? name : node.Value;

    /// <summary>The refusal of Apply, which the state stores. The API has its own words, so only a race shows these.</summary>
    internal static string NotOwned(string name) =>
        $"volume {name} not found: the cluster knows only local volumes that one replica writes, or that have the slot in their name";

    internal static ProblemSubject Subject(OwnedVolume volume) =>
        new(ProblemSubject.Volume, volume.Name, volume.Name, volume.Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel))
        {
            Title = volume.IsPlacementGroup ? volume.Title : null,
        };

    /// <summary>The record of a path, because of which no copy on another node can be promoted.</summary>
    internal static OwnedVolume? FindPinnedPath(ClusterState state, OwnedVolume volume) =>
        new VolumeGroup(state, volume).PinnedPaths.FirstOrDefault(pin => pin.Primary == volume.Primary);

    /// <summary>Null if tasks wait only for a moment, or not at all.</summary>
    internal static WaitReason? Explain(ClusterState state, OwnedVolume volume)
    {
        if (UnwrittenVolumeRules.BeginsAgain(state, volume) || volume is { IsPlacementGroup: true, Reset: not null })
        {
            return new(
                $"{volume.Title} starts over when its tasks have left node {Hostname(state, volume.Primary)}, and a node can run them",
                TaskVolumeUnavailable);
        }

        if (volume.Reset is { } reset)
        {
            var change = reset.Origin.Kind == VolumeOriginKind.Restore ? "restored" : reset.Origin.IsRequested ? "promoted" : "emptied";
            return new(
                $"volume {volume.Name} is about to be {change}: its tasks must stop first, and a node must be ready for them",
                TaskVolumeUnavailable);
        }

        var isMoving = volume.TargetNode != volume.Primary;
        return FindLoss(state, volume) is { } loss ? new(WithSlowCause(loss, state, volume.Primary).Line, TaskVolumeUnavailable)
            : (FindError(state, volume) ?? (isMoving ? FindMoveFailure(state, volume) : null)) is { } failure
                ? new(failure.Line, TaskVolumeFailing)
            : isMoving ? new(ExplainProgress(state, volume), TaskAwaitsCopy)
            : volume is { IsActive: false, Origin.Kind: VolumeOriginKind.Restore }
                ? new($"volume {volume.Name} is being restored", TaskAwaitsCopy)
            : null;
    }

    internal static ClusterProblem? FindLoss(ClusterState state, OwnedVolume volume)
    {
        if (volume.PrimaryIfUp(state) is not null || UnwrittenVolumeRules.BeginsAgain(state, volume))
            return null;
        var hasCopy = FailoverRules.Candidates(state, volume).Any();
        var blocker = hasCopy ? FailoverRules.FindBlocker(state, volume, now: default) : null;
        var pin = blocker is null ? null : FindPinnedPath(state, volume);
        var isUnfit = blocker is not null && pin is null && FailoverRules.IsBlockedByFit(state, volume);
        var older = volume.FormerCopies.Where(copy => copy.KeptAs is not null && copy.KeptAs != volume.Name)
            .Where(copy => state.Nodes.GetValueOrDefault(copy.Node) is { Status.State: NodeState.Ready }).MaxBy(copy => copy.Epoch);
        var clients = (volume.Share?.Services ?? []).Select(id => state.Services.GetValueOrDefault(id)?.Spec.Name)
            .OfType<string>().ToList();
        return (!hasCopy ? VolumeNodeLost : blocker is null ? VolumeFailoverWaits : VolumeFailoverBlocked).On(
            Subject(volume), ("node", Hostname(state, volume.Primary)), ("removed", !state.Nodes.ContainsKey(volume.Primary)),
            ("disk", volume.LeaseRevokedAt is not null && volume.IsOnFailedDisk(state)),
            ("unfit", isUnfit), ("promote", blocker is not null && pin is null && !isUnfit),
            ("reason", blocker), ("rejoin", volume.MayRejoin(state)), ("backup", volume.Policy.Backup is { Dump: null }),
            ("idle", !volume.Tasks(state).Any(task => task.IsLive)), ("tie", pin?.Name), ("path", pin?.NodePath),
            ("clients", clients.Count > 0 ? OnlyCopyText.Join(clients) : null), ("copy", older?.KeptAs),
            ("holder", older is null ? null : Hostname(state, older.Node)));
    }

    /// <summary>A task's error is stored as text, so it must not advise giving up the data of a node that may only be slow.</summary>
    private static ClusterProblem WithSlowCause(ClusterProblem loss, ClusterState state, NodeId node)
    {
        var conditions = state.Nodes.GetValueOrDefault(node)?.Status.Conditions ?? [];
        return loss.WithSlowCause(NameIf(ConditionTypes.CpuPressure), NameIf(ConditionTypes.CertificateTimeInvalid));

        string? NameIf(string type) => conditions.Any(condition => condition.Type == type) ? Hostname(state, node) : null;
    }

    /// <summary>The error of a restore may name the repository.</summary>
    internal static ClusterProblem? FindError(ClusterState state, OwnedVolume volume) => volume.Status.Error is { } error
        ? VolumeNotInPlace.On(
            Subject(volume), ("node", Hostname(state, volume.Primary)), ("error", error.TrimEnd('.')),
            ("replaced", VolumeEdits.FindReplaced(volume) is not null), ("backup", volume.Policy.Backup is { Dump: null }))
            with { IsConfidential = true }
        : null;

    internal static ClusterProblem? FindFilesProblem(OwnedVolume volume) => volume.Status.Files switch
    {
        { } outdated when outdated.Number != volume.Files?.Number => null,
        { Error: { } error } => VolumeFilesFailed.On(Subject(volume), ("error", error)),
        { Conflicts: [_, ..] names } => VolumeFilesDiffer.On(Subject(volume), ("files", string.Join(", ", names))),
        _ => null,
    };

    internal static ClusterProblem? FindMoveFailure(ClusterState state, OwnedVolume volume)
    {
        if (volume.Move is not { IsCancelled: false } move)
            return null;
        if (volume.Progress is { IsBlocked: true, Error: var cause })
            return VolumeCannotLeave.On(Subject(volume), ("node", Hostname(state, volume.Primary)), ("error", cause));
        var reason = state.Nodes.GetValueOrDefault(move.Target) is not { Status.State: NodeState.Ready } ? "that node is not ready"
            : volume.Progress?.Error
                ?? (move is { FailingSince: null } and ({ StalledUntil: null } or { IsRestart: true })
                    ? null
                    : "the move has failed there, and is being retried");
        return reason is null ? null : VolumeMoveFailing.On(
            Subject(volume), ("target", Hostname(state, move.Target)), ("error", reason.TrimEnd('.')),
            ("kept", ListKept(state, volume, move.Target)));
    }

    /// <summary>The reason why the volume stays on a primary that its tasks have to leave.</summary>
    internal static string ExplainStay(ClusterState state, OwnedVolume volume)
    {
        var node = Hostname(state, volume.Primary);
        if (volume.NodePath is { } path)
        {
            return $"the path {path} is on node {node}, and cannot move: give its mount \"x-orch: {{data: follow}}\" to make it a volume, "
                + $"or continue without its files with \"orch volume abandon {volume.Name}\"";
        }

        return $"{volume.Title} is on node {node}, and moves only to an active node that can take all its tasks"
            + (FailoverRules.FindUnfit(state, volume) is { } unfit ? $"; {unfit}" : "")
            + (volume.KeepsReplicasOnOneNode ? $". To run them on several nodes, {ReplicaSharing.Advice}" : "");
    }

    /// <summary>The name is not repeated: it may be the password itself.</summary>
    internal static string? FindMissingSecret(ClusterState state, VolumeBackupPolicy policy) =>
        state.SecretNamed(policy.Password) is null ? "the secret that backup.password names does not exist: create it"
        : policy.Env is { } env && state.SecretNamed(env) is null ? "the secret that backup.env names does not exist: create it"
        : null;

    /// <summary>The copies that take space on the target of a copy that fails.</summary>
    private static string? ListKept(ClusterState state, OwnedVolume volume, NodeId target) => volume.Progress?.Error is not null
        && state.VolumeIndex.OnNode(target).SelectMany(name => state.Volumes[name].FormerCopies).Where(copy => copy.Node == target)
            .Select(copy => copy.KeptAs).OfType<string>().ToList() is [_, ..] kept
        ? OnlyCopyText.Join(kept)
        : null;

    private static string ExplainProgress(ClusterState state, OwnedVolume volume)
    {
        if (volume.IsPlacementGroup)
            return $"{volume.Title} is moving from node {Hostname(state, volume.Primary)} to {Hostname(state, volume.TargetNode)}";
        var stage = volume.Move is { IsStopping: true } ? "the last changes"
            : volume.Progress is { TotalBytes: > 0 and var total, CopiedBytes: var copied }
                ? string.Create(CultureInfo.InvariantCulture,
                    $"{(int)Math.Clamp(100m * copied / total, 0, 100) / PercentStep * PercentStep}%")
            : "0%";
        return $"volume {volume.Name} is being copied from node {Hostname(state, volume.Primary)} "
            + $"to {Hostname(state, volume.TargetNode)} ({stage})";
    }
}
