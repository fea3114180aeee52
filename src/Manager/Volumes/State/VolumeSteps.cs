using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Applies the leader's decisions on owned volumes, and the nodes' reports.</summary>
internal static class VolumeSteps
{
    internal static void Edit(Draft draft, EditVolumes command)
    {
        if (command.Volumes.DistinctBy(volume => volume.Name, StringComparer.Ordinal).Count() < command.Volumes.Count
            || !command.Volumes.All(volume => IsCurrent(draft, volume) && VolumeEdits.IsValid(draft.State, volume)))
            return;
        foreach (var volume in command.Volumes)
            Put(draft, volume, command.Revision);
    }

    internal static void Report(Draft draft, ReportVolumes command)
    {
        foreach (var (node, report) in command.Reports)
        {
            if (VolumeReports.FindRecord(draft.State, report) is not { } volume)
                continue;
            if (VolumeReports.Merge(draft.State, volume, node, report) is not { } merged)
                draft.Remove(StoredKinds.Volumes, volume.Name);
            else if (!StateJson.Same(volume, merged, StateJson.OwnedVolume))
                Put(draft, merged);
        }
    }

    internal static void Adopt(Draft draft, AdoptVolumeEpochs command)
    {
        foreach (var known in command.Epochs)
        {
            if (EpochAdoption.Merge(draft.State, command.NodeId, known) is { } merged)
                Store(draft, merged, revision: null);
        }
    }

    /// <summary>Every write of a record goes through here, except the adoption of an epoch that an earlier leader began.</summary>
    internal static void Put(Draft draft, OwnedVolume volume, string? revision = null)
    {
        Invariant.Assert(VolumeEdits.IsValid(draft.State, volume), "a volume's roles change only by its protocol");
        Store(draft, volume, revision);
    }

    private static void Store(Draft draft, OwnedVolume volume, string? revision) =>
        draft.Put(StoredKinds.Volumes, volume with { Revision = revision ?? FormattableString.Invariant($"{draft.Version.Index}") });

    /// <summary>The record is as the leader saw it. A primary that is replaced because it is down has not been back since.</summary>
    private static bool IsCurrent(Draft draft, OwnedVolume planned)
    {
        var stored = draft.State.Volumes.GetValueOrDefault(planned.Name);
        if (stored?.Revision != planned.Revision)
            return false;

        // Only an edit gives a revoked lease back, and that changes the revision.
        if (stored?.LeaseRevokedAt is not null)
            return true;
        return stored?.Loss is not { } loss || planned.Epoch == stored.Epoch || !draft.Nodes.TryGetValue(stored.Primary, out var node)
            || (node.Status.State == NodeState.Down && node.Status.SilentSince == loss.SilentSince);
    }
}
