using System.IO.Pipelines;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>A connection that a call has taken over, as a stream. Disposing it ends a read that waits.</summary>
internal sealed class HijackedStream(HijackedConnection taken) : DuplexStream(new Pipes(taken.Input, taken.Output))
{
    private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock gate = new();
    private bool readPending;
    private bool isDisposed;

    internal Task Closed => closed.Task;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(isDisposed, this);
            readPending = true;
        }
        try
        {
            return await base.ReadAsync(buffer, cancellationToken);
        }
        finally
        {
            HasRead();
        }
    }

    protected override void Dispose(bool disposing)
    {
        lock (gate)
        {
            isDisposed = true;
            if (readPending)
                taken.Input.CancelPendingRead();
            else
                closed.TrySetResult();
        }
        base.Dispose(disposing);
    }

    private void HasRead()
    {
        lock (gate)
        {
            readPending = false;
            if (isDisposed)
                closed.TrySetResult();
        }
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
