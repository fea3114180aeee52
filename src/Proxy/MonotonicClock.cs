namespace Orchestrator.Proxy;

/// <summary>The time since the proxy's start, which a change of the host's clock does not move.</summary>
internal sealed class MonotonicClock(TimeProvider time)
{
    private readonly long start = time.GetTimestamp();

    internal TimeProvider Time => time;

    internal TimeSpan Now => time.GetElapsedTime(start);
}
