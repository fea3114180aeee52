namespace Orchestrator.Proxy;

/// <summary>
/// Keeps one connection from holding a thread that polls sockets. That thread handles a connection until one of its reads has to wait, and
/// no read waits while a download or a flood of requests arrives faster than the proxy passes it on.
/// </summary>
internal static class PollingThread
{
    internal const int MaxReadsInARow = 32;

    [ThreadStatic] private static int lastReader;
    [ThreadStatic] private static int reads;

    /// <summary>Counts a read. True: the connection has to go on at the end of the thread pool's queue.</summary>
    /// <param name="reader">The connection's hash code: a reference would keep a closed connection alive.</param>
    internal static bool MustYield(int reader)
    {
        reads = reader == lastReader ? reads + 1 : 1;
        lastReader = reader;
        return reads % MaxReadsInARow == 0;
    }
}
