using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Roles;

internal static partial class RoleLog
{
    [LoggerMessage(1, LogLevel.Information, "Removing manager {Member} from the Raft group")]
    public static partial void Removing(this ILogger log, string member);

    [LoggerMessage(2, LogLevel.Information, "Removed manager {Member} from the Raft group")]
    public static partial void Removed(this ILogger log, string member);

    [LoggerMessage(3, LogLevel.Warning, "A change of role has to wait: {Reason}")]
    public static partial void RoleWaits(this ILogger log, string reason);

    [LoggerMessage(5, LogLevel.Information, "Admitted manager {Node} to the Raft group")]
    public static partial void Admitted(this ILogger log, string node);

    [LoggerMessage(6, LogLevel.Information, "Node {Node} is leaving the cluster")]
    public static partial void NodeLeaving(this ILogger log, string node);

    [LoggerMessage(7, LogLevel.Information, "This manager was admitted to the Raft group")]
    public static partial void IsAdmitted(this ILogger log);

    [LoggerMessage(8, LogLevel.Warning, "This manager has not been admitted to the Raft group yet: {Reason}")]
    public static partial void NotAdmitted(this ILogger log, string reason);

    [LoggerMessage(9, LogLevel.Debug, "This manager has no leader, and its request to be admitted again failed: {Reason}")]
    public static partial void StillAlone(this ILogger log, string reason);

    [LoggerMessage(10, LogLevel.Information,
        "Manager {Node} started with an empty journal and a new member number: removing its old number {Former} from the Raft group")]
    public static partial void Replaces(this ILogger log, string node, string former);

    [LoggerMessage(
        11, LogLevel.Warning, "This manager stops without having handed over leadership, so the others have to elect a leader: {Reason}")]
    public static partial void StopsAsLeader(this ILogger log, string reason);

    [LoggerMessage(12, LogLevel.Error, "This manager counts no vote of another one, because {Reason}")]
    public static partial void OnlyFollows(this ILogger log, string reason);
}
