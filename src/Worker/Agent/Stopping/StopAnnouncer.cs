using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Stopping;

/// <summary>
/// The node's <see cref="PlannedStop"/>, which every session and heartbeat carries. The node is unfenced only between the leader's
/// confirmation of a suspension and its own request to end it. Thread-safe; only the heartbeats' loop changes the suspension.
/// </summary>
/// <param name="volumes">Null: the node has none (the simulation).</param>
internal sealed class StopAnnouncer(StoppingVolumes? volumes, LoopServices loop)
{
    /// <summary>The time between heartbeats while the node waits for the leader.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Longer than an election and the search for the new leader.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(10);

    private static readonly PlannedStop Nothing = new();

    private readonly Lock guard = new();
    private readonly LoopWork work = new("planned stop", loop.Time, loop.Log);
    private volatile PlannedStop current =
        volumes?.Suspension.Since is { } since ? new() { FailoverSuspendedAt = since, IsUnfenced = true } : Nothing;
    private volatile Exchange last = new(null, null, 0);
    private volatile Action? sendNow;

    internal PlannedStop? Current => current is var now && now == Nothing ? null : now;

    /// <summary>The cluster has stored the announcement, and has done its part.</summary>
    internal bool IsReady => last is { Reply: { IsReady: true } reply } exchange && reply.Stored == current && exchange.Sent == current;

    /// <summary>The cluster has stored a shutdown or a suspension, and so promotes no standby of this node's volumes.</summary>
    internal bool IsStored => last.Reply?.Stored is { Stage: >= StopStage.Handover } or { FailoverSuspendedAt: not null };

    /// <summary>See <see cref="StopReply.DueTasks"/>.</summary>
    internal IReadOnlyList<TaskId> DueTasks => last.Reply?.DueTasks ?? [];

    /// <summary>No leader responds, or a manager is too old for planned stops.</summary>
    internal bool IsAlone => last is { Sent: not null, Reply: null } || loop.Time.GetElapsedTime(last.At) > LeaderTimeout;

    internal void UseSession(Action send) => sendNow = send;

    internal void Announce(StopStage stage)
    {
        if (current.Stage == StopStage.None)
            last = new(null, null, loop.Time.GetTimestamp());
        Change(stop => stop with { Stage = stage });
    }

    /// <summary>Takes the reply to a heartbeat. Returns the time until the next one, if that has to come early.</summary>
    internal async ValueTask<TimeSpan?> FollowAsync(PlannedStop? sent, StopReply? reply, CancellationToken stop)
    {
        if (sent is null && reply is null)
            return null;
        if (volumes is not null)
            await work.TryAsync("suspending or resuming the leases of volumes", () => FollowSuspensionAsync(volumes, reply), stop);
        last = new(sent, reply, loop.Time.GetTimestamp());
        return reply is not null && (current.Stage != StopStage.None || reply.Stored != Current) ? PollInterval : null;
    }

    private async Task FollowSuspensionAsync(StoppingVolumes owned, StopReply? reply)
    {
        if (reply is null || (current.Stage == StopStage.None && !reply.LosesLeases))
        {
            if (owned.Suspension.Since is null || await owned.TryResumeAsync())
                Change(stop => new() { Stage = stop.Stage });
        }
        else if (current.FailoverSuspendedAt is not { } asked)
        {
            if (owned.Leased.Count > 0)
                Change(stop => stop with { FailoverSuspendedAt = loop.Time.GetUtcNow() });
        }
        else if (!current.IsUnfenced && reply.Stored?.FailoverSuspendedAt == asked)
        {
            await owned.Suspension.SuspendAsync(asked);
            Change(stop => stop with { IsUnfenced = true });
        }

        Invariant.Assert(
            owned.Suspension.Since is null || owned.Suspension.Since == current.FailoverSuspendedAt, "an unfenced node says so");
    }

    private void Change(Func<PlannedStop, PlannedStop> change)
    {
        lock (guard)
        {
            var next = change(current);
            if (next == current)
                return;
            current = next;
        }

        sendNow?.Invoke();
    }

    private sealed record Exchange(PlannedStop? Sent, StopReply? Reply, long At);
}
