using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// A client's connection on a port of TCP routes. Kestrel's transport reads ahead in pieces of 4 KiB and passes them through a pipe with a
/// lock, to notice a client that leaves during a request. A relay always has a read pending, and needs neither.
/// </summary>
internal sealed class DirectConnection : ConnectionContext, IDuplexPipe, IConnectionSocketFeature
{
    private readonly RelayBuffer buffer = new();

    internal DirectConnection(Socket socket)
    {
        (LocalEndPoint, RemoteEndPoint) = (socket.LocalEndPoint, socket.RemoteEndPoint);
        (Socket, Input, Transport) = (socket, new SocketReader(socket, buffer), this);
        Features.Set<IConnectionSocketFeature>(this);
    }

    public Socket Socket { get; }

    public PipeReader Input { get; }

    public PipeWriter Output => throw new NotSupportedException("TLS writes to the socket itself");

    public override IDuplexPipe Transport { get; set; }

    public override string ConnectionId { get; set; } = "";

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get => field ??= new ConnectionItems(); set; }

    /// <summary>The shutdown lets the client read what the kernel has yet to send. A close with a pending read would be a reset.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        Socket.EndSending();
        Socket.Dispose();
    }

    public override ValueTask DisposeAsync()
    {
        Socket.Dispose();
        buffer.Dispose();
        return base.DisposeAsync();
    }
}
