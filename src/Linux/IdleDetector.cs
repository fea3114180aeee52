namespace Orchestrator.Linux;

/// <summary>Detects the end of a burst of work from the bytes allocated so far, which the caller passes at regular intervals.</summary>
/// <param name="burst">The allocated bytes since the last collection from which on another one is worthwhile.</param>
public sealed class IdleDetector(long burst)
{
    /// <summary>A period with fewer allocated bytes than this is idle: there are only heartbeats.</summary>
    public const long IdleThreshold = 512 << 10;

    private long before;
    private long collected;

    /// <summary>True once after each burst, at the first idle period that follows.</summary>
    /// <param name="live">The heap after the last collection. A burst has to be a quarter of it to be worth another one.</param>
    public bool HasBurstEnded(long allocated, long live = 0)
    {
        var quiet = allocated - before < IdleThreshold;
        before = allocated;
        if (!quiet || allocated - collected < Math.Max(burst, live / 4))
            return false;
        collected = allocated;
        return true;
    }
}
