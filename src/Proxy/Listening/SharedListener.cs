using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Proxy.Listening;

/// <summary>A listening socket that a successor may hold too. Closing it here leaves it, and its backlog, to the successor.</summary>
internal sealed class SharedListener : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Socket socket;
    private readonly CancellationTokenSource closing = new();
    private Task loop = Task.CompletedTask;

    /// <param name="handle">Closed with this object.</param>
    internal SharedListener(SafeFileHandle handle)
    {
        Handle = handle;

        // .NET may shut a socket down that it owns.
        socket = new(new SafeSocketHandle(handle.DangerousGetHandle(), ownsHandle: false));
        Port = (socket.LocalEndPoint as IPEndPoint)?.Port;
    }

    internal SafeFileHandle Handle { get; }

    /// <summary>Null for the control socket.</summary>
    internal int? Port { get; }

    internal bool IsStarted { get; private set; }

    internal void Start(Func<Socket, ValueTask> accepted, TimeProvider time, ILogger log) =>
        (IsStarted, loop) = (true, AcceptAsync(accepted, time, log));

    public async ValueTask DisposeAsync()
    {
        await closing.CancelAsync();
        await loop;
        socket.Dispose();
        Handle.Dispose();
    }

    private async Task AcceptAsync(Func<Socket, ValueTask> accepted, TimeProvider time, ILogger log)
    {
        await Task.Yield();
        for (var isFailing = false; !closing.IsCancellationRequested;)
        {
            try
            {
                await accepted(await socket.AcceptAsync(closing.Token));
                isFailing = false;
            }
            catch (OperationCanceledException) when (closing.IsCancellationRequested)
            {
                return;
            }
            catch (SocketException failure) when (failure.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The client has left while it was in the backlog.
            }
            catch (SocketException failure)
            {
                // Descriptors or memory have run out. The clients wait in the backlog.
                if (!isFailing)
                    log.AcceptFails(failure.Message);
                isFailing = true;
                await Task.Delay(RetryDelay, time, CancellationToken.None);
            }
        }
    }
}
