using System.Collections.Immutable;

namespace Orchestrator.Shared.Metrics;

/// <summary>A histogram of durations. Adding one takes neither a lock nor memory.</summary>
/// <param name="limits">The upper limits of the buckets in seconds, ascending.</param>
public sealed class Histogram(ImmutableArray<double> limits)
{
    private readonly long[] counts = new long[limits.Length + 1];
    private long ticks;

    /// <summary>With the buckets of Prometheus' client libraries: 5 ms to 10 s.</summary>
    public Histogram()
        : this(DefaultBuckets)
    {
    }

    /// <summary>Buckets for disk operations: 0.1 ms to 1.6 s.</summary>
    public static ImmutableArray<double> DiskBuckets { get; } =
        [0.0001, 0.0002, 0.0004, 0.0008, 0.0016, 0.0032, 0.0064, 0.0128, 0.0256, 0.0512,
        0.1024, 0.2048, 0.4096, 0.8192, 1.6384];

    private static ImmutableArray<double> DefaultBuckets { get; } = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    internal ImmutableArray<double> Limits => limits;

    /// <summary>The number of durations in each bucket; the last one is above all limits.</summary>
    internal ImmutableArray<long> Counts => [.. counts.Select((_, i) => Interlocked.Read(ref counts[i]))];

    internal TimeSpan Sum => new(Interlocked.Read(ref ticks));

    public void Add(TimeSpan duration)
    {
        var seconds = duration.TotalSeconds;
        var range = 0;
        while (range < limits.Length && seconds > limits[range])
            range++;
        Interlocked.Add(ref ticks, duration.Ticks);
        Interlocked.Increment(ref counts[range]);
    }

    /// <summary>Adds the time that the work takes, unless it fails.</summary>
    public async Task<T> MeasureAsync<T>(TimeProvider time, Func<Task<T>> work)
    {
        var began = time.GetTimestamp();
        var result = await work();
        Add(time.GetElapsedTime(began));
        return result;
    }
}
