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
    public bool HasBurstEnded(long allocated)
    {
        var quiet = allocated - before < IdleThreshold;
        before = allocated;
        if (!quiet || allocated - collected < burst)
            return false;
        collected = allocated;
        return true;
    }
}
