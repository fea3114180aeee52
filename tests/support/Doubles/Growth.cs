namespace Orchestrator.Tests.Doubles;

/// <summary>Compares the work for two sizes of an input without a clock, by the bytes that it allocates.</summary>
internal static class Growth
{
    /// <param name="prepare">Makes an input of a size, and returns the work on it.</param>
    internal static void AssertLinear(Func<int, Action> prepare)
    {
        _ = Measure(prepare(30)); // the first run also loads types
        var (few, many) = (Measure(prepare(30)), Measure(prepare(300)));

        // Collections double their capacity, so the bytes for each element vary by up to that factor.
        Assert.InRange(many, few, 20 * few);
    }

    private static long Measure(Action work)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
