using Microsoft.Extensions.Logging;

namespace Orchestrator.Daemon.Users;

/// <summary>The log lines about users.</summary>
internal static partial class UsersLog
{
    [LoggerMessage(1, LogLevel.Information, "Users are served at {Endpoint}")]
    public static partial void UserPortOpen(this ILogger log, string endpoint);

    [LoggerMessage(3, LogLevel.Information, "The call of user {User} to {Path} was ended: {Reason}")]
    public static partial void UserDisconnected(this ILogger log, string user, string path, string reason);
}
