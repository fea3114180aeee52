using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Verdicts;

/// <summary>Decides for how long a fault that comes again and again is a problem after it was last seen.</summary>
public static class Recurrence
{
    private static readonly TimeSpan MinQuietTime = TimeSpan.FromSeconds(30);

    /// <summary>Faults that are further apart are separate events.</summary>
    private static readonly TimeSpan MaxInterval = TimeSpan.FromHours(6);

    /// <summary>The fault has ended when it has missed two of its usual times.</summary>
    public static TimeSpan QuietTime(TimeSpan interval) => interval * 2 > MinQuietTime ? interval * 2 : MinQuietTime;

    /// <summary>
    /// Returns the usual time between recurring failures, or null if the failures do not recur. Two failures recur if they are within the
    /// crash loop window. Three failures recur if each gap is at most <see cref="MaxInterval"/>.
    /// </summary>
    /// <param name="times">The last one first.</param>
    public static TimeSpan? FindInterval(IReadOnlyList<DateTimeOffset> times)
    {
        var gaps = times.Zip(times.Skip(1), (later, earlier) => later - earlier).Take(2).ToList();
        if (gaps is [var last, ..] && last < FailureStreak.Window)
            return gaps.Where(gap => gap < FailureStreak.Window).Max();
        return gaps.Count == 2 && gaps.Max() <= MaxInterval ? gaps.Min() : null;
    }

    /// <summary>The same for faults of which only the number is known.</summary>
    public static TimeSpan? FindInterval(int count, TimeSpan period) => count >= 2 && period / count <= MaxInterval ? period / count : null;
}
