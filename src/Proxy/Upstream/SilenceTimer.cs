namespace Orchestrator.Proxy.Upstream;

/// <summary>
/// A deadline that moves with every read and write. The system's timer is only set when the deadline comes nearer, and sets itself again
/// when it finds a later one. So a busy connection pays for a timer once in each period, and not for each request.
/// </summary>
internal sealed class SilenceTimer : IDisposable
{
    private const long Never = long.MaxValue;

    private readonly Lock guard = new();
    private readonly MonotonicClock clock;
    private readonly Action expired;
    private readonly ITimer timer;
    private long deadline = Never;
    private long due = Never;

    /// <param name="expired">It may come just after the deadline has moved, so it asks <see cref="HasPassed"/>.</param>
    internal SilenceTimer(MonotonicClock clock, Action expired)
    {
        (this.clock, this.expired) = (clock, expired);
        timer = clock.Time.CreateTimer(
            static own => ((SilenceTimer)own!).Check(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    internal bool HasPassed => clock.Now.Ticks >= Volatile.Read(ref deadline);

    /// <param name="silence"><see cref="TimeSpan.MaxValue"/>: no limit.</param>
    internal void Restart(TimeSpan silence)
    {
        // Each of the two methods writes its own field before it reads the other's, so one of them sees the new deadline.
        var next = silence == TimeSpan.MaxValue ? Never : (clock.Now + silence).Ticks;
        Interlocked.Exchange(ref deadline, next);
        if (next < Volatile.Read(ref due))
            Arm();
    }

    public void Dispose() => timer.Dispose();

    private void Check()
    {
        Interlocked.Exchange(ref due, Never);
        if (HasPassed)
            expired();
        else
            Arm();
    }

    private void Arm()
    {
        lock (guard)
        {
            if (Volatile.Read(ref deadline) is var next && next >= Volatile.Read(ref due))
                return;
            Volatile.Write(ref due, next);
            timer.Change(TimeSpan.FromTicks(Math.Max(next - clock.Now.Ticks, TimeSpan.TicksPerMillisecond)), Timeout.InfiniteTimeSpan);
        }
    }
}
