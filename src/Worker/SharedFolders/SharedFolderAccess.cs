using System.Net;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Agent.SharedFolders;
using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.SharedFolders;

/// <summary>Composes the host's parts of shared folders, and takes the daemon's calls for them.</summary>
public sealed class SharedFolderAccess
{
    private readonly GlusterTrial trial;
    private readonly AsyncLock trying = new();

    internal SharedFolderAccess(WorkerHost worker, WorkerHostOptions options, ContainerServices services, HostNetworks networks)
    {
        var (paths, group) = (new SharePaths(options.ExecRoot), $"{worker.InstanceGroup}/{ShimPaths.SharesGroupName}");
        trial = new(options.Time);
        Host = new(paths, new(services, paths), new(paths, worker.InstanceGroup), new(paths, options.ShimCommand, group, options.Time))
        {
            ListContainers = () => worker.Containers.Snapshots(), AdmitPort = networks.Firewall.UseSharedFolderPort,
            FindServerError = async () => (await FindAbilityAsync()).Error,
            HoldWriters = new FolderWriters(() => worker.Containers, services.Log).ReconcileAsync,
        };
    }

    internal SharingHost Host { get; }

    /// <summary>Call it before the agent runs.</summary>
    /// <param name="clusterPort">The address at which the daemon listens for other nodes.</param>
    public void UseNode(CredentialHolder credentials, IPEndPoint clusterPort) => Host.Node = new(credentials, clusterPort);

    /// <summary>Returns the change that tells the managers what GlusterFS can do here. It keeps a description that says so.</summary>
    internal async Task<Func<NodeDescription, NodeDescription>> TryGlusterFsAsync()
    {
        var ability = await FindAbilityAsync();
        bool? canMount = ability.CanMount ? true : null, lacksServer = ability is { CanMount: true, Error: not null } ? true : null;
        return node => (node.HasGlusterFs, node.LacksGlusterServer) == (canMount, lacksServer)
            ? node
            : node with { HasGlusterFs = canMount, LacksGlusterServer = lacksServer };
    }

    /// <summary>Null unless the container was killed because of a shared folder.</summary>
    internal string? DescribeKill(StoredContainer container) => container.Volumes.Where(mount => mount.IsSharedFolder)
        .Select(mount => new KillReasons(Host.Paths.ClientFolder(mount.Name)).Take(container.Id))
        .FirstOrDefault(reason => reason is not null) is { } found ? $"its node has killed it, because {found}" : null;

    /// <summary>Kills the servers, while no agent runs that would start them again.</summary>
    public Task StopServersAsync() => Task.WhenAll(Host.Servers.List().Select(Host.Servers.StopAsync));

    private async Task<GlusterAbility> FindAbilityAsync()
    {
        using var heldLock = await trying.AcquireAsync(CancellationToken.None);
        return await trial.FindAsync(CancellationToken.None);
    }
}
