namespace Orchestrator.Daemon.Usage.History;

/// <summary>The steps of a response.</summary>
/// <param name="From">A multiple of the step, so that the values stay the same while time passes.</param>
internal sealed record HistoryRange(DateTimeOffset From, int StepSeconds, int Count)
{
    internal const int MaxCount = 400;

    private static readonly int[] StepMinutes = [1, 2, 5, 10, 15, 30];

    internal DateTimeOffset Until => From.AddSeconds((double)StepSeconds * Count);

    /// <summary>The shortest steps that cover as much of the period as is kept.</summary>
    internal static HistoryRange Cover(DateTimeOffset since, DateTimeOffset until, DateTimeOffset now)
    {
        var end = Math.Min(until.ToUnixTimeSeconds(), now.ToUnixTimeSeconds());
        var start = Math.Max(since.ToUnixTimeSeconds(), (now - RecordFiles.MaxAge).ToUnixTimeSeconds());
        var step = 60 * Array.Find(StepMinutes, minutes => end - start <= 60L * minutes * (MaxCount - 2));
        start -= start % step;
        return new(DateTimeOffset.FromUnixTimeSeconds(start), step, (int)Math.Max(1, (end - start + step - 1) / step));
    }

    internal int IndexOf(DateTimeOffset time) => (int)((time - From).TotalSeconds / StepSeconds);
}
