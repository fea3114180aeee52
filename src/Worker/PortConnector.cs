using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network.Tracing;

namespace Orchestrator.Worker;

/// <summary>Connects to a TCP port from inside a container's network namespace, where no rule of its networks is in the way.</summary>
public sealed class PortConnector
{
    /// <summary>Inside one namespace, only a full backlog or the container's own firewall delays a connection.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private readonly ContainerHost containers;
    private readonly NetworkProber prober;
    private readonly TimeProvider time;

    internal PortConnector(ContainerHost containers, NetworkProber prober, TimeProvider time) =>
        (this.containers, this.prober, this.time) = (containers, prober, time);

    /// <summary>Tries loopback in both families, and then the container's own addresses: a program may listen on any one of them.</summary>
    /// <exception cref="ApiException">409: the container does not run. 502: nothing accepts the connection.</exception>
    public async Task<Socket> ConnectAsync(string container, int port, CancellationToken stop)
    {
        if (containers.TryFind(container) is not { IsRunning: true } found)
            throw new ApiException(409, "the task has just ended: try again");
        var sandbox = found.Container.HostConfig.NetworkMode == NamespaceModes.Host ? null : found.Id;
        var own = found.State.Endpoints.SelectMany(endpoint => new[] { endpoint.Address, endpoint.Address6 })
            .Select(text => IPAddress.TryParse(text, out var address) ? address : null).OfType<IPAddress>();
        using var deadline = new Deadline(ConnectTimeout, time, stop);
        try
        {
            foreach (var address in (IPAddress[])[IPAddress.Loopback, IPAddress.IPv6Loopback, .. own])
            {
                if (await TryConnectAsync(sandbox, new(address, port), deadline.Token) is { } socket)
                    return socket;
            }
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new ApiException(502, $"{found.Container.Name} does not accept the connection to port {port} in time");
        }

        throw new ApiException(502, $"nothing listens on TCP port {port} in {found.Container.Name}");
    }

    private async Task<Socket?> TryConnectAsync(string? sandbox, IPEndPoint target, CancellationToken stop)
    {
        Socket? socket = null;
        try
        {
            socket = await prober.OpenTcpSocketAsync(sandbox, target.AddressFamily);
            socket.NoDelay = true;
            await socket.ConnectAsync(target, stop);
            (var connected, socket) = (socket, null);
            return connected;
        }
        catch (SocketException refused) when (refused.SocketErrorCode != SocketError.TooManyOpenSockets)
        {
            return null; // the program does not listen on this address, or the container lacks the family
        }
        finally
        {
            socket?.Dispose();
        }
    }
}
