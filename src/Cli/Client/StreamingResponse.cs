using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>
/// A response that the daemon is still writing, on a connection of its own. Reads block the caller's thread. Cancellation ends them.
/// </summary>
internal sealed class StreamingResponse : ForwardStream
{
    private readonly DaemonConnection connection;
    private readonly ResponseBodyStream body;
    private readonly CancellationToken stop;
    private readonly CancellationTokenRegistration abort;

    private StreamingResponse(DaemonConnection connection, ResponseBodyStream body, CancellationToken stop)
    {
        (this.connection, this.body, this.stop) = (connection, body, stop);
        abort = connection.AbortOn(stop);
    }

    public override bool CanRead => true;

    /// <summary>Sends the request and waits for the response's header.</summary>
    /// <returns>The response, or the daemon's refusal.</returns>
    internal static (StreamingResponse? Response, BufferedResponse Refusal) Open(
        DaemonConnection connection, byte[] request, CancellationToken stop)
    {
        var (body, refusal) = connection.Exchange<(ResponseBodyStream?, BufferedResponse)>(
            c =>
            {
                c.Stream.Write(request);
                var reader = new HttpResponseReader(c.Stream);
                var head = reader.ReadHead();
                return head.Status == 200 ? (new(reader, head), default) : (null, reader.ReadRest(head));
            },
            stop);
        if (body is not null)
            return (new(connection, body, stop), default);
        connection.Dispose();
        return (null, refusal);
    }

    public override int Read(Span<byte> buffer)
    {
        try
        {
            return body.Read(buffer);
        }
        catch (IOException e) when (stop.IsCancellationRequested)
        {
            throw new OperationCanceledException(e.Message, e, stop);
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(Read(buffer.Span));

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            abort.Dispose();
            connection.Dispose();
        }
        base.Dispose(disposing);
    }
}
