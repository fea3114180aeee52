using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>The data of one volume that a node has on its disk now.</summary>
/// <param name="Id">The record's.</param>
internal sealed record HeldCopies(string Id)
{
    /// <summary>The epoch and the ancestry of the active data, as a copy to the caller would name them. Null: there is none.</summary>
    public VolumePeerRequest? Active { get; init; }

    /// <summary>The names of the diverged copies.</summary>
    public IReadOnlyList<string> Kept { get; init => field = value ?? []; } = [];

    /// <summary>False: the node is of 0.15.0, which ignores <see cref="VolumePeerRequest.Read"/>.</summary>
    public bool ReadsFiles { get; init; }

    /// <summary>The result of <see cref="VolumePeerRequest.Read"/>.</summary>
    public PartComparison? Comparison { get; init; }

    /// <summary>
    /// It does not wait for the volume's operations in the store: a copy that holds them up may be waiting for the caller to free space.
    /// </summary>
    /// <param name="volume">Null: the node has no role in the volume.</param>
    /// <exception cref="IOException">The caller may not ask, or the data cannot be opened.</exception>
    internal static async Task<HeldCopies> ReadAsync(
        VolumeContext? volume, NodeId caller, VolumePeerRequest request, CancellationToken stop)
    {
        var held = List(volume, caller, request.Id) with { ReadsFiles = true };
        if (volume is null || request.Read is not { } read)
            return held;
        var hasData = read.KeptAs is null ? held.Active is not null : held.Kept.Contains(read.KeptAs, StringComparer.Ordinal);
        if (!hasData)
            return held;
        var hasRole = volume.Newest is { } role && (caller == role.Node || role.Assignment.Addresses?.ContainsKey(caller.Value) == true);
        if (!hasRole)
            throw new IOException($"node {caller} has no role in the volume");

        var tree = volume.Services.Store.MountpointOf(read.KeptAs ?? volume.Name);
        var comparison = await volume.Services.Engine.ComparePartsAsync(tree, read.Parts, stop);
        if (read.IsEqual && comparison.Differs is { } damage)
            await ReportDamageAsync(volume, request, damage);
        return held with { Comparison = comparison };
    }

    /// <summary>The caller's copy has the fingerprint with which this data began, so this data is the damaged one.</summary>
    private static async Task ReportDamageAsync(VolumeContext volume, VolumePeerRequest request, string damage)
    {
        await volume.Services.Store.AmendAsync(volume.Name, local =>
            local.Owner is { Damage: null } owner && (owner.Id, owner.Epoch) == (request.Id, request.Epoch)
                ? local with { Owner = owner with { Damage = damage } }
                : local);
        volume.Wake();
    }

    private static HeldCopies List(VolumeContext? volume, NodeId caller, string id)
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
            Ancestors = owner.Ancestors, LastSent = AncestryPlan.LastSent(owner.Sent, unrecorded, caller), WasRead = owner.WasRead,
        };
    }

    private static bool IsOnDisk(VolumeView view) => Directory.Exists(view.Mountpoint);
}
