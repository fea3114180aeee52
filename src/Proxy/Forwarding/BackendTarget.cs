using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>One port of a task, with its pool of connections and its health.</summary>
internal sealed class BackendTarget(TaskBackend backend, IPEndPoint endPoint, bool isTls, ProxyOptions options) : IDisposable
{
    /// <summary>
    /// Below the 5 seconds after which Node.js, Apache and uvicorn close an idle connection, also when it is checked late.
    /// </summary>
    private static readonly TimeSpan IdleConnectionTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock guard = new();
    private volatile HttpMessageInvoker? client;

    internal TaskBackend Backend => backend;

    internal IPEndPoint EndPoint => endPoint;

    internal bool IsTls => isTls;

    internal string Name { get; } = endPoint.ToString();

    internal string Origin { get; } = $"{(isTls ? "https" : "http")}://{endPoint}";

    internal BackendHealth Health { get; } = new();

    /// <summary>For requests that the backend has counted in: it is disposed after the last of them.</summary>
    internal HttpMessageInvoker Client => client ?? CreateClient();

    public void Dispose() => client?.Dispose();

    private HttpMessageInvoker CreateClient()
    {
        lock (guard)
        {
            return client ??= new(new SocketsHttpHandler
            {
                UseProxy = false, UseCookies = false, AllowAutoRedirect = false, ActivityHeadersPropagator = null,
                EnableMultipleHttp2Connections = true, ConnectTimeout = options.ConnectTimeout, ConnectCallback = ConnectAsync,
                PooledConnectionIdleTimeout = IdleConnectionTimeout, MaxResponseDrainSize = 0,
                RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1, ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
#pragma warning disable CA5359, MA0039 // A task's address comes from the cluster, and no authority signs it.
                SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
#pragma warning restore CA5359, MA0039
            });
        }
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(endPoint, stop);
            options.TaskKeepAlive.Apply(socket);
            return new BackendStream(socket, isPlainHttp1: !isTls && context.InitialRequestMessage.Version.Major == 1);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
