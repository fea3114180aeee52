namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Clamps a duration to what a timer accepts. Timers throw above 2^32 - 2 milliseconds, but users write longer times, and mean "never".
/// </summary>
public static class TimerLimit
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(49);

    /// <summary>The time, or the nearest one that a timer accepts.</summary>
    public static TimeSpan Clamp(this TimeSpan wanted) => wanted > MaxDelay ? MaxDelay : wanted < TimeSpan.Zero ? TimeSpan.Zero : wanted;

    /// <summary>
    /// Rounds up to whole milliseconds, for a timer that must not fire before a moment. A timer drops fractions of a millisecond, so a loop
    /// that waits for the moment would spin until it has come.
    /// </summary>
    public static TimeSpan RoundedUp(this TimeSpan wanted) =>
        TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(wanted.TotalMilliseconds)));
}
