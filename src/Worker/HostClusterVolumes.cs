using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Volumes.Csi;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.ManagedPlugins;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker;

/// <summary>Composes the parts with which one host uses cluster volumes.</summary>
internal sealed class HostClusterVolumes : IDisposable
{
    private readonly ContainerHost containers;
    private readonly ContainerServices services;

    internal HostClusterVolumes(WorkerHostOptions options, ContainerHost containers, ContainerServices services, InstalledPlugins managed)
    {
        (this.containers, this.services) = (containers, services);
        Plugins = new(Path.Combine(options.ExecRoot, "csi"), managed.ListCsiPlugins, services.Conditions, options.Time);
        Mounts = new(Plugins, new(Path.Combine(options.DataRoot, "agent", "cluster-volumes"), services.Unreadable), UserOf);
    }

    internal CsiPlugins Plugins { get; }
    internal CsiMounts Mounts { get; }

    internal ClusterVolumeAgent CreateAgent(LoopServices loop) => new(Mounts, HasStarted, services.Conditions, loop);

    /// <summary>The name of a volume that the plugin has mounted here; null if it has none.</summary>
    internal string? MountedBy(string plugin) =>
        Mounts.All.Values.FirstOrDefault(mount => ClusterMounts.IsSamePlugin(mount.Driver, plugin))?.Name;

    /// <summary>For a node that leaves its cluster, after its tasks.</summary>
    internal Task UnmountAllAsync(CancellationToken stop) =>
        Task.WhenAll(Mounts.All.Values.Select(mount => Mounts.UnmountAsync(mount, stop)));

    public void Dispose() => Plugins.Dispose();

    private string? UserOf(string path) => containers.Snapshots()
        .FirstOrDefault(one => one.IsRunning && ClusterMountPlan.Uses(one.Container.HostConfig, path))?.Container.Name;

    private bool HasStarted(ServiceTask task) => containers.TryFind(TaskContainerPlan.NameOf(task))?.State.StartedAt is not null;
}
