using System.Net;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Routing;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// Decides whether a client may use its TCP route. A connection can last for months, so it is judged again whenever a TCP route changes:
/// by the present version of its own route, whatever other routes have come or gone.
/// </summary>
internal static class TcpAdmission
{
    private static readonly ForwardFailure Removed = new(FailureKind.Client, 404, "the route was removed");
    private static readonly ForwardFailure Withheld = new(FailureKind.Client, 503, RouteGuards.WithheldReason);
    private static readonly ForwardFailure Forbidden = new(FailureKind.Client, 403, RouteGuards.ForbiddenReason);
    private static readonly ForwardFailure InMaintenance = new(FailureKind.Client, 503, "the route is down for maintenance");

    /// <summary>Null if the new connection may go on.</summary>
    /// <param name="route">The client's <see cref="ClientConnection.TcpRoute"/>.</param>
    internal static ForwardFailure? CheckNew(ClientConnection client, ServedRoute route, ServedTable table)
    {
        // A change writes the table before it reads the connections' routes, and this does the reverse. So one of the two sees the other.
        Interlocked.MemoryBarrier();
        var present = FindPresent(client, route, table);
        return Check(present, client.Peer) ?? (present!.IsInMaintenance ? InMaintenance : null);
    }

    /// <summary>Closes the connections that have lost their route or their right. Maintenance leaves them open, like WebSockets.</summary>
    internal static void CloseRevoked(ConnectionTable connections, ServedTable table)
    {
        foreach (var client in connections.List())
        {
            if (client.TcpRoute is { } route && Check(FindPresent(client, route, table), client.Peer) is { } refusal)
                client.Abort(refusal.Reason);
        }
    }

    private static ServedRoute? FindPresent(ClientConnection client, ServedRoute route, ServedTable table) =>
        Array.Find(
            table.Routes.Tcp.OfHost(route.Spec.Host),
            now => now.Balancer.ServiceId == route.Balancer.ServiceId && table.Settings.Config.FindTlsPort(now.Spec) == client.LocalPort);

    private static ForwardFailure? Check(ServedRoute? route, IPAddress client) =>
        route is null ? Removed
        : route.IsWithheld ? Withheld
        : route.Allow?.Contains(client) == false ? Forbidden
        : null;
}
