using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

internal static partial class DispatchLog
{
    [LoggerMessage(1, LogLevel.Information, "Node {Node} opened session {Session}")]
    public static partial void SessionOpened(this ILogger log, NodeId node, string session);

    [LoggerMessage(2, LogLevel.Warning, "Node {Node} missed its heartbeats and is down")]
    public static partial void NodeDown(this ILogger log, NodeId node);

    [LoggerMessage(3, LogLevel.Debug, "A report of node {Node} could not be stored: {Reason}")]
    public static partial void ReportDropped(this ILogger log, NodeId node, string reason);

    [LoggerMessage(4, LogLevel.Warning, "This manager did not run for {Seconds:0.0} s: this time does not count as silence of the nodes")]
    public static partial void Stalled(this ILogger log, double seconds);

    [LoggerMessage(
        6, LogLevel.Error, "Node {Node} reported that task {Task} is {State}, which could not be applied; the node will report it again")]
    public static partial void ReportFaulty(this ILogger log, NodeId node, TaskId task, TaskState state);

    [LoggerMessage(5, LogLevel.Warning,
        "Task {Task} is stopped although node {Node} may still send clients to it: the node has not confirmed that it no longer does")]
    public static partial void StoppedUnconfirmed(this ILogger log, TaskId task, NodeId node);

    [LoggerMessage(7, LogLevel.Error,
        "This manager's certificate is not valid by its own clock, so it marks no node as down: check the clocks of all hosts")]
    public static partial void CertificateNotValid(this ILogger log);
}
