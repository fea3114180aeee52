namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The time after which a leader that does not reply to a heartbeat counts as gone. It follows the time of the recent calls, because a
/// host that is short of CPU is slow with every call, and a new session costs it far more than a heartbeat.
/// </summary>
internal sealed class HeartbeatTimeout
{
    private static readonly TimeSpan Min = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Max = TimeSpan.FromSeconds(10);

    /// <summary>The time of the slowest recent call. Each faster one takes a tenth off.</summary>
    private long slowTicks;

    internal TimeSpan Current => TimeSpan.FromTicks(Math.Clamp(Volatile.Read(ref slowTicks) * 2, Min.Ticks, Max.Ticks));

    /// <param name="duration">The time that a call has taken, or after which it was given up.</param>
    internal void Add(TimeSpan duration) =>
        Volatile.Write(ref slowTicks, Math.Max(Math.Min(duration.Ticks, Max.Ticks), Volatile.Read(ref slowTicks) / 10 * 9));

    /// <summary>Another manager leads, so the former one may have been gone and not slow.</summary>
    internal void Reset() => Volatile.Write(ref slowTicks, 0);
}
