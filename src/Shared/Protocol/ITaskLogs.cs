using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Protocol;

/// <summary>Reads a task's log, whichever host it runs on. That host reads it from the task's container, or from its archive.</summary>
public interface ITaskLogs
{
    /// <summary>
    /// Yields records in order of time. With <see cref="LogQuery.Follow"/> it goes on until it is cancelled or the task's log has ended.
    /// </summary>
    /// <exception cref="NodeSilentException">Thrown by the enumeration: the task's node does not answer, or its connection
    /// broke.</exception>
    IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, CancellationToken stop);
}

/// <summary>A task's node does not answer, but may do so later. The message is a sentence that names the node.</summary>
public sealed class NodeSilentException(string message, Exception? inner = null) : Exception(message, inner);
