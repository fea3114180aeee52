using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Moves;
using Orchestrator.Worker.Agent.ProjectFiles;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.SharedFolders;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>One epoch of a volume on its primary, from the time at which the data is in place: its jobs, and what they share.</summary>
internal sealed class ActiveVolume(
    VolumeContext volume, StoredVolume local, VolumeLease lease, VolumeFreezer freezer, VolumePeerConnect connect)
{
    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>It passes while the node opens its session and prepares the task, so a standby that is down delays nothing.</summary>
    private static readonly TimeSpan CompareTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DataCheckInterval = TimeSpan.FromSeconds(30);

    private readonly Lock guard = new();
    private readonly VolumeRole first = volume.Stored!;
    private readonly CopyTracking tracking = new(volume);
    private volatile VolumeStatus observed = new() { IsServerStarting = local.IsDirectory && volume.Services.Shares is not null };
    private volatile bool isSealed;
    private volatile bool isComparing = volume.RecoveredEpoch == local.Owner!.Epoch;

    internal VolumeContext Context => volume;

    internal VolumeFreezer Freezer => freezer;

    internal CopyHistory History { get; } = new(volume, local.Owner!);

    /// <summary>The newest record of this epoch that is on the disk. <see cref="VolumeContext.Changed"/> announces the next.</summary>
    internal VolumeRole Role => volume.Stored is { } stored && first.HasEpochOf(stored) ? stored : first;

    /// <summary>The results of the jobs. A member that is null or missing here is reported as the record has it.</summary>
    internal VolumeStatus Observed => observed;

    internal bool HasDatabase => observed.HasDatabase;

    /// <summary>The daemon has found the data on its disk, and a standby may yet reply that it has a newer copy.</summary>
    internal bool IsComparing => isComparing;

    /// <summary>A final copy is under way, so no container may start, even if the move has been cancelled.</summary>
    internal bool IsSealed
    {
        get => isSealed;
        set
        {
            isSealed = value;
            volume.Services.Admissions.NotifyAll();
        }
    }

    /// <exception cref="IOException">The volume's data is not in its folder.</exception>
    internal string DataFolder => local.IsDirectory ? volume.Services.Store.MountpointOf(volume.Name) : throw new IOException(
        "it has a device or a plugin, whose data orch does not copy: "
        + $"set 'data: local' in its x-orch, or the label {VolumeLabels.Data}=local");

    /// <inheritdoc cref="DataFolder"/>
    internal VolumeSender Sender
    {
        get
        {
            lock (guard)
            {
                var (time, limits) = (volume.Services.Time, new CopyLimits());
                return field ??= new(
                    DataFolder, CreateWorkIfItFits(),
                    new(freezer.FreezeAsync, time, limits) { Durations = tracking.Freezes, Writes = tracking.Writes }, time, limits)
                {
                    Spare = volume.Folder.Spare,
                };
            }
        }
    }

    /// <summary>It shares nothing with <see cref="Sender"/>, whose copies hold locks and write logs while they wait.</summary>
    internal VolumeSender SenderOfLastCopy =>
        new(DataFolder, volume.Folder.WorkPath, new(freezer.FreezeAsync, volume.Services.Time, new()), volume.Services.Time, new());

    /// <summary>The containers that have mounted the volume may run.</summary>
    internal bool HoldsLease => lease.IsHeld;

    /// <summary>No other copy begins, because its call would end the last copy at the standby.</summary>
    internal bool IsSendingLastCopy
    {
        get => Volatile.Read(ref field);
        set
        {
            Volatile.Write(ref field, value);
            volume.Changed.NotifyAll();
        }
    }

    private SharedFolderAgent? Shares => volume.Services.Shares;

    private bool IsStopping => volume.Services.IsStopUnheard && volume.LastCopyAfter is null;

    /// <summary>Runs the jobs until cancelled.</summary>
    internal Task RunAsync(CancellationToken stop) => Task.WhenAll(
        CompareAsync(stop),
        FollowAsync("renewing a lease", role => role.NeedsLease ? "" : null, token => lease.RunAsync(first, connect, token), stop),
        FollowAsync("tracking a volume's writes", CopyTracking.KeyOf, tracking.RunAsync, stop),
        FollowAsync("looking for a database", role => local.IsDirectory ? DatabaseMonitor.KeyOf(role) : null,
            new DatabaseMonitor(this).RunAsync, stop),
        FollowAsync("looking for a database", role => local.IsDirectory && role.Record.Share is not null ? "" : null,
            new DatabaseMonitor(this).WatchSharedAsync, stop),
        FollowAsync("moving a volume", MoveSender.KeyOf, new MoveSender(this).RunAsync, stop),
        FollowAsync("copying a volume to its standbys", role => $"{StandbySender.KeyOf(role)} {volume.LastCopyAfter:O}",
            new StandbySender(this).RunAsync, stop),
        FollowAsync("backing up a volume", BackupSender.KeyOf, token => BackupSender.RunAsync(this, local.Owner!.BeganEmpty, token), stop),
        FollowAsync("updating files", role => local.IsDirectory ? FilesJob.KeyOf(role) : null, new FilesJob(this).RunAsync, stop),
        FollowAsync("serving a shared folder", role => local.IsDirectory && Shares is not null ? ServerJob.KeyOf(role) : null,
            token => new ServerJob(this, Shares!).RunAsync(token), stop),
        FollowAsync("checking a volume's directory", _ => local.IsDirectory ? "" : null, WatchDataAsync, stop),
        FollowAsync("measuring a volume", _ => local.IsDirectory ? "" : null, new SizeMonitor(this).RunAsync, stop));

    internal void Report(Func<VolumeStatus, VolumeStatus> change)
    {
        lock (guard)
            observed = change(observed);
        volume.Wake();
    }

    /// <summary>Sends one copy to a standby or a move's target, together with the other volumes of the group.</summary>
    /// <param name="unchanged">See <see cref="VolumeCopy.Unchanged"/>. It is returned if it has the instant of the stack's copy.</param>
    /// <exception cref="IOException">The message is for the operator.</exception>
    internal async Task<(CopyResult Result, GroupCopy Group)> CopyAsync(
        NodeId node, CopyKind kind, long bytesPerSecond, Action<CopyProgress>? progress, GroupCopy? unchanged, CancellationToken stop)
    {
        // A move is the way off a full disk, and its copies ahead write a list of the files.
        using var loan = Role.Record.Move?.Target == node ? volume.Services.Store.Reserve?.Lend() : null;
        while (true)
        {
            var part = new VolumeCopy(this, node, kind, bytesPerSecond, progress)
            {
                Unchanged = unchanged is { Idle.IsOutdated: false } ? unchanged : null,
            };
            var group = await volume.Services.Groups.JoinCopyAsync(part, node, kind, stop);
            if (await group.TrySendAsync(part, stop) is { } result)
                return (result, group.IsIdle ? unchanged! : group);
        }
    }

    /// <summary>Returns the stream for a copy, when the node is ready for it.</summary>
    internal async Task<Stream> ConnectAsync(NodeId node, CopyKind kind, GroupCommitRequest? commit, CancellationToken stop)
    {
        if (kind == CopyKind.Snapshot)
            await lease.PrepareCopyAsync(Role, node, connect, stop);
        await volume.Changed.UntilAsync(() => !IsSendingLastCopy, stop);
        return await OfferCopyAsync(node, commit, stop);
    }

    /// <summary>The part of <see cref="ConnectAsync"/> that needs neither the lease nor the disk.</summary>
    internal async Task<Stream> OfferCopyAsync(NodeId node, GroupCommitRequest? commit, CancellationToken stop)
    {
        var role = Role;
        var request = History.RequestFor(node, role.Record) with { Commit = commit, IsStopping = IsStopping };
        try
        {
            var (stream, _) = await VolumePeers.CallAsync(connect, role, node, request, stop);
            History.Accept(node);
            return stream;
        }
        catch (NewerCopyException refusal)
        {
            volume.AddFound(refusal.Copy);
            throw;
        }
    }

    /// <summary>Tells a standby of this node's stop, if there is one.</summary>
    /// <exception cref="IOException">The node cannot be reached in time, or refuses.</exception>
    internal Task NotifyAsync(NodeId standby, CancellationToken stop) => CallAsync(standby, Notification(), stop);

    /// <summary>Tells a standby that the data is still that of a copy. False: it needs another one.</summary>
    /// <exception cref="IOException">The node cannot be reached in time.</exception>
    internal Task<bool> TryConfirmAsync(NodeId standby, VolumeAncestor unchanged, CancellationToken stop) =>
        volume.Services.Confirmations.TryConfirmAsync(
            standby, Notification() with { Unchanged = unchanged }, batch => CallAsync(standby, batch, CancellationToken.None), stop);

    /// <param name="node">A standby or a move's target, or this node for the base of its backups.</param>
    internal void ReportRepair(NodeId node)
    {
        volume.Services.Log.CopyRepaired(volume.Name, node);
        Report(status => status with { Repair = new() { Node = node, At = volume.Services.Time.GetUtcNow() } });
    }

    internal void ReportStandby(NodeId node, Func<StandbyStatus, StandbyStatus> change) => Report(status => status with
    {
        Standbys =
        [
            .. status.Standbys.Where(standby => standby.Node != node),
            change(status.Standbys.FirstOrDefault(standby => standby.Node == node) ?? new() { Node = node }),
        ],
    });

    private string CreateWorkIfItFits()
    {
        try
        {
            return volume.Folder.CreateWork();
        }
        catch (IOException e) when (ReplicationException.IsDiskFull(e))
        {
            return volume.Folder.WorkPath; // a final copy does without the folder, and any other copy creates it or fails
        }
    }

    private async Task CompareAsync(CancellationToken stop)
    {
        if (!isComparing)
            return;
        await volume.Changed.UntilAsync(() => History.IsAcceptedBy(Role.Record.Standbys), CompareTimeout, volume.Services.Time, stop);
        isComparing = false;
        volume.Services.Admissions.NotifyAll();
    }

    /// <summary>The volume's loop looks at the disk only when it is woken, and a task goes on running in a deleted directory.</summary>
    private async Task WatchDataAsync(CancellationToken stop)
    {
        var folder = volume.Services.Store.FolderOf(volume.Name);
        while (true)
        {
            await Task.Delay(DataCheckInterval, volume.Services.Time, stop);
            if (!folder.HasData)
                volume.Wake();
        }
    }

    private VolumePeerRequest Notification()
    {
        var record = Role.Record;
        return new(volume.Name, record.Id, record.Epoch) { Lease = TimeSpan.Zero, IsStopping = IsStopping };
    }

    private async Task<VolumePeerReply> CallAsync(NodeId standby, VolumePeerRequest request, CancellationToken stop)
    {
        using var deadline = new Deadline(NotifyTimeout, volume.Services.Time, stop);
        try
        {
            var (stream, reply) = await VolumePeers.CallAsync(connect, Role, standby, request, deadline.Token);
            await stream.DisposeAsync();
            return reply;
        }
        catch (OperationCanceledException late) when (!stop.IsCancellationRequested)
        {
            throw new IOException("the other node does not respond", late);
        }
    }

    /// <summary>Runs a job for as long as the record has its key, and again for each other key. A job that fails starts again.</summary>
    /// <param name="keyOf">Returns the settings that the job reads only at its start; null: the record needs no such job.</param>
    private async Task FollowAsync(
        string operation, Func<VolumeRole, string?> keyOf, Func<CancellationToken, Task> job, CancellationToken stop)
    {
        while (true)
        {
            var key = keyOf(Role);
            await volume.Changed.RunWhileAsync(() => keyOf(Role) == key, async ends =>
            {
                if (key is not null)
                    await volume.Services.Work.UntilDoneAsync(operation, () => job(ends), ends);
                await volume.Changed.UntilAsync(() => keyOf(Role) != key, ends);
            }, stop);
        }
    }

    /// <summary>The delays between the attempts at a copy that fails.</summary>
    internal static Backoff CopyRetry { get; } = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromSeconds(10) };
}
