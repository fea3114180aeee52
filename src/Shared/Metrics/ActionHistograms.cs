using System.Collections.Frozen;

namespace Orchestrator.Shared.Metrics;

/// <summary>A histogram of durations for each of a few kinds of work. Work that fails does not count.</summary>
public sealed class ActionHistograms
{
    private readonly TimeProvider time;
    private readonly FrozenDictionary<string, Histogram> durations;

    public ActionHistograms(TimeProvider time, params IEnumerable<string> names)
    {
        this.time = time;
        durations = names.ToFrozenDictionary(n => n, _ => new Histogram(), StringComparer.Ordinal);
    }

    internal IEnumerable<(string Name, Histogram Durations)> All =>
        durations.OrderBy(n => n.Key, StringComparer.Ordinal).Select(n => (n.Key, n.Value));

    public Task<T> MeasureAsync<T>(string name, Func<Task<T>> work) => durations[name].MeasureAsync(time, work);
}
