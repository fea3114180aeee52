using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Proxy.Listening;

/// <summary>A listening socket that a successor may hold too. Closing it here leaves it, and its backlog, to the successor.</summary>
/// <remarks>
/// A thread of its own accepts the connections. .NET's epoll would keep a socket that another process holds, and so wake a retired proxy
/// for each of its successor's clients.
/// </remarks>
internal sealed class SharedListener : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Socket socket;
    private readonly Epoll epoll = new();
    private TaskCompletionSource? ended;
    private volatile bool isClosing;

    /// <param name="handle">Closed with this object.</param>
    internal SharedListener(SafeFileHandle handle)
    {
        Handle = handle;

        // .NET may shut a socket down that it owns.
        socket = new(new SafeSocketHandle(handle.DangerousGetHandle(), ownsHandle: false)) { Blocking = false };
        Port = (socket.LocalEndPoint as IPEndPoint)?.Port;
        epoll.Add(handle, 0);
        if (Port is null)
            return;

        // Accepted sockets inherit these options.
        socket.NoDelay = true;
        TcpKeepAlive.ForClients.Apply(socket);

        // A user timeout would end a client that only pauses in reading. A socket from a proxy of release 0.11.0 has one.
        TcpKeepAlive.ClearUserTimeout(socket);
    }

    internal SafeFileHandle Handle { get; }

    /// <summary>Null for the control socket.</summary>
    internal int? Port { get; }

    internal bool IsStarted => ended is not null;

    /// <param name="accepted">While it blocks, clients wait in the backlog.</param>
    internal void Start(Action<Socket> accepted, TimeProvider time, ILogger log)
    {
        ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => Accept(accepted, time, log)) { IsBackground = true, Name = "accept" }.UnsafeStart();
    }

    public async ValueTask DisposeAsync()
    {
        isClosing = true;
        epoll.Wake();
        await (ended?.Task ?? Task.CompletedTask);
        epoll.Dispose();
        socket.Dispose();
        Handle.Dispose();
    }

    private void Accept(Action<Socket> accepted, TimeProvider time, ILogger log)
    {
        Span<ulong> ready = stackalloc ulong[2];
        for (var isFailing = false; !isClosing;)
        {
            try
            {
                if (epoll.Wait(ready) > 0 && !isClosing)
                    accepted(socket.Accept());
                isFailing = false;
            }
            catch (SocketException gone)
                when (gone.SocketErrorCode is SocketError.WouldBlock or SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The other proxy has accepted the client, or the client has left the backlog.
            }
            catch (SocketException failure)
            {
                // Descriptors or memory have run out. The clients wait in the backlog.
                if (!isFailing)
                    log.AcceptFails(failure.Message);
                isFailing = true;
                Task.Delay(RetryDelay, time).GetAwaiter().GetResult();
            }
        }

        ended!.SetResult();
    }
}
