using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.Standbys;

/// <summary>Shortens the lease of a volume until it ends within <c>failover.after</c>, and says how long a failover waits for it.</summary>
internal static class LeasePlan
{
    /// <summary>Covers clocks that run at different rates, and the time that a node needs to freeze its containers.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    /// <summary>The three missed heartbeats of the default period, after which the wait for the lease begins.</summary>
    private static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(3);

    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) =>
        group.Volumes.Aggregate(VolumeDecision.Nothing, (earlier, volume) => earlier.OrElse(() => Plan(group.State, volume, now)));

    /// <summary>The time after which every lease of the primary has ended, if it gets no new one.</summary>
    internal static TimeSpan Wait(OwnedVolume volume) =>
        (volume.ShortLease is { IsInForce: true } lease && lease.Epoch == volume.Epoch ? lease.Length : FailoverPolicy.MaxLease) + Margin;

    private static VolumeDecision Plan(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var wanted = FindWanted(volume);
        var lease = volume.ShortLease;
        if (lease?.Length != wanted?.Length || lease?.Epoch != wanted?.Epoch)
            return Store(wanted);
        if (lease is null or { IsInForce: true })
            return VolumeDecision.Nothing;

        // Without a standby, a deposed leader still grants leases. A copy shows that the primary has left such a leader.
        if (lease.NoticedAt is not { } noticed)
        {
            var hasCopy = volume.Status.Standbys.Any(copy => copy.Epoch == volume.Epoch);
            return hasCopy ? Store(lease with { NoticedAt = now }) : VolumeDecision.Nothing;
        }

        var due = state.CountedFrom(noticed) + Wait(volume);
        return due > now ? VolumeDecision.WaitFor(VolumeWaits.None, due) : Store(lease with { IsInForce = true });

        VolumeDecision Store(ShortLease? next) => new([volume with { ShortLease = next }]);
    }

    private static ShortLease? FindWanted(OwnedVolume volume) =>
        FailoverPolicy.After(volume) - DetectionTime - Margin is { } length && length < FailoverPolicy.MaxLease
            ? new() { Length = length, Epoch = volume.Epoch }
            : null;
}
