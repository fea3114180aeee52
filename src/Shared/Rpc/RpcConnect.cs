using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Http;

namespace Orchestrator.Shared.Rpc;

/// <summary>Opens a channel's connection. Another transport is another function of this type.</summary>
public delegate ValueTask<Stream> RpcConnect(CancellationToken stop);

/// <summary>Ways to connect.</summary>
public static class RpcConnects
{
    public static RpcConnect Unix(string path) => stop => OpenAsync(
        new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified), new UnixDomainSocketEndPoint(path), stop);

    public static RpcConnect Tcp(EndPoint address) => async stop =>
        new NetworkStream(await TcpDialer.ConnectAsync(address, stop), ownsSocket: true);

    private static async ValueTask<Stream> OpenAsync(Socket socket, EndPoint address, CancellationToken stop)
    {
        try
        {
            await socket.ConnectAsync(address, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
