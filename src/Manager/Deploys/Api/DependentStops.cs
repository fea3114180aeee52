using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>
/// Stops a stack's dependent services before its removal, which takes all names, networks and secrets away in one entry.
/// </summary>
internal static class DependentStops
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Covers the deregistration of a task before its stop signal, and a kill after its grace period.</summary>
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(30);

    /// <summary>A program that handles its stop signal has usually ended by then. A detached removal waits no longer for a wave.</summary>
    private static readonly TimeSpan DetachedTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The names of the services that stop together, in their order. The removal itself stops all others.</summary>
    internal static List<List<string>> ListWaves(ClusterState state, string stack)
    {
        var running = state.ServiceIndex.InStack(stack).Where(service => RestartRule.HasComposeLifecycle(service) && Runs(state, service))
            .Select(service => service.Spec).ToList();
        var names = running.Select(spec => spec.Name).ToHashSet(StringComparer.Ordinal);
        return StopOrderPlan.Plan(running.FindAll(spec => spec.Orch?.DependsOn.Any(need => names.Contains(need.Service)) == true));
    }

    /// <returns>
    /// What the user should know about the waits. A warning if the cluster refuses a stop, as during a migration, because that must not
    /// prevent the removal.
    /// </returns>
    internal static async Task<IReadOnlyList<string>> RunAsync(ClusterAccess access, ApiRequest request, List<List<string>> waves)
    {
        var (isDetached, slow) = (request.Flag("detach"), new List<string>());
        try
        {
            foreach (var names in waves)
            {
                var stop = new SetStackStopped(StackApi.Name(request), IsStopped: true) { At = access.Now, Services = names };
                await access.ProposeAsync(stop, request);
                var services = names.Select(access.State.ServiceIndex.Named).OfType<Service>().ToList();
                var late = await WaitAsync(access, services, DetachedTimeout, request.Stop);
                slow.AddRange(late.Where(service => !AsksForTime(service.Spec)).Select(service => service.Spec.Name));
                var awaited = isDetached ? late.FindAll(service => AsksForTime(service.Spec)) : late;
                var grace = awaited.Max(service => ServiceDefaults.Fill(service.Spec).TaskTemplate.ContainerSpec?.StopGracePeriod);
                await WaitAsync(access, awaited, grace + StopMargin, request.Stop);
            }
        }
        catch (ApiException refused)
        {
            return [$"WARNING: the services do not stop in the order of depends_on: {refused.Message}"];
        }

        if (slow.Count == 0)
            return [];
        var (list, limit) = (string.Join(", ", slow), GoDuration.Format(DetachedTimeout));
        return isDetached
            ? [$"WARNING: {list} did not stop within {limit}, and may outlast the services in depends_on. Omit --detach to wait"]
            : [$"The removal has waited for {list} to stop before the services in depends_on. With --detach, it waits only {limit}"];
    }

    /// <summary>Its program has work to finish when it stops, and may need its dependencies for that.</summary>
    internal static bool AsksForTime(ServiceSpec spec) =>
        spec.TaskTemplate.ContainerSpec is { StopGracePeriod: not null } or { Hooks.PreStop.Count: > 0 };

    /// <returns>The services that still run.</returns>
    private static async Task<List<Service>> WaitAsync(
        ClusterAccess access, List<Service> services, TimeSpan? timeout, CancellationToken stop)
    {
        var began = access.Time.GetTimestamp();
        while (services.Exists(service => Runs(access.State, service)) && access.Time.GetElapsedTime(began) < timeout)
            await Task.Delay(PollInterval, access.Time, stop);
        return services.FindAll(service => Runs(access.State, service));
    }

    private static bool Runs(ClusterState state, Service service) => state.Tasks.OfService(service.Id)
        .Any(task => task.Status.State is TaskState.Starting or TaskState.Running && !state.NodeIndex.Down.ContainsKey(task.NodeId));
}
