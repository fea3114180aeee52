using System.Diagnostics;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.ProjectFiles;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Reads the facts of one volume from the host, and carries out the steps of <see cref="VolumeStepPlan"/>.</summary>
internal sealed class VolumeStepExecutor(VolumeContext volume, VolumeLease lease, CopyReceiver receiver, RestoreDownloader downloader)
{
    private readonly VolumeServices services = volume.Services;
    private readonly VolumeStore store = volume.Services.Store;
    private readonly OwnedVolumeFolder folder = volume.Folder;

    /// <summary>The facts without those of the received copy and the staged data.</summary>
    internal async Task<VolumeFacts> ObserveAsync(VolumeRole? role, CancellationToken stop)
    {
        var local = await store.InspectAsync(volume.Name, stop);
        return new()
        {
            Name = volume.Name, Role = role, Local = local, State = volume.State.Current,
            Now = services.Time.GetUtcNow(), IsStored = ReferenceEquals(role, volume.Stored),
            Kept = store.KeptCopiesOf(volume.Name), Granted = receiver.Granted, HoldsLease = lease.IsHeld,
            DownloadError = downloader.ErrorOf(role), Download = downloader.ProgressOf(role), IsStopping = services.IsStopping,
            NewerCopies = volume.FindNewer(role, local?.Volume.Owner), Unconfirmed = volume.Confirmer.ListUnconfirmed(role),
        };
    }

    /// <summary>The caller has the receiver's lock.</summary>
    internal VolumeFacts WithReceived(VolumeFacts facts) => facts with
    {
        ReceivedCopy = folder.HasCopy ? folder.ReceivedCopy.Mark : null, HasCopy = folder.HasCopy,
        CopyHasFiles = folder.HasCopy && folder.ReceivedCopy.HasFiles, Staged = folder.Staged,
    };

    internal async Task DoAsync(VolumeStep step, VolumeFacts facts, CancellationToken stop)
    {
        switch (step.Action)
        {
            case VolumeStepKind.StoreRecord:
                volume.State.Update(state => WithRole(state, facts.Role!));
                volume.Stored = facts.Role;
                break;
            case VolumeStepKind.KillContainers:
                await volume.Containers.KillAllAsync(stop);
                break;
            case VolumeStepKind.Claim:
                var record = facts.Role!.Record;
                var owner = new VolumeOwner(record.Id, record.Epoch) { IsReclaimed = record.IsActive };
                await store.ClaimAsync(new() { Name = volume.Name, Labels = LabelsOf(record) }, owner);
                break;
            case VolumeStepKind.StageReceived:
                await StageReceivedAsync(facts, facts.ReceivedCopy!, stop);
                break;
            case VolumeStepKind.StageKept:
                await store.WithdrawAsync(step.Name!, folder.StageKept);
                break;
            case VolumeStepKind.StageBackup when !folder.HasDownload:
                volume.State.Update(state => state with { Download = null });
                volume.Wake();
                break;
            case VolumeStepKind.StageBackup:
                folder.StageDownload(NewVolume(facts, facts.State.Download!.SnapshotTime, []));
                break;
            case VolumeStepKind.Install:
                Invariant.Assert(facts is { IsStored: true, Role.IsPrimary: true, Local: null }, "only a stored epoch gets its data");
                Invariant.Assert(
                    facts.Role!.Record.Origin.Kind == VolumeOriginKind.Move || receiver.Granted <= TimeSpan.Zero,
                    "a standby takes over only after the lease that it has granted");
                var staged = facts.Staged!.Owner is null ? NewVolume(facts, dataFrom: null, []) : facts.Staged;
                if (facts.Role.Record.Origin.Kind == VolumeOriginKind.Failover)
                    staged = staged with { Owner = staged.Owner! with { TakenOverAt = services.Time.GetUtcNow() } };
                if (!ReferenceEquals(staged, facts.Staged))
                    folder.Staging.Save(staged);
                await store.InstallAsync(folder.Staging, folder.Staged!);
                break;
            case VolumeStepKind.StoreActive:
                volume.State.Update(state => state with { ActiveEpoch = facts.Role!.Record.Epoch });
                services.Log.VolumeActive(volume.Name, facts.Role!.Record.Epoch, facts.Role.Record.Origin.Kind);
                break;
            case VolumeStepKind.Retire:
                await RetireAsync(facts.Role!.Record, step.Copy!, stop);
                break;
            case VolumeStepKind.Release:
                await store.AmendAsync(volume.Name, local => local with { Owner = null, FormerOwner = local.Owner });
                break;
            case VolumeStepKind.DiscardEmpty:
                await store.DiscardEmptyAsync(volume.Name);
                break;
            case VolumeStepKind.DiscardSource:
                if (await store.DiscardKeptAsync(step.Name!, volume.Confirmer.ConfirmSourceAsync, stop))
                    services.Log.SourceDeleted(volume.Name, step.Name!);
                break;
            case VolumeStepKind.KeepStaged:
                services.Log.CopyKept(volume.Name, await store.KeepCopyAsync(folder.Staging, facts.Staged!, step.Copy!));
                break;
            case VolumeStepKind.KeepReceived:
                await receiver.KeepReceivedAsync();
                break;
            case VolumeStepKind.DeleteReceived:
                if (await volume.Confirmer.ConfirmAsync(facts.Role!, step.Redundant!, stop) is { } confirmation)
                    folder.DeleteReceived(confirmation);
                break;
            case VolumeStepKind.DeleteEmptyCopy:
                folder.DeleteEmptyCopy();
                break;
            case VolumeStepKind.MarkKept:
                await store.AmendAsync(
                    step.Name!, kept => kept.Kept is { Kind: FormerCopyKind.Source } ? KeptVolumePlan.Mark(kept, step.Copy!) : kept);
                break;
            case VolumeStepKind.EndLease:
                await lease.EndAsync();
                break;
            case VolumeStepKind.Forget:
                using (await downloader.Lock.AcquireAsync(stop))
                    folder.Delete();
                services.Folders?.Forget(volume.Name);
                volume.State.Delete();
                volume.Stored = null;
                break;
            default:
                throw new UnreachableException();
        }
    }

