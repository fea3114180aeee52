using System.Threading.Channels;

namespace Orchestrator.Shared.Hosting;

/// <summary>A fair asynchronous mutex. A semaphore's wait goes through the thread pool, and a simulation could not replay it.</summary>
public sealed class AsyncLock
{
    private readonly Channel<bool> held = Channel.CreateBounded<bool>(1);

    /// <summary>Waits for the lock. Disposing the result releases it.</summary>
    public async Task<IDisposable> AcquireAsync(CancellationToken stop)
    {
        await held.Writer.WriteAsync(true, stop);
        return new Releaser(held.Reader);
    }

    /// <summary>Null if the lock is held.</summary>
    public IDisposable? TryAcquire() => held.Writer.TryWrite(true) ? new Releaser(held.Reader) : null;

    private sealed class Releaser(ChannelReader<bool> held) : IDisposable
    {
        public void Dispose() => Invariant.Assert(held.TryRead(out _), "only a lock that is held is released");
    }
}
