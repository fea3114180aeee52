using Microsoft.Extensions.Logging;

namespace Orchestrator.Daemon.Discovery;

internal static partial class DiscoveryLog
{
    [LoggerMessage(400, LogLevel.Warning, "This node has the new address {Address}; it had {Former}")]
    public static partial void AddressChanged(this ILogger log, string address, string former);

    [LoggerMessage(401, LogLevel.Information, "Found manager {Manager} at {Address}; it had {Former}")]
    public static partial void ManagerFound(this ILogger log, string manager, string address, string former);

    [LoggerMessage(402, LogLevel.Warning, "Manager {Manager} does not respond at {Address}, and was not found by its host name, at other "
        + "nodes' addresses, or by a query to UDP port {Port} on this link. The search goes on")]
    public static partial void ManagerNotFound(this ILogger log, string manager, string address, int port);

    [LoggerMessage(403, LogLevel.Error, "Manager {Manager} responds at {Addresses}, so one of these hosts is a clone: switch that one off")]
    public static partial void ManagerFoundTwice(this ILogger log, string manager, string addresses);

    [LoggerMessage(404, LogLevel.Warning, "UDP port {Port} cannot be used to find nodes on this link: {Reason}")]
    public static partial void LinkQueryFailed(this ILogger log, int port, string reason);

    [LoggerMessage(405, LogLevel.Warning, "The node at {Address} has taken over from this node's manager, and is followed")]
    public static partial void SuccessorFound(this ILogger log, string address);
}
