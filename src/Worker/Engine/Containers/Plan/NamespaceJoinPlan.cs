using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Paths of the namespaces and files that a container takes from other containers. Null: it has its own, or the host's.</summary>
internal sealed record NamespaceJoinPlan
{
    /// <summary>A container may join one that has itself joined another. A longer chain than this counts as a cycle.</summary>
    private const int MaxDepth = 16;

    public string? NetnsPath { get; init; }
    public string? FilesDirectory { get; init; }
    public string? PidPath { get; init; }
    public string? IpcPath { get; init; }
    public string? ShmDirectory { get; init; }

    /// <param name="find">Finds another container of this host.</param>
    /// <param name="root">The directory of this host's containers.</param>
    /// <exception cref="InvalidContainerException">One of the containers cannot be joined.</exception>
    internal static NamespaceJoinPlan Build(StoredContainer container, Func<string, ContainerSnapshot?> find, string root)
    {
        var modes = NamespaceModes.From(container.HostConfig);
        var network = Joined(modes.Network, "NetworkMode", "network");
        var pid = Joined(modes.Pid, "PidMode", "PID namespace");
        var ipc = Joined(modes.Ipc, "IpcMode", "IPC namespace");
        var ipcMode = ipc is null ? "" : NamespaceModes.From(ipc.Container.HostConfig).Ipc;
        if (ipc is not null && ipcMode is not (NamespaceModes.Shareable or NamespaceModes.Host))
            throw new InvalidContainerException(
                "HostConfig.IpcMode", $"container {ipc.Id[..12]} has non-shareable IPC: create it with --ipc=shareable");
        return new NamespaceJoinPlan
        {
            NetnsPath = network is null ? null : $"/proc/{network.State.Pid}/ns/net",
            FilesDirectory = network is null ? null : new ContainerDirectory(root, Owner(network).Id).Root,
            PidPath = pid is null ? null : $"/proc/{pid.State.Pid}/ns/pid",
            IpcPath = ipc is null ? null : $"/proc/{ipc.State.Pid}/ns/ipc",
            ShmDirectory = ipc is null ? null : ipcMode == NamespaceModes.Host ? "/dev/shm" : new ContainerDirectory(root, ipc.Id).Shm,
        };

        ContainerSnapshot? Joined(string mode, string field, string what)
        {
            if (NamespaceModes.ContainerOf(mode) is not { } reference)
                return null;
            var other = NamespaceModes.Find(container, reference, find) ?? throw Refused(field, $"No such container: {reference}");
            if (other.Id == container.Id)
                throw Refused(field, $"cannot join own {what}");
            if (!other.IsRunning && field == "PidMode")
                throw Refused(field, $"failed to join {what}: container {reference} is not running");
            if (!other.IsRunning)
                throw Refused(field, $"cannot join {what} of a non running container: {reference}");
            if (other.Container.Remap != container.Remap)
                throw Refused(field, $"cannot join {what} of container {reference}: the two have different user namespaces");
            return other;
        }

        // The container that owns the network, whose generated files the others use.
        ContainerSnapshot Owner(ContainerSnapshot joined)
        {
            for (var step = 0; step < MaxDepth && NamespaceModes.ContainerOf(joined.Container.HostConfig.NetworkMode ?? "") is { } next
                && NamespaceModes.Find(joined.Container, next, find) is { } further; step++)
                joined = further;
            return joined;
        }
    }

    private static InvalidContainerException Refused(string field, string message) => new("HostConfig." + field, message);
}
