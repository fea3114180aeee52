namespace Orchestrator.Linux;

/// <summary>Detects the end of a burst of work from the bytes allocated so far, which the caller passes at regular intervals.</summary>
/// <param name="burst">The bytes from which on small work is worth a collection, as it adds up.</param>
public sealed class IdleDetector(long burst)
{
    /// <summary>A period with fewer allocated bytes than this is idle: there are only heartbeats.</summary>
    public const long IdleThreshold = 512 << 10;

    /// <summary>A burst is over after so many idle periods. Commands often follow each other, and need the same pages.</summary>
    public const int IdlePeriods = 3;

    /// <summary>Work that has taken so many periods without a pause is steady, and may never end.</summary>
    public const int SteadyPeriods = 30;

    private long before;
    private long collected;
    private bool wasBusy;
    private int idlePeriods;
    private int busyPeriods;

    /// <summary>True in every <see cref="SteadyPeriods"/>th period of a burst.</summary>
    public bool IsSteady => busyPeriods > 0 && busyPeriods % SteadyPeriods == 0;

    /// <summary>True once after each burst.</summary>
    /// <param name="live">The heap after the last collection. A burst has to be a quarter of it to be worth another one.</param>
    public bool HasBurstEnded(long allocated, long live = 0)
    {
        var isIdle = allocated - before < IdleThreshold;
        (before, wasBusy, idlePeriods) = (allocated, wasBusy || !isIdle, isIdle ? Math.Min(idlePeriods + 1, IdlePeriods) : 0);
        busyPeriods = idlePeriods < IdlePeriods ? busyPeriods + 1 : 0;
        if (idlePeriods < IdlePeriods || allocated - collected < Math.Max(wasBusy ? 0 : burst, live / 4))
            return false;
        (collected, wasBusy) = (allocated, false);
        return true;
    }
}
