using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.SharedFolders;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// The node's side of owned volumes (src/Manager/Volumes/README.md): gives each record its <see cref="VolumeRunner"/>.
/// It lasts as long as the daemon, because containers start before the node's agent does. Without a record it has no loop and no timer.
/// </summary>
public sealed class VolumeAgent
{
    /// <summary>The primary may have got a new record a little earlier than the node that it calls.</summary>
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromMinutes(1);

    private readonly VolumeServices services;
    private readonly Lock guard = new();
    private readonly Wakeup assigned = new();

    /// <summary>The disks of the data root and of the volumes may be frozen at the same time.</summary>
    private readonly AsyncLock lastCopyLock = new();

    private volatile ImmutableSortedDictionary<string, VolumeRunner> runners =
        ImmutableSortedDictionary.Create<string, VolumeRunner>(StringComparer.Ordinal);

    internal VolumeAgent(VolumeServices services, SharingHost? sharing = null)
    {
        this.services = services;
        services.Shares = sharing is null ? null : new(sharing, services, () => Roles);
        services.Store.ConfirmSource = async (kept, stop) => runners.GetValueOrDefault(kept.Kept!.Volume) is { } runner
            ? await runner.Context.Confirmer.ConfirmSourceAsync(kept, stop)
            : null;
    }

    /// <summary>The restic of this host, which the daemon also uses for the swarm.</summary>
    public ResticHost Restic => services.Restic;

    internal VolumeWriters Writers => services.Writers;

    /// <summary>For the request of a session.</summary>
    internal IReadOnlyList<VolumeEpoch> Epochs =>
    [
        .. from runner in runners.Values
           let role = runner.Context.Newest
           where role is not null
           select VolumeEpoch.From(role.Record) with { StoppedNodes = runner.Context.State.Current.StoppedNodes },
    ];

    /// <summary>The volumes whose lease has ended, with the containers that are frozen for it.</summary>
    public IReadOnlyList<(string Volume, IEnumerable<string> Containers)> Frozen =>
    [
        .. from runner in runners.Values
           where runner.IsFrozen
           let running = (services.Store.Find(runner.Context.Name)?.Users ?? []).Select(services.Containers.TryFind)
               .Where(found => found?.State.Status == ContainerStatus.Running).ToList()
           where running.Count > 0
           select (runner.Context.Name, running.Select(found => found!.Container.Name)),
    ];

    internal VolumeServices Services => services;

    internal void WriteMetrics(MetricList to) => CopyTracking.WriteMetrics(to, services);

    internal IEnumerable<VolumeRunner> Runners => runners.Values;

    private IEnumerable<VolumeRole> Roles => runners.Values.Select(runner => runner.Context.Newest).OfType<VolumeRole>();

    /// <summary>False: a backup reads the base now, or the volume is not active on this node.</summary>
    internal async Task<bool> TryDeleteBackupBaseAsync(string name) =>
        runners.GetValueOrDefault(name)?.Active is { } active && await active.Sender.TryDeleteBaseAsync();

    /// <summary>
    /// Set when the host goes down. The source of a move then stays sealed under its name until the next daemon reads the new epoch: it
    /// would become a received copy, and the shutdown would cut its first copy short.
    /// </summary>
    public bool KeepsSources { get; set; }

    /// <summary>Reads the records of the last daemon. Call it before any container starts.</summary>
    internal void Recover(CorruptRecordStore unreadable)
    {
        services.Work.Try("deleting restic's temporary files", services.Restic.Recover);
        foreach (var file in VolumeStateFile.List(services.StateRoot))
        {
            var runner = new VolumeRunner(Path.GetFileName(file), services);
            try
            {
                runner.Context.State.Load();
                runner.Context.Newest = runner.Context.Stored = runner.Context.State.Current.Role;
                runner.Context.RecoveredEpoch = runner.Context.State.Current.ActiveEpoch;
                runner.Receiver.Recover();
                Add(runner);
            }
            catch (Exception damaged) when (!LoopWork.EndsProcess(damaged))
            {
                unreadable.Move(file, $"volume {runner.Context.Name}", damaged.Message); // the leader sends the record again
            }
        }

        services.Groups.Assign(Roles);
    }

