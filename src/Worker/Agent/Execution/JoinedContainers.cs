using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Runs a task in the network, PID or IPC namespaces of other services' containers.</summary>
internal static class JoinedContainers
{
    /// <summary>The request for a container that joins the other services' containers, which only run by the time of the start.</summary>
    /// <exception cref="TaskFailedException">Such a service has no running container on this host.</exception>
    internal static ContainerCreateRequest Join(ContainerCreateRequest request, TaskSpec task, IReadOnlyList<ContainerSnapshot> containers)
    {
        var stack = request.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        var (own, host) = (task.ContainerSpec!.Orch!, request.HostConfig!);
        return request with
        {
            HostConfig = host with
            {
                NetworkMode = Mode(own.NetworkOf, "network") ?? host.NetworkMode,
                PidMode = Mode(own.PidOf, "PID namespace") ?? host.PidMode,
                IpcMode = Mode(own.IpcOf, "IPC namespace") ?? host.IpcMode,
            },
        };

        string? Mode(string? service, string joined)
        {
            if (service is null)
                return null;
            var owner = containers
                .Where(found => found.IsRunning && found.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName) == service
                    && found.Container.Config.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) == stack)
                .MaxBy(found => found.State.StartedAt)
                ?? throw new TaskFailedException($"service {service}, whose {joined} this task joins, does not run on this node");
            return $"container:{owner.Id}";
        }
    }

    /// <summary>
    /// Waits until the container has ended. It is stopped when a container that it has joined ends, whose successor has new namespaces.
    /// </summary>
    /// <exception cref="ContainerNotFoundException">The container was removed.</exception>
    internal static async Task WaitAsync(ContainerHost containers, ContainerSnapshot container, CancellationToken stop)
    {
        var ended = containers.WaitAsync(container.Id, WaitCondition.NotRunning, stop);
        if (NamespaceModes.From(container.Container.HostConfig).Joined().ToList() is [_, ..] owners)
        {
            using var watch = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var lost = Task.WhenAny(owners.Select(owner => containers.TryFind(owner.Reference) is null
                ? Task.CompletedTask
                : containers.WaitAsync(owner.Reference, WaitCondition.NotRunning, watch.Token)));
            if (await Task.WhenAny(ended, lost) == lost && !stop.IsCancellationRequested)
                await containers.StopAsync(container.Id, TimeSpan.Zero, null, stop);
            await watch.CancelAsync();
        }

        await ended;
    }
}
