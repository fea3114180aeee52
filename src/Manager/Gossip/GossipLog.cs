using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Gossip;

internal static partial class GossipLog
{
    [LoggerMessage(1, LogLevel.Warning,
        "This manager cannot see which other managers are there. The swarm works without that, and it is tried again in {Delay}: {Reason}")]
    public static partial void GossipEnded(this ILogger log, string reason, TimeSpan delay);

    [LoggerMessage(2, LogLevel.Information, "Manager {Node} is {State}")]
    public static partial void MemberStateChanged(this ILogger log, string node, string state);

    [LoggerMessage(3, LogLevel.Debug, "Akka: {Text}")]
    public static partial void AkkaMessage(this ILogger log, string text);

    [LoggerMessage(4, LogLevel.Debug, "Could not reach manager {Node} to join the circle that it is in: {Reason}")]
    public static partial void NotJoined(this ILogger log, string node, string reason);

    [LoggerMessage(5, LogLevel.Warning, "Refused a connection of a manager that claims to be another one: {Reason}")]
    public static partial void ClaimRefused(this ILogger log, string reason);

    [LoggerMessage(6, LogLevel.Debug, "The connection to {Peer} ended: {Reason}")]
    public static partial void ConnectionLost(this ILogger log, string peer, string reason);
}