    /// <summary>Runs the volumes' loops until cancelled, also while the node has no session.</summary>
    internal async Task RunAsync(IDispatcher dispatcher, NodeId node, VolumePeerConnect connect, CancellationToken stop)
    {
        services.RepositoryLock = new(dispatcher, node, services.Time);
        services.Connect = connect;
        await using var loops = new KeyedWorkers<object>(stop);
        _ = loops.Start(services.Reporter, ends => services.Reporter.RunAsync(dispatcher, node, services.Work, ends));
        if (services.Shares is { } shares)
            _ = loops.Start(shares, shares.RunAsync);
        for (; ; await assigned.WaitAsync(stop))
        {
            // Under the lock, so that a runner that has just been removed is not started again.
            lock (guard)
            {
                foreach (var runner in runners.Values)
                    _ = loops.Start(runner, ends => RunToEndAsync(runner, connect, ends));
            }
        }
    }

    /// <summary>Takes the records of a message. Call it before the message's tasks. Returns whether a volume waits for a lease.</summary>
    internal bool Apply(NodeId node, Assignments message)
    {
        if ((message.Volumes ?? (message.Complete ? [] : null)) is not { } all)
            return false;
        Assign([.. all.Select(assignment => new VolumeRole(node, assignment))]);
        if (message.Complete)
        {
            Writers.Compare(message.Tasks);
            services.Reporter.UseSession(message.SessionId);
            foreach (var runner in runners.Values)
                runner.Changed();
        }

        return runners.Values.Any(r => r.Context.Newest is { NeedsLease: true })
            && (message.Complete || !(services.Leader.Current?.Until > services.BootTime()));
    }

    internal void EndSession() => services.Reporter.UseSession(null);

    /// <summary>
    /// Returns the time from which the lease in a heartbeat's reply counts. Null: the session's records have not arrived, so the lease may
    /// not be meant for the epochs that this node knows.
    /// </summary>
    internal TimeSpan? BeginHeartbeat() => services.Reporter.HasSession ? services.BootTime() : null;

    internal void EndHeartbeat(TimeSpan? began, HeartbeatReply reply)
    {
        if (began is { } askedAt && reply.VolumeLease is { } duration)
            services.Leader.Set(new(askedAt, duration));
    }

    /// <summary>The reason why the task has to wait with its start; null: it need not.</summary>
    internal string? WaitReason(TaskAssignment task)
    {
        var known = runners;
        if (services.Shares is { } shares && SharedFolderMounts.Names(task.Task.Spec).Select(shares.WaitReason).Max() is { } unmounted)
            return unmounted;
        if (known.IsEmpty)
            return null;
        return VolumeWriters.MountedBy(task).Where(mount => known.ContainsKey(mount.Name))
            .Select(mount => known[mount.Name].WaitReason(task.Task) ?? Writers.WaitReason(mount.Name))
            .FirstOrDefault(reason => reason is not null);
    }

    /// <summary>Completes when <see cref="WaitReason"/> is no longer the given one.</summary>
    internal Task UntilOtherReasonAsync(TaskAssignment task, string reason, CancellationToken stop) =>
        services.Admissions.UntilAsync(() => WaitReason(task) != reason, stop);

    /// <summary>Serves one call of another node.</summary>
    /// <param name="caller">The node of the caller's certificate.</param>
    public async Task ServeAsync(NodeId caller, Stream stream, CancellationToken stop)
    {
        try
        {
            await RespondAsync(caller, stream, stop);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            services.Log.VolumeCallEnded(caller, e.Message); // the caller shows the failure, and calls again
        }
    }

    /// <summary>Gives each failover a last copy. Run it for as long as a disk takes no writes but can be read.</summary>
    public async Task SendLastCopiesAsync(CancellationToken stop)
    {
        using var heldLock = await lastCopyLock.AcquireAsync(stop);
        if (services.IsStopping)
            return; // the shim may have no leases, and would freeze nothing
        var groups = runners.Values.Select(runner => runner.Active).OfType<ActiveVolume>().Where(volume => volume.Role.NeedsLease)
            .GroupBy(volume => services.Groups.GroupOf(volume.Context.Name));
        await Task.WhenAll(groups.Select(group => new LastCopySender([.. group], services).RunAsync(stop)));
    }

