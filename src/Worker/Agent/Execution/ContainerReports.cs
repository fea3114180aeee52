using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Health;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Puts a container's state into the terms of its task.</summary>
internal static class ContainerReports
{
    /// <summary>A program fails its check while it shuts down, and a tool's stop must not get it replaced.</summary>
    internal static TaskHealth Health(StoredState state) => state.Health is not { } health ? TaskHealth.Unchecked : new(
        health.Status switch
        {
            HealthStatus.Healthy => HealthState.Healthy,
            HealthStatus.Unhealthy when !state.IsHeldByClient => HealthState.Unhealthy,
            _ => HealthState.Starting,
        },
        HealthPlan.FailureOutput(health));

    internal static TaskContainerStatus? Status(ContainerSnapshot? snapshot) => snapshot is null
        ? null
        : new TaskContainerStatus { ContainerId = snapshot.Id, Pid = snapshot.State.Pid, ExitCode = snapshot.State.ExitCode };
}
