using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>Explains the stops that wait for their service's deregistration delay.</summary>
internal static class StopDelayPlan
{
    /// <param name="services">All of the cluster: a proxy's own service may set the delay of the others.</param>
    internal static IEnumerable<string> Explain(
        IReadOnlyList<ServiceTask> tasks, IEnumerable<Service> services, IReadOnlyDictionary<NodeId, Node> nodes,
        ProxyConfig? config = null)
    {
        var running = tasks.Where(t => t.Status is { State: TaskState.Running, Err: null }
            && nodes.GetValueOrDefault(t.NodeId)?.Status.State == NodeState.Ready).ToList();
        var serving = running.Where(t => t.DesiredState == TaskState.Running).Select(t => t.ServiceId).ToHashSet();
        var stopping = running.FindAll(
            t => t is { DesiredState: >= TaskState.Shutdown, NetworksAttachments.Count: > 0 } && serving.Contains(t.ServiceId));
        if (stopping.Count == 0)
            yield break;
        var proxies = new PollingProxies();
        foreach (var service in services)
            proxies.Set(service.Id, service.Spec);
        foreach (var task in stopping.DistinctBy(t => t.ServiceId).Where(t => proxies.DelayFor(t.ServiceId, config) > TimeSpan.Zero))
        {
            var delay = HumanDuration.Format(proxies.DelayFor(task.ServiceId, config)).ToLowerInvariant();
            yield return $"{task.ServiceName}: a stopping task keeps running for {delay}, so that a proxy that polls the API notices "
                + $"first. The label {DeregistrationDelay.Label} sets this time.";
        }
    }
}
