using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// A client's connection of HTTP/1 as Kestrel sees it. Request lines are repaired (<see cref="RequestLineRepair"/>), and a tunnel outlasts
/// the end of the client's direction, at which Kestrel would abort the response.
/// </summary>
internal sealed class Http1Transport : PipeReader, IDuplexPipe, IDisposable
{
    private readonly PipeReader input;
    private readonly CancellationTokenSource closed = new();
    private readonly CancellationTokenRegistration closing;
    private volatile bool isTunnel;
    private bool isAtRequest = true;

    /// <summary>The repaired line, which Kestrel reads before the rest of the connection.</summary>
    private ReadOnlySequence<byte> repaired;

    /// <summary>Puts itself in the place of the connection's transport.</summary>
    internal Http1Transport(ConnectionContext connection)
    {
        (input, Output) = (connection.Transport.Input, connection.Transport.Output);
        closing = connection.ConnectionClosed.UnsafeRegister(static own => ((Http1Transport)own!).Close(), this);
        (connection.Transport, connection.ConnectionClosed) = (this, closed.Token);
    }

    public PipeReader Input => this;

    public PipeWriter Output { get; }

    /// <summary>The next byte begins a request. After a body that Kestrel has yet to drain, that is not known.</summary>
    internal void ExpectRequest() => isAtRequest = !isTunnel;

    internal void BeginTunnel() => isTunnel = true;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        !repaired.IsEmpty ? new(new ReadResult(repaired, isCanceled: false, isCompleted: false))
        : isAtRequest ? ReadRequestAsync(cancellationToken)
        : input.ReadAsync(cancellationToken);

    /// <summary>Kestrel reads a request's line with <see cref="ReadAsync"/> if this finds nothing.</summary>
    public override bool TryRead(out ReadResult result)
    {
        result = default;
        return !isAtRequest && repaired.IsEmpty && input.TryRead(out result);
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (repaired.IsEmpty)
            input.AdvanceTo(consumed, examined);
        else
            repaired = repaired.Slice(consumed);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    public void Dispose()
    {
        closing.Dispose();
        closed.Dispose();
    }

    private void Close()
    {
        if (!isTunnel)
            closed.Cancel();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadRequestAsync(CancellationToken stop)
    {
        var read = await input.ReadAsync(stop);
        if (read.IsCanceled || RequestLineRepair.FindLine(read.Buffer) is not (> 0 and var length))
            return read;
        isAtRequest = false;
        if (RequestLineRepair.Repair(read.Buffer, length) is not { } line)
            return read;
        input.AdvanceTo(read.Buffer.GetPosition(length));
        return new(repaired = new(line), isCanceled: false, isCompleted: false);
    }
}
