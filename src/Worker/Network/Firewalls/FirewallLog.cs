using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Network.Firewalls;

internal static partial class FirewallLog
{
    [LoggerMessage(1, LogLevel.Warning, "Could not change the host's firewall for containers, and will try again: {Reason}")]
    internal static partial void FirewallNotChanged(this ILogger log, string reason);
}
