using System.Net.Sockets;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Client;

/// <summary>A connection to a daemon, between two HTTP exchanges or before the first.</summary>
internal sealed class DaemonConnection(Socket socket, Stream stream) : IDisposable
{
    internal Socket Socket => socket;

    /// <summary>Disposing the stream closes the socket.</summary>
    internal Stream Stream => stream;

    /// <summary>Whether the daemon has closed the connection, or has sent data without a request.</summary>
    internal bool HasEnded => socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Connects to a unix socket, which succeeds or fails at once.</summary>
    /// <exception cref="SocketException">No daemon listens there.</exception>
    internal static DaemonConnection Unix(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return new DaemonConnection(socket, new NetworkStream(socket, ownsSocket: true));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Ends the input to the daemon and keeps reading its output.</summary>
    /// <exception cref="IOException">The daemon has ended the connection.</exception>
    internal void CloseInput()
    {
        if (stream is HalfCloseTlsStream tls)
            tls.EndWritesAsync().GetAwaiter().GetResult();
        else
            socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>
    /// Whether a failed read means the normal end of the daemon's output. If the daemon closes a unix socket before it has read all our
    /// input, we first receive everything that it sent and then ECONNRESET (unix(7)). With TCP, output may be lost, so there it is an
    /// error.
    /// </summary>
    internal bool IsEnd(IOException failure) =>
        socket.AddressFamily == AddressFamily.Unix
            && failure.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset };

    /// <summary>Runs an exchange that blocks the caller's thread. If it fails or is cancelled, the connection is closed.</summary>
    /// <exception cref="IOException">The connection broke, or the response is not valid HTTP.</exception>
    internal T Exchange<T>(Func<DaemonConnection, T> talk, CancellationToken stop)
    {
        try
        {
            T result;
            using (AbortOn(stop))
                result = talk(this);
            stop.ThrowIfCancellationRequested();
            return result;
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException && stop.IsCancellationRequested)
        {
            Dispose();
            throw new OperationCanceledException(e.Message, e, stop);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Calls <see cref="Abort"/> on cancellation, until the result is disposed.</summary>
    internal CancellationTokenRegistration AbortOn(CancellationToken stop) =>
        stop.UnsafeRegister(static c => ((DaemonConnection)c!).Abort(), this);

    /// <summary>Makes all reads and writes in progress fail.</summary>
    internal void Abort()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }
    }

    public void Dispose() => stream.Dispose();
}
