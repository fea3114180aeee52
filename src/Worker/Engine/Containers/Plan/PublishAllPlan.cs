using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary><c>-P</c>: every port that the image or the request exposes is published on a free port of the host.</summary>
internal static class PublishAllPlan
{
    internal static HostConfig Apply(ContainerConfig config, HostConfig host)
    {
        if (!host.PublishAllPorts)
            return host;
        var bindings = host.PortBindings.ToDictionary(StringComparer.Ordinal);
        foreach (var exposed in config.ExposedPorts.Keys.Where(
            e => !bindings.ContainsKey(e) && !bindings.ContainsKey(e.Replace("/tcp", "", StringComparison.Ordinal))))
            bindings[exposed] = [new PortBinding()];
        return host with { PortBindings = bindings };
    }
}
