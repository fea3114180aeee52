using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>
/// Makes the source of a move the received copy, on a node that has swapped roles with its standby. So a reboot costs no full copy, and
/// leaves none behind. It happens only when the new primary calls, whose data is verified to have all writes of the source.
/// </summary>
internal static class CopySeed
{
    /// <summary>The new primary may call before this node has retired its data.</summary>
    private static readonly TimeSpan RetireTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The caller has the receiver's lock.</summary>
    internal static async Task RunAsync(VolumeContext volume, VolumePeerRequest request, CancellationToken stop)
    {
        var (services, received) = (volume.Services, volume.Folder.ReceivedCopy);
        if (volume.State.Current.SwappedEpoch is not (> 0 and var epoch))
            return;
        await services.Admissions.UntilAsync(
            () => services.Store.Find(volume.Name)?.Volume.Owner is null, RetireTimeout, services.Time, stop);
        var source = services.Store.KeptCopiesOf(volume.Name).FirstOrDefault(view => view.Users.Count == 0
            && view.Volume.Kept is { Kind: FormerCopyKind.Source } copy && (copy.Id, copy.Epoch) == (request.Id, epoch));
        if (source is not null && request.Epoch == epoch + 1
            && request.Ancestors.Where(ancestor => ancestor.Epoch == epoch).MaxBy(ancestor => ancestor.Sequence) is { } final)
        {
            // After a failure the source stays, and the copy is a full one.
            await services.Work.TryAsync("reusing the source of a move", () => services.Store.WithdrawAsync(source.Volume.Name, folder =>
            {
                if (Directory.Exists(folder.Data)) // else a crash came between these two steps
                    received.Adopt(folder.Data, new(request.Id, epoch, final.Sequence, CopyKind.Snapshot, final.SnapshotTime));
                folder.Delete(new NoWrites(source.Volume.Name)); // its files are the received copy now
            }), stop);
        }

        volume.State.Update(state => state with { SwappedEpoch = 0 });
    }
}
