using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>Chooses the task in which a metric's command runs, and turns its number into a demand.</summary>
internal static class MetricPlan
{
    /// <summary>The beginning of every problem of a metric.</summary>
    internal const string Unknown = "the metric is not known";

    /// <summary>The first task that serves, so the choice lasts. It is never one of another stack, whoever wrote the spec.</summary>
    internal static ServiceTask? FindTask(ClusterState state, Service service, AutoscaleMetric metric) =>
        ListServing(state, FindSource(state, service, metric)).FirstOrDefault();

    /// <summary>Without a number, the count neither rises nor falls by the metric.</summary>
    internal static Demand Plan(AutoscaleContext context, AutoscaleMetric metric)
    {
        var task = FindTask(context.State, context.Service, metric);
        var sample = task is null ? null : context.Loads.FindMetric(task, context.Service.Id);
        if (sample?.Value is >= 0 and var value && metric.Target is > 0 and var target)
        {
            var reason = string.Create(
                CultureInfo.InvariantCulture, $"the metric is at {value:0.###}, and the target is {target} for each replica");
            return new(value / target, value / target, reason) { IsExact = true };
        }

        // A service at zero has no task for a metric of its own.
        var problem = metric.Service is null && context.Replicas == 0
            ? null
            : $"{Unknown}: {sample?.Error ?? Explain(context, metric, task)}";
        return new(0, context.Replicas, "") { IsExact = true, Problem = problem };
    }

    private static string Explain(AutoscaleContext context, AutoscaleMetric metric, ServiceTask? task)
    {
        if (task is not null)
            return $"node {context.State.Nodes.GetValueOrDefault(task.NodeId)?.Description?.Hostname} sends no samples";
        if (FindSource(context.State, context.Service, metric) is not { } source)
            return StackPeers.DescribeMissing(context.Service.Spec, metric.Service!);
        return $"service {source.Spec.Name} has no running task";
    }

    private static Service? FindSource(ClusterState state, Service service, AutoscaleMetric metric) =>
        metric.Service is { } key ? state.ServiceIndex.FindPeer(service.Spec, key) : service;

    private static IEnumerable<ServiceTask> ListServing(ClusterState state, Service? source) => source is null
        ? []
        : state.Tasks.OfService(source.Id).Where(task => task.IsServing && !state.NodeIndex.Down.ContainsKey(task.NodeId));
}
