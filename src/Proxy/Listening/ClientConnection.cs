using Orchestrator.Proxy.Forwarding;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Routing;

namespace Orchestrator.Proxy.Listening;

/// <summary>The facts about a client's connection that its requests share.</summary>
internal sealed class ClientConnection(ConnectionContext transport, ConnectionTable table)
{
    /// <summary>
    /// The requests, cancelled before their response, from which on a connection is closed if they are most of its requests. A reset of an
    /// HTTP/2 stream costs a client nothing, and a task a request and a connection.
    /// </summary>
    internal const int MaxCancelled = 500;

    private int active;
    private int balance;
    private volatile bool isClosing;

    /// <summary>The other end of the socket, or the client that its PROXY header names.</summary>
    internal IPAddress Peer { get; private set; } =
        AddressRanges.Unmap((transport.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None);

    internal string PeerText { get => field ??= Peer.ToString(); private set; }

    internal bool HasProxyHeader { get; private set; }

    /// <summary>The name in the TLS handshake.</summary>
    internal string? ServerName { get; set; }

    /// <summary>The certificate of the TLS handshake.</summary>
    internal PresentedCertificate? Certificate { get; set; }

    internal bool IsTls => Certificate is not null;

    /// <summary>Null for HTTP/2.</summary>
    internal Http1Transport? Http1 { get; set; }

    /// <summary>The route that the server name has chosen, as it was at the handshake; null for HTTP.</summary>
    internal ServedRoute? TcpRoute { get; set; }

    /// <summary>The connection to the task of <see cref="TcpRoute"/>. An abort closes it too.</summary>
    internal Socket? TaskSocket { get; set; }

    internal int? LocalPort => (transport.LocalEndPoint as IPEndPoint)?.Port;

    internal LoginConnections? Logins { get; set; }

    /// <summary>The reason why the proxy has closed the connection.</summary>
    internal string? AbortReason { get; private set; }

    internal bool IsRetiring => table.IsRetiring || isClosing;

    internal int Requests => Volatile.Read(ref active);

    internal bool IsBusy => Requests > 0;

    /// <summary>Whether a request has ended since the table last looked for a connection to close.</summary>
    internal bool WasUsed { get; set; }

    /// <param name="client">Null: the load balancer speaks for itself, as in a health check.</param>
    internal void AcceptProxyHeader(IPAddress? client)
    {
        (HasProxyHeader, Peer) = (true, client is null ? Peer : AddressRanges.Unmap(client));
        PeerText = Peer.ToString();
    }

    internal void BeginRequest() => Interlocked.Increment(ref active);

    internal void EndRequest(bool isCancelled)
    {
        WasUsed = true;
        Interlocked.Decrement(ref active);
        if (!isCancelled && Volatile.Read(ref balance) > 0)
            Interlocked.Decrement(ref balance);
        else if (isCancelled && Interlocked.Increment(ref balance) == MaxCancelled)
            Abort("the client cancels most of its requests");
    }

    /// <summary>To close a connection between two requests at the first call would fail the next request of a busy client.</summary>
    internal void CloseIfAt(IPAddress own)
    {
        if (transport.LocalEndPoint is not IPEndPoint local || !AddressRanges.Unmap(local.Address).Equals(own))
            return;
        if (isClosing && TcpRoute is not null)
            Abort("the address moves to another node");
        else if (isClosing)
            transport.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        isClosing = true;
    }

    internal void Abort(string reason)
    {
        transport.Abort(new ConnectionAbortedException(AbortReason ??= reason));
        TaskSocket?.Dispose();
    }
}
