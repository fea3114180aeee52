using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Serves the primary's calls on a standby or a move's target: grants leases and receives copies.</summary>
internal sealed class CopyReceiver(VolumeContext volume)
{
    private readonly VolumeServices services = volume.Services;
    private readonly Lock guard = new();
    private TimeSpan grantedUntil;
    private long calls;
    private int waitingCalls;
    private volatile VolumeAncestor? unchanged;

    internal StandbyStops Stops { get; } = new(volume);

    /// <summary>A copy waits for the <see cref="Lock"/>.</summary>
    internal bool IsCallWaiting => Volatile.Read(ref waitingCalls) > 0;

    /// <summary>Held for every use of the received copy and of the staged data.</summary>
    internal AsyncLock Lock { get; } = new();

    /// <summary>The rest of the last lease. It no longer grows after the node has ceased to be a standby.</summary>
    internal TimeSpan Granted
    {
        get
        {
            lock (guard)
                return (grantedUntil - services.BootTime()).Clamp();
        }
    }

    /// <summary>The last daemon may have granted a lease just before it ended.</summary>
    internal void Recover()
    {
        lock (guard)
            grantedUntil = services.BootTime() + volume.State.Current.MaxGrant;
    }

    /// <summary>The reason why the request is refused, by the newest record or by the stored one; null: it is accepted.</summary>
    internal string? Refusal(NodeId caller, VolumePeerRequest request) =>
        ReceivePlan.Refusal(volume.Newest, caller, request) ?? ReceivePlan.Refusal(volume.Stored, caller, request);

    /// <summary>Returns the reason for a refusal; null: the lease is granted.</summary>
    internal string? Grant(NodeId caller, VolumePeerRequest request, TimeSpan lease)
    {
        volume.State.Update(state => lease > state.MaxGrant ? state with { MaxGrant = lease } : state);
        lock (guard)
        {
            if (Refusal(caller, request) is { } refusal)
                return refusal;
            var until = services.BootTime() + lease;
            grantedUntil = until > grantedUntil ? until : grantedUntil;
            return null;
        }
    }

    /// <summary>
    /// Takes the primary's word that its data is still that of a copy. False: the received copy is another one, or damaged.
    /// </summary>
    internal bool TryConfirm(NodeId caller, VolumePeerRequest request)
    {
        if (Refusal(caller, request) is not null)
            return false;
        if (request.IsStopping)
            Stops.Add(caller);
        var stops = Stops.Count;
        if (request.Unchanged is not { } copy || !volume.Folder.HasCopy || !Holds(request, copy))
            return false;
        unchanged = copy;
        Stops.Clear(request, stops);
        return true;
    }

    /// <summary>The last instant at which the primary is known to have had the data of this copy, if that is after its own.</summary>
    internal DateTimeOffset? FindUnchangedUntil(CopyMark mark) =>
        unchanged is { } copy && (copy.Epoch, copy.Sequence) == (mark.Epoch, mark.Sequence) ? copy.SnapshotTime : null;

    /// <summary>Receives one copy. The primary sends one at a time, so a later call ends this one: its connection is dead.</summary>
    internal Task ReceiveAsync(NodeId caller, VolumePeerRequest request, Stream stream, CancellationToken stop)
    {
        var call = Interlocked.Increment(ref calls);
        volume.Changed.NotifyAll();
        return volume.Changed.RunWhileAsync(() => Interlocked.Read(ref calls) == call && Refusal(caller, request) is null, async ends =>
        {
            var heldLock = await AcquireLockAsync(ends);
            try
            {
                if (await PrepareAsync(request, ends) is { } refusal)
                {
                    await VolumePeers.WriteAsync(stream, refusal, ends);
                    return;
                }

                await services.Commits.ReceiveAsync(
                    caller, request, volume.Folder.ReceivedCopy, commit => AcceptAsync(caller, request, stream, commit, ends), ends);
            }
            finally
            {
                heldLock.Dispose();
                volume.Wake();
            }
        }, stop);
    }

    /// <summary>Makes a local volume of the received copy. The caller has the <see cref="Lock"/>.</summary>
    internal async Task KeepReceivedAsync()
    {
        var (mark, role) = (volume.Folder.ReceivedCopy.Mark, volume.Newest);
        // With the present record's id, so that it is reported even if the copy is of an earlier record.
        var copy = new KeptCopy(
            volume.Name, role?.Record.Id ?? mark?.VolumeId ?? "", mark?.Epoch ?? role?.OrderToKeep?.Epoch ?? 0, FormerCopyKind.Diverged);
        var kept = new StoredVolume { Name = volume.Name, Created = mark?.SnapshotTime ?? services.Time.GetUtcNow(), Kept = copy };
        volume.Folder.StageReceived(kept);
        services.Log.CopyKept(volume.Name, await services.Store.KeepCopyAsync(volume.Folder.Staging, kept, copy));
    }

