namespace Orchestrator.Shared.Verdicts;

/// <summary>
/// Verdicts change with time alone, so each follower of a change passes over its services at an interval. A large change also lasts longer.
/// The interval therefore grows with the services that are still on their way, and the end of a change is seen as early as ever.
/// </summary>
public static class VerdictPace
{
    private static readonly TimeSpan PerService = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Max = TimeSpan.FromSeconds(1);

    /// <param name="shortest">The interval for a small change.</param>
    /// <param name="progressing">The number of services that have neither converged nor failed.</param>
    public static TimeSpan Interval(TimeSpan shortest, int progressing) =>
        TimeSpan.FromTicks(Math.Max(shortest.Ticks, Math.Min(PerService.Ticks * progressing, Max.Ticks)));
}
