using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>One reading of the counters of a node's autoscaled services.</summary>
/// <param name="At">On the monotonic clock of this daemon.</param>
/// <param name="Requests">Those since the reading before; null if the proxy was not read.</param>
internal sealed record LoadReading(TimeSpan At, IReadOnlyDictionary<TaskId, TaskCounters> Tasks, IReadOnlyList<RequestCount>? Requests);

/// <summary>Makes a node's report from its last readings.</summary>
internal static class LoadPlan
{
    /// <summary>
    /// Every mean is over the whole window, also that of a task which has started in it. So the sum over a service's tasks counts no work
    /// twice when a new task takes load from the others.
    /// </summary>
    /// <param name="readings">At least two, the oldest first.</param>
    internal static LoadReport Measure(IReadOnlyList<LoadReading> readings)
    {
        var seconds = Math.Max(0.001, (readings[^1].At - readings[0].At).TotalSeconds);
        var tasks =
            from task in readings[^1].Tasks
            let first = readings.First(reading => reading.Tasks.ContainsKey(task.Key))
            where !ReferenceEquals(first, readings[^1])
            let spent = Math.Max(0, task.Value.CpuNanoseconds - first.Tasks[task.Key].CpuNanoseconds)
            select new TaskLoad(task.Key, int.CreateSaturating(Math.Round(spent / 1e6 / seconds)), task.Value.OwnMemoryBytes);

        // After a reading without the proxy, the next one has the requests of an unknown time.
        var isComplete = readings.All(reading => reading.Requests is not null);
        var (before, last) = (ByService(readings[^2]), ByService(readings[^1]));
        var routes = readings.Skip(1).SelectMany(reading => reading.Requests ?? []).GroupBy(count => count.ServiceId)
            .Select(same => new RequestRate(same.Key, isComplete ? Math.Round(same.Sum(count => count.Requests) / seconds, 1) : 0)
            {
                BusyBackends = Busy(before[same.Key]).Intersect(Busy(last[same.Key])).ToList() is [_, ..] lasting ? lasting : null,
            });
        return new() { Tasks = [.. tasks], Routes = [.. routes], HasAllRoutes = isComplete };

        static ILookup<ServiceId, RequestCount> ByService(LoadReading reading) => (reading.Requests ?? []).ToLookup(c => c.ServiceId);

        static IEnumerable<string> Busy(IEnumerable<RequestCount> counts) => counts.SelectMany(count => count.BusyBackends ?? []);
    }

    /// <summary>Whether the leader should not have to wait for the next heartbeat.</summary>
    internal static bool HasChanged(LoadReport? reported, LoadReport load)
    {
        if (reported is null || reported.HasAllRoutes != load.HasAllRoutes || reported.Routes.Count > load.Routes.Count)
            return true;
        var (tasks, routes) = (reported.Tasks.ToDictionary(task => task.Id), reported.Routes.ToDictionary(route => route.ServiceId));
        return load.Tasks.Any(task => task.DiffersFrom(tasks.GetValueOrDefault(task.Id)))
            || load.Routes.Any(route => route.DiffersFrom(routes.GetValueOrDefault(route.ServiceId))
                || route.BusyBackends?.Except(routes[route.ServiceId].BusyBackends ?? []).Any() == true);
    }
}
