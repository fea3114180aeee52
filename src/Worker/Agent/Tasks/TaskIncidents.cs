using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The tasks of a service that have ended without being asked to, and its processes that were killed for memory.</summary>
public readonly record struct IncidentCount(int Restarts, int OomKills);

/// <summary>Counts the incidents of this node's tasks, which samples would miss. Thread-safe.</summary>
public sealed class TaskIncidents
{
    private readonly Lock guard = new();
    private Dictionary<ServiceId, IncidentCount> counts = [];

    /// <summary>The incidents since the last call.</summary>
    public IReadOnlyDictionary<ServiceId, IncidentCount> Take()
    {
        lock (guard)
        {
            var taken = counts;
            counts = [];
            return taken;
        }
    }

    internal void Count(ServiceTask task, ServiceTaskStatus before, ServiceTaskStatus after)
    {
        var hasFailed = after.State is TaskState.Failed or TaskState.Rejected
            || (after.State == TaskState.Complete && task.JobIteration is null);
        var added = new IncidentCount(hasFailed && !before.State.IsTerminal() ? 1 : 0, Math.Max(0, after.OomKills - before.OomKills));
        if (added == default)
            return;
        lock (guard)
        {
            var known = counts.GetValueOrDefault(task.ServiceId);
            counts[task.ServiceId] = new(known.Restarts + added.Restarts, known.OomKills + added.OomKills);
        }
    }
}
