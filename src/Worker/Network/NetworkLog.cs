using System.Net;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Network;

internal static partial class NetworkLog
{
    [LoggerMessage(1, LogLevel.Information, "Network {Network} is on bridge {Bridge} with {Subnet}")]
    internal static partial void NetworkReady(this ILogger log, string network, string bridge, string subnet);

    [LoggerMessage(2, LogLevel.Warning, "The shim could not reserve or release published ports: {Reason}")]
    internal static partial void PortsNotHeld(this ILogger log, string reason);

    [LoggerMessage(60, LogLevel.Warning, "The shim does not relay published ports to backends of another family: {Reason}")]
    internal static partial void PortsNotRelayed(this ILogger log, string reason);

    [LoggerMessage(3, LogLevel.Warning, "Could not publish a port of service table {Version}: {Reason}")]
    internal static partial void PortNotPublished(this ILogger log, ulong version, string reason);

    [LoggerMessage(4, LogLevel.Warning, "{Collision}. No container uses it, so it gets another subnet")]
    internal static partial void NetworkMoves(this ILogger log, string collision);

    [LoggerMessage(16, LogLevel.Information, "Repaired what had changed in the kernel ({Count} in all): {Objects}")]
    internal static partial void NetworkRepaired(this ILogger log, string objects, int count);

    [LoggerMessage(40, LogLevel.Warning, "Connections between containers pass their bridges, which is slower: {Reason}")]
    internal static partial void FastPathFailed(this ILogger log, string reason);

    [LoggerMessage(17, LogLevel.Warning, "This host cannot note which containers do not answer each other: {Reason}")]
    internal static partial void OutlierDetectionFailed(this ILogger log, string reason);

    [LoggerMessage(
        18, LogLevel.Warning, "Address {Address} does not answer. For {Seconds} s new connections go to the service's other tasks")]
    internal static partial void BackendEjected(this ILogger log, IPAddress address, int seconds);

    [LoggerMessage(5, LogLevel.Warning,
        "The networks of container {Hostname} have changed, but its names are updated only when the shim answers again: {Reason}")]
    internal static partial void NamesNotUpdated(this ILogger log, string hostname, string reason);

    [LoggerMessage(8, LogLevel.Warning, "Another program's rules may drop forwarded packets ({Chain}): {Action}")]
    internal static partial void ForeignForwardPolicy(this ILogger log, string chain, string action);

    [LoggerMessage(
        12, LogLevel.Warning, "Could not redirect connection attempts from removed backends; clients must wait for a timeout: {Reason}")]
    internal static partial void ConnectionsNotForgotten(this ILogger log, string reason);

    [LoggerMessage(70, LogLevel.Information, "Reset {Count} connections with lost tasks; {Unconfirmed} of them have not responded")]
    internal static partial void ConnectionsReset(this ILogger log, int count, int unconfirmed);

    [LoggerMessage(71, LogLevel.Warning, "Could not reset connections with lost tasks; their clients must wait for a timeout: {Reason}")]
    internal static partial void ConnectionsNotReset(this ILogger log, string reason);

    [LoggerMessage(11, LogLevel.Error, "The tunnels to other hosts are down, and are tried again: {Reason}")]
    internal static partial void TunnelsFailed(this ILogger log, string reason);

    [LoggerMessage(19, LogLevel.Information, "This host cannot encrypt networks: {Reason}")]
    internal static partial void CannotEncrypt(this ILogger log, string reason);

    [LoggerMessage(15, LogLevel.Warning, "Container {Container} cannot reach the new subnets of network {Network}: {Reason}")]
    internal static partial void RangeNotReached(this ILogger log, string container, string network, string reason);

    [LoggerMessage(21, LogLevel.Warning, "Network {Network}: its driver has to give something up, and is asked again later: {Reason}")]
    internal static partial void PluginNotNotified(this ILogger log, string network, string reason);

    [LoggerMessage(22, LogLevel.Warning, "Network {Network}: its driver did not give something up: {Reason}")]
    internal static partial void PluginRefused(this ILogger log, string network, string reason);

    [LoggerMessage(23, LogLevel.Warning,
        "Network {Network}: its address driver refused a range or an address that it gave before the daemon's start: {Reason}")]
    internal static partial void AddressesNotReplayed(this ILogger log, string network, string reason);

    [LoggerMessage(40, LogLevel.Information,
        "The tunnel to {Destination} carries packets of up to {Mtu} bytes; this host's link allows {Limit}")]
    internal static partial void PathMtuFound(this ILogger log, IPAddress destination, int mtu, int limit);

    [LoggerMessage(14, LogLevel.Warning,
        "Network {Network} has an MTU of {MaxMtu}, not {Asked}: longer packets do not fit into the tunnels to other hosts")]
    internal static partial void MtuLowered(this ILogger log, string network, int asked, int maxMtu);
}
