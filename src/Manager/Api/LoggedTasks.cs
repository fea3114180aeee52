using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Remembers tasks whose output was sent. The docker client asks for a line's task before it prints the line, and ends with an error if the
/// task was deleted in the meantime.
/// </summary>
internal sealed class LoggedTasks
{
    /// <summary>
    /// Beyond this number, the tasks that were remembered first are forgotten. In a crash loop each line may have another task, and a
    /// connection's buffers hold many lines.
    /// </summary>
    private const int Capacity = 32_768;

    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, ServiceTask> known = [];
    private readonly Queue<TaskId> order = [];

    internal void Remember(ServiceTask task)
    {
        lock (guard)
        {
            if (!known.TryAdd(task.Id, task))
                return;
            order.Enqueue(task.Id);
            if (order.Count > Capacity)
                known.Remove(order.Dequeue());
        }
    }

    internal ServiceTask? Find(string id)
    {
        lock (guard)
            return known.GetValueOrDefault(new(id));
    }
}
