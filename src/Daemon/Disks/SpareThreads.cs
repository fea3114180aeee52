namespace Orchestrator.Daemon.Disks;

/// <summary>
/// Lets the thread pool grow at once until it is disposed. Each operation on a stalled disk holds a thread, and the pool would add only two
/// in a second, while heartbeats and leases wait behind them. Threads are only made when they are needed.
/// </summary>
internal sealed class SpareThreads : IDisposable
{
    private const int Count = 128;

    private static readonly Lock Guard = new();

    private SpareThreads() => Change(Count);

    internal static SpareThreads Add() => new();

    public void Dispose() => Change(-Count);

    private static void Change(int difference)
    {
        lock (Guard)
        {
            ThreadPool.GetMinThreads(out var workers, out var ports);
            ThreadPool.SetMinThreads(workers + difference, ports);
        }
    }
}
