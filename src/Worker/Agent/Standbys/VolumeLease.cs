using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Standbys;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Renews the lease of a primary with standbys, and passes it to the shim, which freezes the containers at its end. The standbys are only
/// asked when the leader's lease runs low, so a healthy cluster makes no calls, and a standby has no lease to wait out after a power cut.
/// </summary>
internal sealed class VolumeLease(VolumeContext volume)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly VolumeServices services = volume.Services;
    private readonly AsyncLock changeLock = new();
    private volatile InForce current = new("", TimeSpan.Zero, TimeSpan.Zero);

    internal bool IsHeld => current.Until > services.BootTime();

    /// <summary>The shim has frozen the containers. It has no lease while a planned stop has suspended the failover.</summary>
    internal bool HasEnded => current.Term.Length > 0 && !IsHeld && services.Freezer.Suspension?.Since is null;

    /// <summary>Grows while the lease has ended.</summary>
    internal TimeSpan FrozenTime => current is { Term.Length: > 0 } lease ? lease.FrozenAt(services.BootTime()) : TimeSpan.Zero;

    /// <summary>The length of a lease from the standbys.</summary>
    private TimeSpan Duration => volume.Stored?.Record.LeaseLength ?? FailoverPolicy.MaxLease;

    internal bool IsHeldFor(VolumeRole role) => current.Term == TermOf(role) && IsHeld;

    internal async Task RunAsync(VolumeRole epoch, VolumePeerConnect connect, CancellationToken stop)
    {
        await services.Work.UntilDoneAsync("passing a lease to the shim", () => RenewAsync(epoch), stop);
        await Task.WhenAll(
            services.Work.UntilDoneAsync("passing a lease to the shim", () => FollowLeaderAsync(epoch, stop), stop),
            services.Work.UntilDoneAsync("asking standbys for a lease", () => AskStandbysAsync(connect, stop), stop));
    }

    /// <summary>Gives the shim the leader's newest lease, and the volume's present containers.</summary>
    internal Task RenewAsync(VolumeRole role) => ExtendAsync(role, () => services.Leader.Current?.Until ?? TimeSpan.Zero);

    /// <summary>
    /// Returns when a standby may get a copy that could be promoted. A lease from before it was a standby may still run, and it would not
    /// wait for that one. So it has to grant a lease that lasts as long, unless the leader has.
    /// </summary>
    /// <exception cref="IOException">It may not.</exception>
    internal async Task PrepareCopyAsync(VolumeRole role, NodeId standby, VolumePeerConnect connect, CancellationToken stop)
    {
        await RenewAsync(role);
        if (IsHeld && !(current.Until <= services.Leader.Current?.Until))
            await AskAsync(role, standby, Duration, connect, stop);
    }

    internal async Task EndAsync()
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        await SetAsync(new(volume.Name, "", [], Until: null));
        current = new("", TimeSpan.Zero, TimeSpan.Zero);
        volume.State.Update(state => state with { IsLeased = false });
    }

    private static string TermOf(VolumeRole role) => $"{role.Record.Id}/{role.Record.Epoch}";

    private async Task FollowLeaderAsync(VolumeRole role, CancellationToken stop)
    {
        while (true)
        {
            await services.Leader.Changed.UntilAsync(
                () => services.Leader.Current is { } grant && role.HasEpochOf(volume.Newest)
                    && grant.Until - current.Until > Duration / 20, stop);
            var seen = services.Leader.Current!;
            await RenewAsync(role);
            await services.Leader.Changed.UntilAsync(() => !ReferenceEquals(services.Leader.Current, seen), stop);
        }
    }

    private async Task AskStandbysAsync(VolumePeerConnect connect, CancellationToken stop)
    {
        while (true)
        {
            var due = current.Until - (Duration * 0.6) - services.BootTime();
            if (due <= TimeSpan.Zero && volume.Stored is { NeedsLease: true } role)
            {
                var asked = new LeaseGrant(services.BootTime(), Duration);
                var calls = Task.WhenAll(role.Record.Standbys.Select(standby => AskAsync(role, standby, asked.Duration, connect, stop)));

                // A standby that does not respond is shown by its copies, which fail too.
                await calls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                bool HaveAllGranted() => volume.Stored!.Record.Standbys.All(role.Record.Standbys.Contains);
                if (calls.IsCompletedSuccessfully)
                    await ExtendAsync(role, () => HaveAllGranted() ? asked.Until : TimeSpan.Zero);
            }

            await Task.Delay(due > RetryInterval ? due.Clamp() : RetryInterval, services.Time, stop);
        }
    }

    private async Task AskAsync(VolumeRole role, NodeId standby, TimeSpan length, VolumePeerConnect connect, CancellationToken stop)
    {
        var rest = (current.Until - services.BootTime()) / 0.9;
        var request = new VolumePeerRequest(volume.Name, role.Record.Id, role.Record.Epoch) { Lease = rest > length ? rest : length };
        using var deadline = new Deadline(length.Clamp(), services.Time, stop);
        var (granted, _) = await VolumePeers.CallAsync(connect, role, standby, request, deadline.Token);
        await granted.DisposeAsync();
    }

    /// <param name="granted">Called while no other extension is under way.</param>
    private async Task ExtendAsync(VolumeRole role, Func<TimeSpan> granted)
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        // In this order: a leader that has passed the epoch on sends the new record before it grants this node another lease.
        var (term, until) = (TermOf(role), granted());
        if (!role.HasEpochOf(volume.Newest) || volume.Stored is not { NeedsLease: true })
            return;
        var before = current.Term == term ? current : new(term, TimeSpan.Zero, TimeSpan.Zero);
        volume.State.Update(state => state with { IsLeased = true });
        var lease = await SetAsync(
            new(volume.Name, term, services.Store.Find(volume.Name)?.Users ?? [], until > before.Until ? until : before.Until));
        Invariant.Assert(role.IsPrimary && lease.Term == term && lease.Until >= before.Until, "a primary's lease is never shortened");
        var now = services.BootTime();
        current = before with { Until = lease.Until!.Value, Frozen = lease.Until > now ? before.FrozenAt(now) : before.Frozen };
        if (before.Until <= now && lease.Until > now)
            services.Admissions.NotifyAll();
        if (volume.Stored?.Record.LeaseWaiver is not null)
            volume.Wake(); // the leader waits for the report of this lease
    }

    private Task<ContainerLease> SetAsync(ContainerLease lease) => services.Freezer.SetLeaseAsync(lease, CancellationToken.None);

    /// <param name="Until">A boot time.</param>
    /// <param name="Frozen">The time without a lease before this one.</param>
    private sealed record InForce(string Term, TimeSpan Until, TimeSpan Frozen)
    {
        internal TimeSpan FrozenAt(TimeSpan now) => Frozen + (now > Until ? now - Until : TimeSpan.Zero);
    }
}
