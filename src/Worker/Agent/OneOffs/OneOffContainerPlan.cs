using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.OneOffs;

/// <summary>Converts a one-off command to the request that creates its container: a task's, without all that makes it serve.</summary>
internal static class OneOffContainerPlan
{
    /// <exception cref="TaskFailedException">A template fails.</exception>
    internal static ContainerCreateRequest Build(OneOffOrder order, string nodeHostname)
    {
        var (task, wanted) = (TaskContainerPlan.Build(order.Assignment, nodeHostname), order.Request);

        // Other proxies send traffic by a container's labels. The stack's label chooses among equal names on shared networks.
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [TaskLabels.OneOff] = order.Name };
        if (task.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            labels[StackSpec.NamespaceLabel] = stack;
        if (order.Assignment.IsPreview)
            labels[TaskLabels.Preview] = order.Name;
        return task with
        {
            Labels = labels,
            Hostname = null, // it would become a name of this container on the service's networks
            Entrypoint = wanted.Entrypoint is { } entrypoint ? [entrypoint] : task.Entrypoint,
            Cmd = wanted.Command,
            Tty = wanted.Tty,
            OpenStdin = wanted.OpenStdin,
            StdinOnce = wanted.OpenStdin,
            Healthcheck = new() { Test = ["NONE"] },
            NetworkingConfig = new()
            {
                EndpointsConfig = task.NetworkingConfig!.EndpointsConfig.ToDictionary(
                    network => network.Key, EndpointSettings? (network) => network.Value! with { MacAddress = "" }, StringComparer.Ordinal),
            },
            HostConfig = task.HostConfig! with
            {
                LogConfig = new() { Type = LogOptions.None }, // a console or a dump is only for its client
                ConsoleSize = wanted.Tty ? wanted.ConsoleSize : [],
            },
        };
    }
}
