using System.Net;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Daemon.Floating;

internal static partial class FloatingLog
{
    [LoggerMessage(1, LogLevel.Information, "keepalived is started for the floating address {Address}")]
    public static partial void ElectionJoined(this ILogger log, IPAddress address);

    [LoggerMessage(2, LogLevel.Information, "This node holds the floating address {Address}")]
    public static partial void AddressHeld(this ILogger log, string address);

    [LoggerMessage(3, LogLevel.Information, "This node no longer holds the floating address {Address}")]
    public static partial void AddressReleased(this ILogger log, string address);

    [LoggerMessage(4, LogLevel.Warning, "No member holds the floating address {Address}, so this node takes it from any other host")]
    public static partial void AddressClaimed(this ILogger log, string address);
}
