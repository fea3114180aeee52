using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The latest report of each node, in the leader's memory only. It has no clock: callers pass the time.</summary>
internal sealed class LoadTable
{
    private readonly Dictionary<NodeId, Report> reports = [];

    /// <summary>Replaces the node's report, and returns the services whose load has changed much.</summary>
    internal List<ServiceId> Add(ClusterState state, NodeId node, LoadReport load, DateTimeOffset now)
    {
        var (before, changed) = (reports.GetValueOrDefault(node), new List<ServiceId>());
        var report = reports[node] = new(now, load.HasAllRoutes, new(load.Tasks.Count), new(load.Routes.Count), load.Metrics ?? []);
        foreach (var sample in load.Tasks.Where(static sample => sample is { Id.Value: not null, MilliCpus: >= 0, MemoryBytes: >= 0 }))
        {
            report.Tasks[sample.Id] = sample;
            if (sample.DiffersFrom(before?.Tasks.GetValueOrDefault(sample.Id)) && state.Tasks.Find(sample.Id) is { } task)
                changed.Add(task.ServiceId);
        }

        foreach (var sample in load.Routes.Where(static sample => sample is { ServiceId.Value: not null, Rate: >= 0 }))
        {
            report.Routes[sample.ServiceId] = sample;
            if (sample.DiffersFrom(before?.Routes.GetValueOrDefault(sample.ServiceId)))
                changed.Add(sample.ServiceId);
        }

        changed.AddRange(report.Metrics.Except(before?.Metrics ?? []).Where(static sample => sample is { ServiceId.Value: not null })
            .Select(static sample => sample.ServiceId));
        if (before is not null)
            changed.AddRange(before.Routes.Keys.Where(service => !report.Routes.ContainsKey(service)));
        return changed;
    }

    internal void RemoveOlderThan(DateTimeOffset time)
    {
        foreach (var (node, report) in reports)
        {
            if (report.At < time)
                reports.Remove(node);
        }
    }

    /// <summary>Only the task's own node can report on it.</summary>
    internal TaskLoad? Find(ServiceTask task) => reports.GetValueOrDefault(task.NodeId)?.Tasks.GetValueOrDefault(task.Id);

    /// <summary>The result of the service's metric in this task.</summary>
    internal MetricSample? FindMetric(ServiceTask task, ServiceId service) =>
        reports.GetValueOrDefault(task.NodeId)?.Metrics.FirstOrDefault(sample => sample?.ServiceId == service && sample.TaskId == task.Id);

    /// <summary>The requests a second at all proxies; null if the service is in use at none of them.</summary>
    internal double? SumRequests(ServiceId service)
    {
        double? sum = null;
        foreach (var report in reports.Values)
        {
            if (report.Routes.TryGetValue(service, out var sample))
                sum = (sum ?? 0) + sample.Rate;
        }

        return sum;
    }

    /// <summary>The service's <see cref="RequestRate.BusyBackends"/> at all proxies.</summary>
    internal HashSet<string> BusyBackends(ServiceId service) =>
        [.. reports.Values.SelectMany(report => report.Routes.GetValueOrDefault(service)?.BusyBackends ?? [])];

    /// <summary>The reason why the sums may lack requests; null if every proxy of a node that is up has reported.</summary>
    internal string? FindMissingProxy(ClusterState state)
    {
        var proxies = ProxyNodes.List(state).Where(node => node.Status.State == NodeState.Ready).ToList();
        return proxies.Count == 0 ? "no node runs a proxy"
            : proxies.Find(node => reports.GetValueOrDefault(node.Id) is not { HasAllRoutes: true }) is { } silent
                ? $"the proxy of node {silent.Description?.Hostname} does not report them"
            : null;
    }

    private sealed record Report(
        DateTimeOffset At, bool HasAllRoutes, Dictionary<TaskId, TaskLoad> Tasks, Dictionary<ServiceId, RequestRate> Routes,
        IReadOnlyList<MetricSample> Metrics);
}
