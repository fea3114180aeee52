using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// Compares the copy that a former primary keeps after a failover with the data that has taken over, and deletes it if it has nothing else.
/// </summary>
internal sealed class FormerCopyComparer(VolumeContext volume)
{
    private readonly VolumeServices services = volume.Services;

    /// <summary>Runs until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var due = await volume.Changed.UntilAsync(FindDue, stop);
            await volume.Changed.RunWhileAsync(() => FindDue() == due, ends => services.Work.UntilDoneAsync(
                $"comparing the former copy of volume {volume.Name}", () => CompareAsync(due, ends), ends), stop);
        }
    }

    private CopyComparison? FindDue() => volume.Newest is { } role && FormerCopyPlan.MayHaveEqualCopy(role)
        ? FormerCopyPlan.FindComparison(role, services.Store.KeptCopiesOf(volume.Name), services.Groups.Roles)
        : null;

    /// <summary>An operator may have written the copy since the first comparison, so a deletion has its own.</summary>
    private async Task CompareAsync(CopyComparison due, CancellationToken stop)
    {
        if (!due.Deletes)
            await MarkAsync(await IsEqualAsync());
        else if (await services.Store.DiscardKeptAsync(due.Name, IsEqualAsync, stop))
            services.Log.EqualCopyDeleted(volume.Name, due.Name);
        else if (FindDue() == due)
            await MarkAsync(isEqual: false);
        volume.Wake();

        Task<bool> IsEqualAsync() => services.Engine.IsEqualAsync(volume, due, stop);

        Task MarkAsync(bool isEqual) => services.Store.AmendAsync(
            due.Name, local => local.Kept is { } copy ? KeptVolumePlan.Mark(local, copy with { IsEqual = isEqual }) : local);
    }
}

/// <summary>The comparison of a kept copy that is due.</summary>
/// <param name="Name">The local volume.</param>
/// <param name="Fingerprint">That of the data with which the present epoch began.</param>
/// <param name="SnapshotTime">That data's instant, by this node's clock.</param>
internal sealed record CopyComparison(string Name, string Fingerprint, DateTimeOffset SnapshotTime, bool Deletes);
