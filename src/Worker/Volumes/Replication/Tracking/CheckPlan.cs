namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>
/// Spreads the full read that checks the logs over all copies of an interval. In one pass it would hold up a large volume's copies until
/// they are too old for a failover.
/// </summary>
internal static class CheckPlan
{
    private const long UnitBytes = 1 << 20;

    /// <summary>Files begin at different phases, so that the small ones are not all due at once.</summary>
    private const ulong Phases = 251;

    /// <summary>The parts of a file that are due in a span of time, which is given in intervals.</summary>
    internal static List<ByteRange> Due(ulong inode, long size, double from, double until)
    {
        if (until - from >= 1)
            return [new(0, size)];
        var (units, phase) = (((size - 1) / UnitBytes) + 1, (double)(inode % Phases) / Phases);
        var (first, end) = ((long)((from + phase) * units), (long)((until + phase) * units));
        if (first == end)
            return [];
        var (start, stop) = (first % units * UnitBytes, end % units * UnitBytes);
        return start < stop ? [new(start, stop)] : [new(0, stop), new(start, size)];
    }
}
