using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Serves the primary's calls on a standby or a move's target: grants leases and receives copies.</summary>
internal sealed class ReplicaReceiver(VolumeContext volume) : IDisposable
{
    private readonly VolumeServices services = volume.Services;
    private readonly Lock guard = new();
    private TimeSpan grantedUntil;
    private long calls;

    /// <summary>Held for every use of the replica and of the staged data.</summary>
    internal SemaphoreSlim Turn { get; } = new(1, 1);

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

    /// <summary>Receives one copy. The primary sends one at a time, so a later call ends this one: its connection is dead.</summary>
    internal Task ReceiveAsync(NodeId caller, VolumePeerRequest request, Stream stream, CancellationToken stop)
    {
        var call = Interlocked.Increment(ref calls);
        volume.Changed.NotifyAll();
        return volume.Changed.RunWhileAsync(() => Interlocked.Read(ref calls) == call && Refusal(caller, request) is null, async ends =>
        {
            await Turn.WaitAsync(ends);
            try
            {
                var refusal = await PrepareAsync(request, ends);
                await VolumePeers.WriteAsync(stream, new VolumePeerReply(refusal), ends);
                if (refusal is not null)
                    return;
                await volume.Folder.Replica.ReceiveAsync(stream, copy => ReceivePlan.Admits(volume.Newest, caller, request, copy), ends);
            }
            finally
            {
                Turn.Release();
                volume.Wake();
            }
        }, stop);
    }

    /// <summary>Makes a local volume of the replica. The caller has the <see cref="Turn"/>.</summary>
    internal async Task KeepReplicaAsync()
    {
        var (mark, role) = (volume.Folder.Replica.Mark, volume.Newest);
        // With the present record's id, so that it is reported even if the copy is of an earlier record.
        var copy = new KeptCopy(
            volume.Name, role?.Record.Id ?? mark?.VolumeId ?? "", mark?.Epoch ?? role?.OrderToKeep?.Epoch ?? 0, FormerCopyKind.Diverged);
        var kept = new StoredVolume { Name = volume.Name, Created = mark?.Instant ?? services.Time.GetUtcNow(), Kept = copy };
        volume.Folder.StageReplica(kept);
        services.Log.CopyKept(volume.Name, await services.Store.KeepCopyAsync(volume.Folder.Staging, kept, copy));
    }

    public void Dispose() => Turn.Dispose();

    /// <summary>Returns the reason why the node cannot receive a copy; null: it is ready.</summary>
    private async Task<string?> PrepareAsync(VolumePeerRequest request, CancellationToken stop)
    {
        if (volume.Newest is { IsTarget: true, Record.Move.IsStopping: false }
            && await volume.Containers.DescribeManualWriterAsync(stop) is { } writer)
            return writer;
        try
        {
            if (volume.Folder.Replica.Mark is { } mark && !ReceivePlan.Supersedes(request, mark))
                await KeepReplicaAsync();
            if (!volume.State.Current.Ancestors.SequenceEqual(request.Ancestors))
                volume.State.Update(state => state with { Ancestors = request.Ancestors });
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or VolumeException)
        {
            return e.Message;
        }
    }
}
