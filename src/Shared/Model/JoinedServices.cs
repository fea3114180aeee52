namespace Orchestrator.Shared.Model;

/// <summary>The services whose network, PID or IPC namespace a task joins.</summary>
public static class JoinedServices
{
    public static IEnumerable<string> List(TaskSpec task) =>
        task.ContainerSpec?.Orch is { } own ? new[] { own.NetworkOf, own.PidOf, own.IpcOf }.OfType<string>() : [];

    public static bool HasPidOrIpc(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec?.Orch is { PidOf: not null } or { IpcOf: not null };

    /// <param name="spec">A service for which <see cref="HasPidOrIpc"/> holds.</param>
    public static ServiceSpec RemovePidAndIpc(ServiceSpec spec)
    {
        var container = spec.TaskTemplate.ContainerSpec!;
        var own = container.Orch! with { PidOf = null, IpcOf = null };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container with { Orch = own } } };
    }
}
