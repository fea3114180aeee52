using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Problems;

/// <summary>An event outlasts its evidence, until it is acknowledged, its subject is removed, or it is seen to be undone.</summary>
internal static class KeptEvents
{
    internal static IEnumerable<ClusterProblem> List(ClusterState state) => ListLatest(state)
        .Where(record => !record.IsAcknowledged).Select(record => record.Problem!)
        .Where(kept => kept.Type.IsLoss ? IsChanging(state, kept.Stack) || !HasEnded(state, kept) : IsOpenOnVolume(state, kept));

    /// <summary>A loss replaces an earlier one with the same words. The leader then removes the record that is no longer listed.</summary>
    private static IEnumerable<ProblemRecord> ListLatest(ClusterState state) => state.ProblemRecords.Values
        .Where(record => record.Problem is { Type.IsEvent: true }).OrderByDescending(record => record.Problem!.Since)
        .DistinctBy(
            record => record.Problem is { Type.IsLoss: true } loss ? $"{loss.Code} {loss.Stack} {loss.Line}" : record.Key,
            StringComparer.Ordinal);

    private static bool IsOpenOnVolume(ClusterState state, ClusterProblem kept) => state.Volumes.TryGetValue(kept.SubjectId, out var volume)
        && !(kept.Type == ProblemTypes.VolumeWritesLost && HasWrites(volume, kept));

    private static bool HasEnded(ClusterState state, ClusterProblem loss)
    {
        if (loss.Stack is { } stack && WasRemoved(state, stack, loss.Since))
            return true;
        if (loss.Kind != ProblemSubject.Service)
            return loss.Type == ProblemTypes.VolumeUnmounted && ListUsers(state, loss).Any(user => Mounts(user, loss));
        if (state.ServiceIndex.Named(loss.Subject) is not { PendingDelete: false } service)
            return true;
        var replicas = ReplicaCount.WhenStarted(service).ToString(CultureInfo.InvariantCulture);
        return loss.Type == ProblemTypes.ReplicasReset && loss.Argument("replicas") != replicas;
    }

    /// <summary>A script can deploy another stack of that name before the leader has removed the record.</summary>
    private static bool WasRemoved(ClusterState state, string stack, DateTimeOffset? since)
    {
        if (state.ServiceIndex.InStack(stack).All(service => service.PendingDelete))
            return true;
        var first = state.StackHistories.GetValueOrDefault(stack)?.Revisions is [{ Stamp.Cause: RevisionCause.Create } created, ..]
            ? created.Stamp.At
            : DateTimeOffset.MinValue;

        // A first deploy makes its version only after its migrations.
        var deploys = state.Deploys.GetValueOrDefault(stack) is { } last ? last.Earlier.Prepend(last.Status) : [];
        return deploys.Select(deploy => deploy.StartedAt).Append(first).Min() > since;
    }

    /// <summary>Nothing was lost, or the volume has gone on from the copy that the former primary has kept of that epoch.</summary>
    private static bool HasWrites(OwnedVolume volume, ClusterProblem loss)
    {
        if (volume.Origin.LostNothing)
            return volume.Origin.FencedAt == loss.Since;
        if (!volume.IsActive || VolumeCopyNames.ParseDivergedEpoch(volume.Origin.Copy) is not { } epoch)
            return false;

        // A copy of an earlier volume with this name can have the same number.
        var isOrphan = volume.FormerCopies.Any(
            copy => copy.Node == volume.Primary && copy.Epoch == epoch && copy.KeptAs != volume.Origin.Copy);
        var isOfLoss = loss.Argument("former") == volume.Primary.Value
            && loss.Argument("epoch") == epoch.ToString(CultureInfo.InvariantCulture);
        return isOfLoss && !isOrphan;
    }

    /// <summary>A deploy records its losses at its start, and may change its services only after a migration.</summary>
    private static bool IsChanging(ClusterState state, string? stack) =>
        state.Deploys.GetValueOrDefault(stack ?? "") is { Pending: not null, Status.HasEnded: false };

    /// <summary>The index has no name that is a template, so the services of the stack are read too.</summary>
    private static IEnumerable<Service> ListUsers(ClusterState state, ClusterProblem loss) =>
        state.ServiceIndex.References.Mounting(loss.Subject).Select(use => state.Services.GetValueOrDefault(use.Service)).OfType<Service>()
            .Concat(state.ServiceIndex.InStack(loss.Stack ?? ""));

    private static bool Mounts(Service service, ClusterProblem loss) => service is { IsPruned: false, PendingDelete: false }
        && VolumeMounts.All(service.Spec.TaskTemplate).Any(mount => mount.Source == loss.Subject);
}
