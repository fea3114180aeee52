using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The dispatcher's table of the tasks in which the commands of metrics run.</summary>
internal sealed class MetricOrders
{
    private readonly SortedDictionary<ServiceId, AutoscaleMetric> metrics = [];
    private Dictionary<TaskId, List<MetricOrder>> orders = [];

    internal IReadOnlyList<MetricOrder>? For(TaskId task) => orders.GetValueOrDefault(task);

    /// <summary>Returns the tasks whose orders have changed. It passes over the services that have a metric.</summary>
    internal List<TaskId> Follow(ClusterState before, ClusterState state)
    {
        foreach (var (id, _, service) in state.ServiceIndex.Autoscaled.ChangesSince(before.ServiceIndex.Autoscaled))
        {
            if (service is not null && AutoscaleOptions.Effective(service.Spec)?.Metric is { Command: not null } metric)
                metrics[id] = metric;
            else
                metrics.Remove(id);
        }

        if (metrics.Count + orders.Count == 0)
            return [];
        var former = orders;
        orders = (
            from metric in metrics
            let task = MetricPlan.FindTask(state, state.Services[metric.Key], metric.Value)
            where task is not null
            group new MetricOrder(metric.Key, metric.Value.Command!) by task.Id).ToDictionary(same => same.Key, same => same.ToList());
        return [.. former.Keys.Union(orders.Keys).Where(task => !(former.GetValueOrDefault(task) ?? []).SequenceEqual(For(task) ?? []))];
    }
}
