namespace Orchestrator.Manager.State;

/// <summary>
/// The clock of the times that a leader writes and plans by. It is the host's clock, but never goes back: neither when that is set back,
/// nor behind the times of a former leader whose clock was ahead. Tasks are ordered by their creation times, so they depend on this.
/// </summary>
internal sealed class LeaderClock
{
    /// <summary>A time that is further ahead comes from a broken clock. Following it would spoil every later time.</summary>
    internal static readonly TimeSpan MaxLead = TimeSpan.FromDays(2);

    private readonly Lock guard = new();
    private DateTimeOffset last;
    private TimeSpan lead;

    internal DateTimeOffset Now(TimeProvider time) => Read(time).Now;

    /// <summary>The time, and how far it is ahead of the host's.</summary>
    internal (DateTimeOffset Now, TimeSpan Lead) Read(TimeProvider time)
    {
        lock (guard)
        {
            var host = time.GetUtcNow();
            if (host >= last || last - host > MaxLead)
                lead = TimeSpan.Zero;
            else if (host + lead < last)
                lead = last - host + TimeSpan.FromTicks(1);
            return (last = host + lead, lead);
        }
    }

    /// <summary>Begins a term after the times in the state. It reads every task, as the term's full pass does.</summary>
    /// <returns>The time at which the term begins.</returns>
    internal DateTimeOffset BeginTerm(ClusterState state, TimeProvider time)
    {
        var limit = time.GetUtcNow() + MaxLead;
        var latest = state.Tasks.Scan().SelectMany(task => (DateTimeOffset?[])[task.CreatedAt, task.UpdatedAt])
            .Concat(state.Nodes.Values.Select(node => node.Status.SilentSince))
            .Concat(state.Services.Values.Select(service => service.UpdateStatus)
                .SelectMany(update => (DateTimeOffset?[])[update?.StartedAt, update?.ResumedAt, update?.CanarySince, update?.CompletedAt]))
            .Where(stored => stored <= limit).Max();
        lock (guard)
            last = latest > last ? latest.Value : last;
        return Now(time);
    }
}