    private bool Holds(VolumePeerRequest request, VolumeAncestor copy) =>
        volume.Folder.OpenedCopy is { Mark: { } mark, IsDamaged: false }
        && (mark.VolumeId, mark.Epoch, mark.Sequence) == (request.Id, copy.Epoch, copy.Sequence);

    private async Task<IDisposable> AcquireLockAsync(CancellationToken stop)
    {
        Interlocked.Increment(ref waitingCalls);
        try
        {
            return await Lock.AcquireAsync(stop);
        }
        finally
        {
            Interlocked.Decrement(ref waitingCalls);
        }
    }

    private async Task AcceptAsync(NodeId caller, VolumePeerRequest request, Stream stream, Func<Task>? commit, CancellationToken stop)
    {
        var stops = Stops.Count;
        volume.Folder.ReceivedCopy.Folder.Prepare = PrepareIndex;
        await VolumePeers.WriteAsync(stream, new VolumePeerReply(null), stop);
        await services.Engine.ReceiveAsync(
            volume.Folder.ReceivedCopy, stream, copy => ReceivePlan.Admits(volume.Newest, caller, request, copy), commit, stop);
        volume.State.Update(state => state with { HasGroupSnapshot = true });
        Stops.Clear(request, stops);
    }

    /// <summary>The index of a shared folder would keep deleted files, so a standby has none unless it is a move's target.</summary>
    private bool PrepareIndex(SpaceGuard space, CancellationToken stop)
    {
        var index = new GfidIndex(volume.Folder.ReceivedCopy.Folder.Data);
        var isWanted = volume.Newest is { IsTarget: true, Record.Share: not null };
        if (isWanted)
            index.BuildAhead(space, stop);
        else if (index.Exists)
            index.Delete();
        return isWanted;
    }

    /// <summary>False: the copy has to wait. A received copy that the primary does not confirm is kept, and a full copy follows.</summary>
    private async Task<bool> TryReleaseCopyAsync(VolumePeerRequest request, CancellationToken stop)
    {
        if (volume.Folder.ReceivedCopy.Mark is not { } mark || volume.Newest is not { } role)
            return true;
        if (FormerCopyPlan.FindOverwritten(role, request, mark) is not { } received)
            return true;
        if (await volume.Confirmer.ConfirmAsync(role, received, stop) is not null)
            return true;
        if (volume.Confirmer.ListUnconfirmed(role).GetValueOrDefault(received.Copy) is not { } failed)
            return false;
        if (!FormerCopyPlan.MustKeepReceived(failed))
            return false;
        await KeepReceivedAsync();
        return true;
    }

    /// <summary>Returns the reply of a node that does not receive the copy; null: it is ready.</summary>
    private async Task<VolumePeerReply?> PrepareAsync(VolumePeerRequest request, CancellationToken stop)
    {
        if (volume.Newest is { IsTarget: true, Record.Move.IsStopping: false }
            && await volume.Containers.DescribeManualWriterAsync(stop) is { } writer)
            return new(writer);

        // The managers learn of a changed installation some seconds later.
        if (volume.Newest is { IsTarget: true, Record.Share: not null } && services.Shares is { } shares
            && await shares.Host.FindServerError() is { } unable)
            return new($"its GlusterFS cannot serve the folder: {unable}");
        try
        {
            await CopySeed.RunAsync(volume, request, stop);
            if (volume.Stored is { IsStandby: true } role
                && AncestryPlan.FindRefusing(request, role.Node, volume.Folder.ReceivedCopy.Mark) is { } newer)
                return new("it has a newer copy") { Newer = newer };
            if (volume.Folder.ReceivedCopy.Mark is { } mark && !AncestryPlan.Supersedes(request, volume.Stored!.Node, mark))
                await KeepReceivedAsync();
            if (!await TryReleaseCopyAsync(request, stop))
                return new("it is still comparing its copy with the data that has taken over");
            if (!volume.State.Current.Ancestors.SequenceEqual(request.Ancestors))
                volume.State.Update(state => state with { Ancestors = request.Ancestors });
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or VolumeException)
        {
            return new(e.Message);
        }
    }
}
