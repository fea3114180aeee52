namespace Orchestrator.Daemon.Members;

/// <summary>An asynchronous mutex: lets changes run one at a time.</summary>
internal sealed class AsyncLock : IDisposable
{
    private readonly SemaphoreSlim free = new(1);

    /// <summary>Waits for the lock. Disposing the result releases it.</summary>
    internal async Task<Releaser> AcquireAsync(CancellationToken stop)
    {
        await free.WaitAsync(stop);
        return new(free);
    }

    public void Dispose() => free.Dispose();

    internal readonly struct Releaser(SemaphoreSlim free) : IDisposable
    {
        public void Dispose() => free.Release();
    }
}
