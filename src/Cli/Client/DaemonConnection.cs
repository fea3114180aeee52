using System.Net.Sockets;

namespace Orchestrator.Cli.Client;

/// <summary>A connection to a daemon, between two HTTP exchanges or before the first.</summary>
internal abstract class DaemonConnection(Stream stream) : IDisposable
{
    /// <summary>Disposing the stream closes the connection.</summary>
    internal Stream Stream => stream;

    /// <summary>Whether the daemon has closed the connection, or has sent data without a request.</summary>
    internal abstract bool HasEnded { get; }

    /// <summary>Ends the input to the daemon and keeps reading its output.</summary>
    /// <exception cref="IOException">The daemon has ended the connection.</exception>
    internal abstract void CloseInput();

    /// <summary>Whether a failed read means the normal end of the daemon's output.</summary>
    internal virtual bool IsEnd(IOException failure) => false;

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
    internal abstract void Abort();

    public void Dispose() => stream.Dispose();
}
