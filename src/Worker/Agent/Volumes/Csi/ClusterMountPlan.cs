using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker.Agent.Volumes.Csi;

/// <summary>Turns a task's mounts of type <c>cluster</c> into bind mounts of the published volumes, or into devices.</summary>
internal static class ClusterMountPlan
{
    /// <param name="mounted">By the ids of the volumes.</param>
    /// <exception cref="TaskFailedException">One of the task's volumes is not mounted.</exception>
    internal static ContainerCreateRequest Resolve(
        ContainerCreateRequest request, ServiceTask task, IReadOnlyDictionary<string, CsiMount>? mounted)
    {
        if (task.Volumes is null)
            return request;
        var host = request.HostConfig!;
        var volumes = host.Mounts.Where(mount => mount.Type == ClusterMounts.Type).Zip(task.Volumes, (mount, attached) => (
            Mount: mount,
            Volume: mounted?.GetValueOrDefault(attached.Id)
                ?? throw new TaskFailedException($"cluster volume {attached.Source} is not mounted on this node"))).ToList();
        return request with
        {
            HostConfig = host with
            {
                Mounts =
                [
                    .. host.Mounts.Where(mount => mount.Type != ClusterMounts.Type),
                    .. volumes.Where(one => !one.Volume.IsDevice)
                        .Select(one => one.Mount with { Type = "bind", Source = one.Volume.HostPath }),
                ],
                Devices =
                [
                    .. host.Devices,
                    .. volumes.Where(one => one.Volume.IsDevice).Select(one => new DeviceMapping
                    {
                        PathOnHost = one.Volume.HostPath, PathInContainer = one.Mount.Target,
                        CgroupPermissions = one.Mount.ReadOnly ? "r" : "rw",
                    }),
                ],
            },
        };
    }

    /// <summary>Whether a container with these settings has the published volume at this path of the host.</summary>
    internal static bool Uses(HostConfig host, string path) =>
        host.Mounts.Any(mount => mount.Source == path) || host.Devices.Any(device => device.PathOnHost == path);
}
