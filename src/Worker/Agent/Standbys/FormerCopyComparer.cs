using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Compares the copy that a former primary keeps after a failover with the data that has taken over, and deletes it if it has nothing else.
/// It also finds the copy's last write, which may be later than the failover.
/// </summary>
internal sealed class FormerCopyComparer(VolumeContext volume)
{
    private readonly VolumeServices services = volume.Services;

    /// <summary>Runs until cancelled.</summary>
    internal Task RunAsync(CancellationToken stop) => Task.WhenAll(SearchAllAsync(stop), CompareAllAsync(stop));

    private async Task SearchAllAsync(CancellationToken stop)
    {
        while (true)
        {
            var name = await volume.Changed.UntilAsync(() => FindUnsearched(volume.Newest), stop);
            await volume.Changed.RunWhileAsync(() => FindUnsearched(volume.Newest) == name, ends => services.Work.UntilDoneAsync(
                $"searching the former copy of volume {volume.Name}", () => SearchAsync(name, ends), ends), stop);
        }
    }

    private string? FindUnsearched(VolumeRole? role) => role is not null && FormerCopyPlan.HasFailedOverFrom(role)
        ? FormerCopyPlan.FindUnsearched(role, services.Store.KeptCopiesOf(volume.Name))
        : null;

    private async Task SearchAsync(string name, CancellationToken stop)
    {
        var last = await services.Engine.FindLastWriteAsync(services.Store.MountpointOf(name), stop);
        var writes = new LateWrites(last, services.Time.GetUtcNow());
        await services.Store.AmendAsync(
            name, local => local.Kept is { } copy ? local with { Kept = copy with { Writes = writes } } : local);
        volume.Wake();
    }

    private async Task CompareAllAsync(CancellationToken stop)
    {
        while (true)
        {
            var due = await volume.Changed.UntilAsync(() => FindDue(), stop);
            await volume.Changed.RunWhileAsync(() => FindDue() == due, ends => services.Work.UntilDoneAsync(
                $"comparing the former copy of volume {volume.Name}", () => CompareAsync(due, ends), ends), stop);
        }
    }

    private CopyComparison? FindDue() => FindDue(volume.Newest);

    private CopyComparison? FindDue(VolumeRole? role) =>
        role is not null && FormerCopyPlan.MayHaveEqualCopy(role) && FindUnsearched(role) is null
            ? FormerCopyPlan.FindComparison(role, services.Store.KeptCopiesOf(volume.Name), services.Groups.Roles)
            : null;

    /// <summary>The fingerprint is from the standby's list of hashes, so the primary's bytes have to agree too.</summary>
    private async Task CompareAsync(CopyComparison due, CancellationToken stop)
    {
        if (due.Deletes)
            await DeleteAsync(due, stop);
        else
            await MarkAsync(due, await services.Engine.IsEqualAsync(volume, due, stop) && await IsHeldAsync(due, stop));
        volume.Wake();
    }

    /// <summary>Asks until the primary has confirmed the copy, or has refused it for good.</summary>
    private async Task<bool> IsHeldAsync(CopyComparison due, CancellationToken stop)
    {
        while (true)
        {
            var role = await volume.Changed.UntilAsync(() => volume.Newest is var now && FindDue(now) == due ? now : null, stop);
            if (await ConfirmAsync(role, due, stop) is not null)
                return true;
            if (volume.Confirmer.ListUnconfirmed(role).GetValueOrDefault(due.Name) is not { } failed)
                continue; // a new record has ended the call
            if (failed.IsFinal)
                return false;
            await volume.Changed.UntilAsync(() => !ReferenceEquals(volume.Newest, role), failed.RetryAfter, services.Time, stop);
        }
    }

    /// <summary>
    /// An operator may have written the copy since the first comparison, so a deletion has its own. That reads the whole copy. So the
    /// primary confirms before it, which saves the read while the primary is down, and again after it.
    /// </summary>
    private async Task DeleteAsync(CopyComparison due, CancellationToken stop)
    {
        var isEqual = await IsHeldAsync(due, stop);
        if (isEqual && await services.Store.DiscardKeptAsync(due.Name, CheckAsync, stop))
            services.Log.EqualCopyDeleted(volume.Name, due.Name);
        else if (!isEqual)
            await MarkAsync(due, isEqual: false);

        async Task<CopyConfirmation?> CheckAsync(StoredVolume _, CancellationToken ends)
        {
            isEqual = await services.Engine.IsEqualAsync(volume, due, ends);
            return isEqual && volume.Newest is { } role && FindDue(role) == due ? await ConfirmAsync(role, due, ends) : null;
        }
    }

    private Task<CopyConfirmation?> ConfirmAsync(VolumeRole role, CopyComparison due, CancellationToken stop) =>
        volume.Confirmer.ConfirmAsync(role, new(due.Name, role.Record.Epoch - 1, role.Record.Primary) { IsEqual = true }, stop);

    private Task MarkAsync(CopyComparison compared, bool isEqual) => services.Store.AmendAsync(
        compared.Name, local => local.Kept is { } copy ? KeptVolumePlan.Mark(local, copy with { IsEqual = isEqual }) : local);
}

/// <summary>The comparison of a kept copy that is due.</summary>
/// <param name="Name">The local volume.</param>
/// <param name="Fingerprint">That of the data with which the present epoch began.</param>
/// <param name="SnapshotTime">That data's instant, by this node's clock.</param>
internal sealed record CopyComparison(string Name, string Fingerprint, DateTimeOffset SnapshotTime, bool Deletes);
