using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Shared.Http;

/// <summary>Opens every TCP connection to a host that may have a name. The caller's token is the only timeout.</summary>
public static class TcpDialer
{
    /// <summary>With the final dot. The resolver takes a much longer name for a bug of its caller.</summary>
    private const int MaxNameLength = 254;

    /// <param name="host">A name or an address.</param>
    /// <exception cref="SocketException">The name has no address, or no address accepts the connection.</exception>
    public static Task<Socket> ConnectAsync(string host, int port, CancellationToken stop) =>
        IPAddress.TryParse(host, out var address) ? OpenAsync(address, port, stop) : RaceAsync(host, port, stop);

    /// <exception cref="SocketException">The name has no address, or no address accepts the connection.</exception>
    public static Task<Socket> ConnectAsync(EndPoint target, CancellationToken stop) => target switch
    {
        IPEndPoint direct => OpenAsync(direct.Address, direct.Port, stop),
        DnsEndPoint named => RaceAsync(named.Host, named.Port, stop),
        _ => throw new ArgumentException($"{target} is neither an address nor a name", nameof(target)),
    };

    private static async Task<Socket> RaceAsync(string host, int port, CancellationToken stop)
    {
        if (host.Length > MaxNameLength)
            throw new SocketException((int)SocketError.HostNotFound);

        // The resolver cannot be cancelled, and takes long without a name server.
        var addresses = await Dns.GetHostAddressesAsync(host, stop).WaitAsync(stop);
        return await new AddressRace((address, token) => OpenAsync(address, port, token), TimeProvider.System).RunAsync(addresses, stop);
    }

    private static async Task<Socket> OpenAsync(IPAddress address, int port, CancellationToken stop)
    {
        var target = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(target, port, stop);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
