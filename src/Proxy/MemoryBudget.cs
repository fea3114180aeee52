namespace Orchestrator.Proxy;

/// <summary>The part of the host's memory that the proxy may use for its heap. The tasks on the host need the rest.</summary>
internal sealed class MemoryBudget(long hostBytes)
{
    internal const long MinBytes = 128 << 20;
    internal const int MinCompressors = 32;

    /// <summary>The memory of a connection in OpenSSL and the kernel, which the heap's size does not show.</summary>
    private const int ConnectionBytes = 64 << 10;

    private readonly long bytes = Math.Max(hostBytes / 4, MinBytes);

    internal long MaxConnections => bytes / ConnectionBytes;

    /// <summary>Each has up to 1 MiB outside of the heap, and together they get a quarter of the budget.</summary>
    internal int MaxCompressors => (int)(bytes / 4 >> 20);

    /// <summary>Garbage does not count. The lower limit after the collection keeps a heap near the budget from one at every call.</summary>
    internal bool IsExceeded()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) <= bytes)
            return false;
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false) > bytes / 4 * 3;
    }
}
