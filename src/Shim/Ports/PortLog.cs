using System.Net;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shim.Ports;

internal static partial class PortLog
{
    [LoggerMessage(1, LogLevel.Warning, "Port {Port} of {Owner} is no longer reserved: another process has taken it")]
    internal static partial void PortTaken(this ILogger log, int port, string owner);

    [LoggerMessage(2, LogLevel.Warning, "Port {Port} is not relayed from [{Address}]: {Reason}")]
    internal static partial void PortNotRelayed(this ILogger log, int port, IPAddress address, string reason);
}
