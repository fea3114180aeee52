using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// The loop of one owned volume: brings the disk in line with the record one step at a time, runs the primary's jobs, and reports. It also
/// guards the volume's name in the store, from the daemon's start on.
/// </summary>
internal sealed class VolumeRunner : IVolumeGuard
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromSeconds(30) };

    private readonly VolumeContext volume;
    private readonly VolumeServices services;
    private readonly VolumeLease lease;
    private readonly VolumeFreezer freezer;
    private readonly RestoreDownloader downloader;
    private readonly VolumeStepExecutor steps;
    private volatile Jobs? jobs;
    private (VolumeRole Role, string Digest)? assigned;

    internal VolumeRunner(string name, VolumeServices services)
    {
        this.services = services;
        volume = new(name, services);
        (lease, freezer, downloader, Receiver) = (new(volume), new(volume), new(volume), new(volume));
        steps = new(volume, lease, Receiver, downloader);
    }

    internal VolumeContext Context => volume;

    /// <summary>The results of the primary's jobs; null while none run.</summary>
    internal VolumeStatus? Observed => Active?.Observed;

    /// <summary>Null unless the node is the primary, and has the data in place.</summary>
    internal ActiveVolume? Active => jobs?.Volume;

    internal CopyReceiver Receiver { get; }

    public string? Refusal => volume.Newest switch
    {
        null => null,
        var role when IsSealed(role) => VolumeStepPlan.Moving(role.Record),
        var role when WentBack(role) => $"the data of {role.Record.Title} was reverted to an older state, and a standby has a newer copy",
        var role => VolumeStepPlan.Refusal(role, volume.State.Current, Local),
    };

    public bool IsInUse => volume.Newest is { IsPrimary: true, Record: var record } && (record.IsUsed || record.Move is not null);

    public bool HasBackups => volume.Stored is { IsPrimary: true, Record.Policy.Backup: not null };

    public bool HasFilesOrder => volume.Newest is { IsPrimary: true, Record.Files: not null };

    public string? SharedMount => IsShared && services.Shares is { } shares && shares.IsServed(volume.Name)
        ? shares.Host.Paths.MountPoint(volume.Name)
        : null;

    public TimeSpan FrozenTime => freezer.FrozenTime + lease.FrozenTime;

    public bool IsFrozen => lease.HasEnded;

    private StoredVolume? Local => services.Store.Find(volume.Name)?.Volume;

    /// <summary>The reason why a task that mounts the volume has to wait with its start; null: it need not.</summary>
    internal string? WaitReason(ServiceTask task)
    {
        if (volume.Newest is not { } role)
            return null;
        if (!role.IsPrimary)
        {
            var isUser = role.Record.Users.Contains(new VolumeUser(task.ServiceId, task.Slot));
            return Refusal ?? (isUser && role.IsStandby ? $"{role.Record.Title} is on another node" : null);
        }

        // The task fails at its mount. While it waited, it would count as a writer and hold up the failover.
        if (WentBack(role))
            return null;
        if (role.HasStandbys && jobs is { Volume.IsComparing: true })
            return $"the data of {role.Record.Title} is being compared with its standby copies";
        return Refusal ?? (Local?.Owner?.IsOf(role.Record) != true ? $"the data of {role.Record.Title} is not in place yet"
            : role.NeedsLease && !lease.IsHeldFor(role) ? $"this node has no lease for {role.Record.Title}"
            : null);
    }

    public void AdmitDirectWriter() => services.Shares?.Host.Servers.AdmitDirectWriter(volume.Name);

    public async Task<IDisposable?> SuspendSharingAsync() =>
        services.Shares is { } shares && (IsShared || shares.Host.Servers.Has(volume.Name)) ? await shares.SuspendAsync(volume.Name) : null;

    public async Task MountingAsync(string container)
    {
        await (volume.BeforeMount?.Invoke() ?? Task.CompletedTask);
        if (volume.Stored is not { NeedsLease: true } role || Local?.Owner?.IsOf(role.Record) != true)
            return;
        try
        {
            await lease.RenewAsync(role);
        }
        catch (Exception e) when (e is IOException or ShimException)
        {
            throw new VolumeException(VolumeFault.Failed, $"pass the lease of volume {volume.Name} to the shim: {e.Message}", e);
        }
    }

    public void Removing(StoredVolume local)
    {
        if (volume.Newest is not { IsPrimary: true, Record: var record } || local.Owner?.IsOf(record) != true)
            return;
        if (record.Move is not null)
            throw new VolumeException(VolumeFault.Conflict, $"remove {volume.Name}: {VolumeStepPlan.Moving(record)}");
        VolumeException.Guard(
            $"remove volume {volume.Name}", () => volume.State.Update(state => state with { RemovedEpoch = record.Epoch }));
    }

    public void Changed() => volume.Wake();

    /// <summary>
    /// Takes the volume's role from a message. A message has all volumes of the node, so most roles in it are unchanged. The agent calls
    /// this under its lock.
    /// </summary>
    internal void Assign(VolumeRole role)
    {
        var digest = ModelJson.Digest(role.Assignment);
        if (volume.Newest is not { } known || known.Node != role.Node || DigestOf(known) != digest)
            (assigned, volume.Newest) = ((role, digest), role);
        else if (!role.IsSettled)
            volume.Wake();
    }

    /// <summary>Runs until the node has no role in the volume and nothing is left to do, or until cancelled.</summary>
    internal async Task RunAsync(VolumePeerConnect connect, CancellationToken stop)
    {
        var failures = 0;
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var beside = Task.WhenAll(
            new CopyScrubber(volume, Receiver).RunAsync(ends.Token), downloader.RunAsync(ends.Token),
            new FormerCopyComparer(volume).RunAsync(ends.Token), volume.Confirmer.Verifier.RunAsync(ends.Token));
        try
        {
            while (true)
            {
                var (version, role) = (volume.Version, volume.Newest);
                var step = await TurnAsync(role, connect, stop);
                if (step.Action == VolumeStepKind.Forget)
                    return;
                if (step.Action is VolumeStepKind.None or VolumeStepKind.Wait)
                {
                    failures = 0;
                    await volume.Changed.UntilAsync(() => volume.Version != version, step.WakeAfter, services.Time, stop);
                }
                else if (step.Action == VolumeStepKind.Retry)
                {
                    var delay = Retry.Delay(++failures, 0);
                    await volume.Changed.UntilAsync(() => !ReferenceEquals(volume.Newest, role), delay, services.Time, stop);
                }
            }
        }
        finally
        {
            ends.Cancel();
            await beside.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await EndJobsAsync();
            services.Conditions.Set(ConditionTypes.VolumeStuck, volume.Name, null);
        }
    }

    private bool IsShared => volume.Newest is { IsPrimary: true, Record.Share: not null };

    private string DigestOf(VolumeRole known)
    {
        if (!ReferenceEquals(assigned?.Role, known))
            assigned = (known, ModelJson.Digest(known.Assignment)); // the last daemon has stored it
        return assigned!.Value.Digest;
    }

    private bool WentBack(VolumeRole role) => role.HasStandbys && volume.FindNewer(role, Local?.Owner).Count > 0;

    /// <summary>A final move that was taken back still counts until that is on the disk, and until its copy has ended.</summary>
    private bool IsSealed(VolumeRole role) => jobs is { Volume.IsSealed: true }
        || (volume.Stored is { IsPrimary: true, Record.Move.IsFinal: true } stored && role.HasEpochOf(stored));

    /// <summary>Plans one step and does it. Returns the step, or the error if it has failed.</summary>
    private async Task<VolumeStep> TurnAsync(VolumeRole? role, VolumePeerConnect connect, CancellationToken stop)
    {
        if (jobs is { } running && !running.Volume.Role.HasEpochOf(role))
            await EndJobsAsync();

        // A copy that the record no longer allows ends by itself. One that it allows is not held up.
        var heldLock = role is { IsStandby: true } or { IsTarget: true }
            ? Receiver.Lock.TryAcquire()
            : await Receiver.Lock.AcquireAsync(stop);
        var (facts, step) = ((VolumeFacts?)null, new VolumeStep(VolumeStepKind.Retry));
        try
        {
            facts = await steps.ObserveAsync(role, stop);
            step = VolumeStepPlan.Next(facts);
            if (heldLock is not null && step.Action is not (VolumeStepKind.KillContainers or VolumeStepKind.StoreRecord))
                step = VolumeStepPlan.Next(facts = services.Groups.WithFailoverCopies(volume, steps.WithReceived(facts)));
            await FollowJobsAsync(facts, connect, stop);
            if (facts is { IsActive: true, IsStored: true } || step.Action is VolumeStepKind.None or VolumeStepKind.Wait)
                Report(facts, step);
            if (step.Action is VolumeStepKind.None or VolumeStepKind.Wait)
                return step;
            using var loan = services.Store.Reserve?.Lend();
            await steps.DoAsync(step, facts, stop);
            return step;
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            services.Work.ReportFailure($"{step.Action} of volume {volume.Name}", e);
            step = new(VolumeStepKind.Retry) { Error = e.Message };
            Report(facts ?? new() { Name = volume.Name, Role = null, State = volume.State.Current, Now = default }, step);
            return step;
        }
        finally
        {
            heldLock?.Dispose();
            services.Admissions.NotifyAll();
        }
    }

    /// <summary>Only a primary has a status. Another node's error becomes its condition.</summary>
    private void Report(VolumeFacts facts, VolumeStep step)
    {
        if (facts.WentBack || facts.HasEarlierEpoch)
            WentBackNotice.Raise(services.Conditions);
        var error = facts.Role is { IsPrimary: true } ? null : step.Error;
        var title = facts.Role?.Record.Title ?? $"volume {volume.Name}";
        services.Conditions.Set(ConditionTypes.VolumeStuck, volume.Name, error is null ? null : $"{title}: {error}");
        if (ReferenceEquals(facts.Role, volume.Newest))
            services.Reporter.Set(volume.Name, () => VolumeReportPlan.Build(facts, step, jobs?.Volume.Observed));
    }

    private async Task FollowJobsAsync(VolumeFacts facts, VolumePeerConnect connect, CancellationToken stop)
    {
        if (!facts.IsActive)
        {
            await EndJobsAsync();
        }
        else if (jobs is null && facts.IsStored)
        {
            Invariant.Assert(facts.Role!.HasEpochOf(volume.Stored), "jobs run only for the epoch on the disk");
            var active = new ActiveVolume(volume, facts.Local!.Volume, lease, freezer, connect);
            var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var begin = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            jobs = new(active, ends, RunAfterAsync());
            begin.SetResult();

            async Task RunAfterAsync()
            {
                await begin.Task; // the guard has to know the jobs before they seal the volume
                await active.RunAsync(ends.Token);
            }
        }
    }

    private async Task EndJobsAsync()
    {
        if (jobs is not { } running)
            return;
        running.Ends.Cancel();
        await running.Done.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        running.Ends.Dispose();
        jobs = null;
        if (!running.Volume.Role.HasEpochOf(volume.Newest))
            services.Work.Try("deleting the scratch files of copies", volume.Folder.DeleteWork);
    }

    private sealed record Jobs(ActiveVolume Volume, CancellationTokenSource Ends, Task Done);
}
