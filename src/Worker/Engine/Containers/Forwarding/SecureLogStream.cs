using System.Net.Security;
using System.Net.Sockets;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>The encrypted part of a connection to a log receiver. The caller owns the socket.</summary>
internal sealed class SecureLogStream : IDisposable
{
    private readonly SslStream stream;
    private Task? ended;

    private SecureLogStream(SslStream stream) => this.stream = stream;

    /// <summary>Whether <see cref="Watch"/> has seen that the receiver closed the connection. Anything written after that would be
    /// lost.</summary>
    internal bool IsClosed => ended is { IsCompleted: true };

    /// <exception cref="IOException">The receiver closed the connection, or a file of the options cannot be used.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">One side does not accept the other's
    /// certificate.</exception>
    internal static async Task<SecureLogStream> OpenAsync(Socket socket, SslClientAuthenticationOptions options, CancellationToken stop)
    {
        var opened = new SslStream(new NetworkStream(socket, ownsSocket: false));
        try
        {
            await opened.AuthenticateAsClientAsync(options, stop);
            return new(opened);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    internal ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop) => stream.WriteAsync(bytes, stop);

    /// <returns>0 when the receiver has closed the connection.</returns>
    internal ValueTask<int> ReceiveAsync(Memory<byte> into, CancellationToken stop) => stream.ReadAsync(into, stop);

    /// <summary>
    /// Notices the end of a connection to a receiver that sends no acknowledgements. It sends only TLS's own messages, which a read does
    /// not return, so a read ends with the connection.
    /// </summary>
    internal void Watch() => ended ??= UntilEndAsync(stream);

    public void Dispose() => stream.Dispose();

    private static async Task UntilEndAsync(SslStream stream)
    {
        var ignored = new byte[256];
        try
        {
            while (await stream.ReadAsync(ignored) > 0)
            {
                // Data from the receiver acknowledges nothing, so it is discarded.
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // A broken connection has ended, too.
        }
    }
}
