using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>One end of a connection between two nodes. While it is cut nothing arrives, and a write fails as after TCP's timeout.</summary>
internal sealed class SimulatedStream(Func<bool> isCut, TimeProvider time, SeededRandom random) : Stream
{
    private static readonly TimeSpan DeadPeerTimeout = TimeSpan.FromSeconds(10);

    private readonly Queue<byte> arrived = [];
    private readonly AsyncSignal changed = new();
    private SimulatedStream? peer;
    private bool isClosed;

    public override bool CanRead => true;
    public override bool CanSeek => false;
    public override bool CanWrite => true;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    internal SimulatedStream Accept() => peer = new(isCut, time, random) { peer = this };

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = new TaskCompletionSource<int>();
        _ = CompleteAsync(read, TakeAsync(buffer, cancellationToken));
        return new(read.Task);
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1 + random.Below(random.Chance(90) ? 20 : 700)), time, cancellationToken);
        if (isCut())
        {
            await Task.Delay(DeadPeerTimeout, time, cancellationToken);
            throw new IOException("the connection has timed out");
        }

        foreach (var value in buffer.Span)
            peer!.arrived.Enqueue(value);
        peer!.changed.NotifyAll();
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        isClosed = true;
        peer?.changed.NotifyAll();
        base.Dispose(disposing);
    }

    /// <summary>The framework's readers continue on this thread only while it has no context.</summary>
    private static async Task CompleteAsync(TaskCompletionSource<int> read, Task<int> taken)
    {
        await ((Task)taken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var world = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        read.SetFromTask(taken);
        SynchronizationContext.SetSynchronizationContext(world);
    }

    private async Task<int> TakeAsync(Memory<byte> buffer, CancellationToken stop)
    {
        while (arrived.Count == 0 && !peer!.isClosed)
            await changed.NextAsync(stop);
        var count = Math.Min(buffer.Length, arrived.Count);
        for (var i = 0; i < count; i++)
            buffer.Span[i] = arrived.Dequeue();
        return count;
    }
}