    /// <summary>A copy without a write is deleted. The leader's word is not enough for that: it lacks the last seconds.</summary>
    private async Task RetireAsync(OwnedVolume record, KeptCopy copy, CancellationToken stop)
    {
        var isUnwritten = false;
        if (services.Folders is { } folders)
        {
            var (files, stack) = (folders[volume.Name], FilesJob.StackOf(record));
            await files.EndTrialsAsync(stack, stop);
            isUnwritten = record.Origin.WasUnwritten && await files.IsWrittenAsync(stack, stop) == false;
        }

        var kept = await store.RetireAsync(copy);
        var isDeleted = isUnwritten && await store.DiscardUnwrittenAsync(new NoWrites(kept));
        if (!isDeleted)
            services.Log.CopyKept(volume.Name, kept);
    }

    /// <summary>Damaged data has no ancestors, so that the other standbys keep their intact copies.</summary>
    private async Task StageReceivedAsync(VolumeFacts facts, CopyMark mark, CancellationToken stop)
    {
        var isFailover = facts.Role!.Record.Origin.Kind == VolumeOriginKind.Failover;
        var damage = isFailover ? await services.Engine.FindDamageAsync(folder.ReceivedCopy, stop) : null;
        var next = NewVolume(
            facts, isFailover ? mark.SnapshotTime : null, damage is null ? AncestryPlan.AncestorsAfter(facts.State.Ancestors, mark) : []);
        var until = isFailover ? receiver.FindUnchangedUntil(mark) : null;
        var fingerprint = isFailover && damage is null ? services.Engine.FindFingerprint(folder.ReceivedCopy) : null;
        var wasRead = isFailover && services.Engine.WasRead(folder.ReceivedCopy);
        var owner = next.Owner! with { Damage = damage, UnchangedUntil = until, Fingerprint = fingerprint, WasRead = wasRead };
        folder.StageReceived(next with { Owner = owner });
    }

    private static VolumeState WithRole(VolumeState state, VolumeRole role)
    {
        var record = role.Record;
        if (state.Role?.Record.Id != record.Id)
            state = new() { IsLeased = state.IsLeased };
        return state with
        {
            Role = role with { Assignment = role.Assignment with { BackupPassword = null, BackupEnv = null, RestoreAccess = null } },
            ActiveEpoch = role.IsPrimary && record.IsActive ? record.Epoch : state.ActiveEpoch,
            SwappedEpoch = role.IsStandby && state.Role is { IsPrimary: true } former ? former.Record.Epoch : state.SwappedEpoch,

            // After a move has been taken back, containers may write again.
            Completed = state.Completed is { } done && done.Epoch == record.Epoch
                && !(record.Move is { IsFinal: true } move && move.Number == done.Number) ? null : state.Completed,
        };
    }

    private static IReadOnlyDictionary<string, string> LabelsOf(OwnedVolume record) => (record.Options ?? new()).Labels;

    private StoredVolume NewVolume(VolumeFacts facts, DateTimeOffset? dataFrom, IReadOnlyList<VolumeAncestor> ancestors) => new()
    {
        Name = volume.Name, Created = facts.Now, Labels = LabelsOf(facts.Role!.Record),
        Owner = new(facts.Role.Record.Id, facts.Role.Record.Epoch) { DataFrom = dataFrom, Ancestors = ancestors },
    };
}
