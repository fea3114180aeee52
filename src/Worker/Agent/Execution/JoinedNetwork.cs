using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Runs a task in the network of another service's container. Until then the task's container has no network at all.</summary>
internal static class JoinedNetwork
{
    /// <summary>The request for a container that joins the other service's container, which only runs by the time of the start.</summary>
    /// <exception cref="TaskFailedException">That service has no running container on this host.</exception>
    internal static ContainerCreateRequest Join(ContainerCreateRequest request, string service, IEnumerable<ContainerSnapshot> containers)
    {
        var stack = request.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        var owner = containers
            .Where(found => found.IsRunning && found.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName) == service
                && found.Container.Config.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) == stack)
            .MaxBy(found => found.State.StartedAt)
            ?? throw new TaskFailedException($"service {service}, whose network this task joins, does not run on this node");
        return request with { HostConfig = request.HostConfig! with { NetworkMode = $"container:{owner.Id}" } };
    }

    /// <summary>
    /// Waits until the container has ended. Its network ends with the container that it has joined, so it is stopped then.
    /// </summary>
    /// <exception cref="ContainerNotFoundException">The container was removed.</exception>
    internal static async Task WaitAsync(ContainerHost containers, ContainerSnapshot container, CancellationToken stop)
    {
        var ended = containers.WaitAsync(container.Id, WaitCondition.NotRunning, stop);
        if (NamespaceModes.ContainerOf(container.Container.HostConfig.NetworkMode ?? "") is { } owner)
        {
            using var watch = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var lost = containers.TryFind(owner) is null
                ? Task.CompletedTask
                : containers.WaitAsync(owner, WaitCondition.NotRunning, watch.Token);
            if (await Task.WhenAny(ended, lost) == lost && !stop.IsCancellationRequested)
                await containers.StopAsync(container.Id, TimeSpan.Zero, null, stop);
            await watch.CancelAsync();
        }

        await ended;
    }
}
