using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Orchestrator.Shared.Rpc;

/// <summary>Sets Kestrel's limits. Its defaults suit browsers, but calls between nodes last long and may be slow.</summary>
public static class RpcKestrel
{
    /// <summary>
    /// The idle time after which a connection is probed. It is longer than the heartbeat period of ten thousand nodes, each of which would
    /// otherwise be probed between its heartbeats.
    /// </summary>
    internal static readonly TimeSpan KeepAlive = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Removes the limits that would abort slow, long or many streams. The size of requests is limited for each message
    /// (<see cref="RpcMethod{TRequest,TResponse}.MaxMessageBytes"/>).
    /// </summary>
    public static void Configure(KestrelServerOptions options)
    {
        var limits = options.Limits;
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.Http2.MaxStreamsPerConnection = 10_000;
        limits.Http2.InitialStreamWindowSize = 1 << 20;
        limits.Http2.InitialConnectionWindowSize = 4 << 20;
        limits.Http2.KeepAlivePingDelay = KeepAlive;
        limits.Http2.KeepAlivePingTimeout = TimeSpan.FromSeconds(10);
        options.AddServerHeader = false;

        // Calls have the scheme http even with TLS, because the channel's connect function adds TLS without the HTTP client's knowledge.
        options.AllowAlternateSchemes = true;
    }

    /// <summary>HTTP/2 only: without TLS no version is negotiated, and Kestrel would expect HTTP/1.1.</summary>
    public static void Endpoint(ListenOptions endpoint) => endpoint.Protocols = HttpProtocols.Http2;
}
