using System.Net.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Security;

/// <summary>
/// The connection below an <see cref="SslStream"/>. During the handshake, each read completes in the <see cref="HandshakeQueue"/>, so
/// TLS processes the data there. Disposes the connection.
/// </summary>
internal sealed class HandshakeStream(Stream connection) : AsyncForwardStream
{
    private bool isHandshaking;
    private bool hasBegun;

    public override bool CanRead => connection.CanRead;

    public override bool CanWrite => connection.CanWrite;

    /// <param name="tls">The stream on top of this one.</param>
    internal Task AuthenticateAsync(SslStream tls, SslServerAuthenticationOptions options, CancellationToken stop) =>
        RunAsync(() => tls.AuthenticateAsServerAsync(options, stop));

    /// <param name="tls">The stream on top of this one.</param>
    internal Task AuthenticateAsync(SslStream tls, SslClientAuthenticationOptions options, CancellationToken stop) => RunAsync(async () =>
    {
        await StepAsync(stop).ConfigureAwait(false); // a client's first step follows no read
        await tls.AuthenticateAsClientAsync(options, stop).ConfigureAwait(false);
    });

    public override int Read(Span<byte> buffer) => connection.Read(buffer);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        isHandshaking && !buffer.IsEmpty ? ReadStepAsync(buffer, cancellationToken) : connection.ReadAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => connection.Write(buffer);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        connection.WriteAsync(buffer, cancellationToken);

    public override void Flush() => connection.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => connection.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            connection.Dispose();
        base.Dispose(disposing);
    }

    private async Task RunAsync(Func<Task> handshake)
    {
        isHandshaking = true;
        try
        {
            await handshake().ConfigureAwait(false);
        }
        finally
        {
            isHandshaking = false;
            // The caller's code must not count as a step: it would hold up all other handshakes.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }

    private async ValueTask<int> ReadStepAsync(Memory<byte> buffer, CancellationToken stop)
    {
        var count = await connection.ReadAsync(buffer, stop).ConfigureAwait(false);
        if (count > 0)
            await StepAsync(stop).ConfigureAwait(false);
        return count;
    }

    private Task StepAsync(CancellationToken stop)
    {
        var isFirstStep = !hasBegun;
        hasBegun = true;
        return HandshakeQueue.Shared.WaitAsync(isFirstStep, stop);
    }
}