    /// <summary>After the node has left its cluster: its volumes lose their owner, and its received copies become volumes.</summary>
    internal async Task LeaveAsync(CancellationToken stop)
    {
        Assign([]);
        using var deadline = new Deadline(LeaveTimeout, services.Time, stop);
        await (services.Shares?.ReconcileAsync(deadline.Token) ?? Task.CompletedTask);
        await Task.WhenAll(runners.Values.Select(
            runner => RunToEndAsync(runner, (_, _, _) => throw new IOException("this node has left its cluster"), deadline.Token)));
    }

    private async Task RespondAsync(NodeId caller, Stream stream, CancellationToken stop)
    {
        var request = await VolumePeers.ReadAsync<VolumePeerRequest>(stream, stop);
        if (request.ListsCopies)
        {
            var held = await HeldCopies.ReadAsync(runners.GetValueOrDefault(request.Volume ?? "")?.Context, caller, request, stop);
            await VolumePeers.WriteAsync(stream, new VolumePeerReply(null) { Held = held }, stop);
            return;
        }

        if (request.Confirmations.Count > 0)
        {
            await VolumePeers.WriteAsync(stream, new VolumePeerReply(null) { Confirmed = Confirm(caller, request.Confirmations) }, stop);
            return;
        }

        CopyReceiver? receiver = null;
        string? Refusal() => (receiver = runners.GetValueOrDefault(request.Volume ?? "")?.Receiver) is null
            ? ReceivePlan.Refusal(null, caller, request)
            : receiver.Refusal(caller, request);

        await services.Admissions.UntilAsync(() => Refusal() is null, RecordTimeout, services.Time, stop);
        var refusal = Refusal();
        if (refusal is null && request.IsStopping)
            receiver!.Stops.Add(caller);
        if (refusal is null && request.Lease is null)
        {
            await receiver!.ReceiveAsync(caller, request, stream, stop);
            return;
        }

        refusal ??= receiver!.Grant(caller, request, request.Lease!.Value);
        if (refusal is not null)
            services.Log.VolumeCallRefused(caller, request.Volume ?? "", refusal);
        await VolumePeers.WriteAsync(stream, new VolumePeerReply(refusal), stop);
    }

    private List<string> Confirm(NodeId caller, IEnumerable<VolumePeerRequest> requests) =>
    [
        .. from request in requests
           where runners.GetValueOrDefault(request.Volume ?? "")?.Receiver.TryConfirm(caller, request) == true
           select request.Volume,
    ];

    private void Assign(IReadOnlyList<VolumeRole> roles)
    {
        lock (guard)
        {
            services.Groups.Assign(roles);
            foreach (var role in roles)
            {
                var name = role.Record.Name;
                var runner = runners.GetValueOrDefault(name) ?? new VolumeRunner(name, services);
                if (KeepsSources && !role.IsPrimary && runner.Context.Newest is { IsPrimary: true, Record.Move.IsFinal: true })
                    continue;
                if (role.FormerCopies.Any(copy => copy.KeptAs is null))
                    services.Reporter.Forget(name);
                runner.Assign(role);
                Add(runner);
            }

            foreach (var name in runners.Keys.Except(roles.Select(role => role.Record.Name), StringComparer.Ordinal))
                runners[name].Context.Newest = null;
        }

        assigned.Set();
        services.Shares?.Wake();
        services.Admissions.NotifyAll();
    }

    private void Add(VolumeRunner runner)
    {
        runners = runners.SetItem(runner.Context.Name, runner);
        services.Store.Guards[runner.Context.Name] = runner;
    }

    private async Task RunToEndAsync(VolumeRunner runner, VolumePeerConnect connect, CancellationToken stop)
    {
        await Task.Yield();
        do
            await services.Work.UntilDoneAsync($"running volume {runner.Context.Name}", () => runner.RunAsync(connect, stop), stop);
        while (!TryRemove(runner));
    }

    /// <summary>False: the node has got a role again.</summary>
    private bool TryRemove(VolumeRunner runner)
    {
        var name = runner.Context.Name;
        lock (guard)
        {
            if (runner.Context.Newest is not null)
                return false;
            runners = runners.Remove(name);
            services.Store.Guards.TryRemove(name, out _);
            services.Reporter.Set(name, () => null);
            return true;
        }
    }
}
