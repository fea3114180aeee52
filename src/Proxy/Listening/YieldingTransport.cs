using System.IO.Pipelines;

namespace Orchestrator.Proxy.Listening;

/// <summary>A client's connection whose reads give way to other connections (<see cref="PollingThread"/>).</summary>
internal sealed class YieldingTransport(IDuplexPipe transport) : PipeReader, IDuplexPipe
{
    private readonly PipeReader input = transport.Input;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        PollingThread.MustYield(GetHashCode()) ? ReadLaterAsync(cancellationToken) : input.ReadAsync(cancellationToken);

    public override bool TryRead(out ReadResult result) => input.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    private async ValueTask<ReadResult> ReadLaterAsync(CancellationToken stop)
    {
        await Task.Yield();
        return await input.ReadAsync(stop);
    }
}
