using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Scheduling;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>
/// Stops a stack's dependent services before its removal, which takes all names, networks and secrets away in one entry.
/// </summary>
internal static class DependentStops
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Covers the deregistration of a task before its stop signal, and a kill after its grace period.</summary>
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(30);

    /// <summary>The names of the services that stop together, in their order. The removal itself stops all others.</summary>
    internal static List<List<string>> ListWaves(ClusterState state, string stack)
    {
        var running = state.ServiceIndex.InStack(stack).Where(service => RestartRule.FollowsCompose(service) && Runs(state, service))
            .Select(service => service.Spec).ToList();
        var names = running.Select(spec => spec.Name).ToHashSet(StringComparer.Ordinal);
        return StopOrderPlan.Plan(running.FindAll(spec => spec.Orch?.DependsOn.Any(need => names.Contains(need.Service)) == true));
    }

    /// <returns>A warning if the cluster refuses a stop, as during a migration. That must not prevent the removal.</returns>
    internal static async Task<IReadOnlyList<string>> RunAsync(ClusterAccess access, ApiRequest request, List<List<string>> waves)
    {
        try
        {
            foreach (var names in waves)
            {
                var stop = new SetStackStopped(StackApi.Name(request), IsStopped: true) { At = access.Now, Services = names };
                await access.ProposeAsync(stop, request);
                await WaitAsync(access, [.. names.Select(access.State.ServiceIndex.Named).OfType<Service>()], request.Stop);
            }

            return [];
        }
        catch (ApiException refused)
        {
            return [$"WARNING: the services do not stop in the order of depends_on: {refused.Message}"];
        }
    }

    private static async Task WaitAsync(ClusterAccess access, List<Service> services, CancellationToken stop)
    {
        var grace = services.Max(service => ServiceDefaults.Fill(service.Spec).TaskTemplate.ContainerSpec?.StopGracePeriod);
        var began = access.Time.GetTimestamp();
        while (services.Exists(service => Runs(access.State, service)) && access.Time.GetElapsedTime(began) - StopMargin < grace)
            await Task.Delay(PollInterval, access.Time, stop);
    }

    private static bool Runs(ClusterState state, Service service) => state.Tasks.OfService(service.Id)
        .Any(task => task.Status.State is TaskState.Starting or TaskState.Running && !state.NodeIndex.Down.ContainsKey(task.NodeId));
}
