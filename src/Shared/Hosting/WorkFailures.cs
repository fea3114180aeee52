namespace Orchestrator.Shared.Hosting;

/// <summary>
/// The failures of the daemon's own work that become conditions of its node: work that is retried and keeps failing, and steps of the
/// daemon's start that are not retried. Thread-safe.
/// </summary>
public sealed class WorkFailures(TimeProvider time)
{
    /// <summary>Work that reports no success has ended after this time without a failure. The slowest loops retry once a minute.</summary>
    internal static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(150);

    /// <summary>Work counts as failing when it has failed <see cref="MinCount"/> times, over at least this time.</summary>
    internal static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(15);

    private const int MinCount = 3;
    private const int MaxSubjects = 64;

    private readonly Lock guard = new();
    private readonly Dictionary<string, Streak> streaks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> unrecovered = new(StringComparer.Ordinal);

    /// <summary>Counts a failure of work that is tried again.</summary>
    public void Fail(string subject, string message)
    {
        var now = time.GetTimestamp();
        lock (guard)
        {
            ForgetQuiet();
            var known = streaks.GetValueOrDefault(subject);
            if (known is null && streaks.Count >= MaxSubjects)
                return;
            var next = new Streak(message, known?.First ?? now, now, (known?.Count ?? 0) + 1);

            // A raised condition keeps its message: each other one would cost the cluster a log entry.
            streaks[subject] = known is not null && Lasts(known) ? known with { Last = now } : next;
        }
    }

    public void Succeed(string subject)
    {
        lock (guard)
            streaks.Remove(subject);
    }

    /// <summary>Records a step of the daemon's start that has failed for good.</summary>
    public void FailRecovery(string subject, string message)
    {
        lock (guard)
        {
            if (unrecovered.Count < MaxSubjects)
                unrecovered[subject] = message;
        }
    }

    public IReadOnlyList<(string Subject, string Message)> ListRepeated()
    {
        lock (guard)
        {
            ForgetQuiet();
            return [.. streaks.Where(entry => Lasts(entry.Value)).Select(entry => (entry.Key, entry.Value.Message))];
        }
    }

    public IReadOnlyList<(string Subject, string Message)> ListUnrecovered()
    {
        lock (guard)
            return [.. unrecovered.Select(entry => (entry.Key, entry.Value))];
    }

    private bool Lasts(Streak streak) => streak.Count >= MinCount && time.GetElapsedTime(streak.First, streak.Last) >= MinDuration;

    private void ForgetQuiet()
    {
        foreach (var (subject, streak) in streaks)
        {
            if (time.GetElapsedTime(streak.Last) >= QuietTime)
                streaks.Remove(subject);
        }
    }

    private sealed record Streak(string Message, long First, long Last, int Count);
}
