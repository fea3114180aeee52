using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The data of one volume that a node has on its disk now.</summary>
/// <param name="Id">The record's. With it the message is never empty, and so never absent like that of an older release.</param>
internal sealed record HeldCopies(string Id)
{
    /// <summary>The epoch and the ancestry of the active data, as a copy to the caller would name them. Null: there is none.</summary>
    public VolumePeerRequest? Active { get; init; }

    /// <summary>The names of the diverged copies.</summary>
    public IReadOnlyList<string> Kept { get; init => field = value ?? []; } = [];

    /// <summary>
    /// It does not wait for the volume's operations in the store: a copy that holds them up may be waiting for the caller to free space.
    /// </summary>
    /// <param name="volume">Null: the node has no role in the volume.</param>
    internal static HeldCopies Read(VolumeContext? volume, NodeId caller, string id)
    {
        if (volume is null || volume.Services.Conditions.Current.Any(condition => condition.IsFailureOf(DiskUses.Volumes)))
            return new(id);
        var kept = volume.Services.Store.KeptCopiesOf(volume.Name)
            .Where(view => view.Volume.Kept is { Kind: FormerCopyKind.Diverged } copy && copy.Id == id);
        return new(id) { Active = ReadActive(volume, caller, id), Kept = [.. kept.Where(IsOnDisk).Select(view => view.Volume.Name)] };
    }

    private static VolumePeerRequest? ReadActive(VolumeContext volume, NodeId caller, string id)
    {
        var role = volume.Newest;
        if (volume.Services.Store.Find(volume.Name) is not { Volume.Owner: { } owner } local || owner.Id != id)
            return null;
        var wentBack = volume.FindNewer(role, owner).Count > 0;
        if (wentBack || !IsOnDisk(local))
            return null;
        var state = volume.State.Current;
        var now = volume.Services.Time.GetUtcNow();
        var unrecorded = new VolumeAncestor(owner.Epoch, state.MaxUnrecordedSequence ?? state.MaxSequence, now);
        return new(volume.Name, id, owner.Epoch)
        {
            Ancestors = owner.Ancestors, LastSent = AncestryPlan.LastSent(owner.Sent, unrecorded, caller),
        };
    }

    private static bool IsOnDisk(VolumeView view) => Directory.Exists(view.Mountpoint);
}
