using System.Net;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Agent.Volumes.Sharing;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.Sharing;

namespace Orchestrator.Worker;

/// <summary>Composes the host's parts of shared folders.</summary>
public sealed partial class WorkerHost
{
    /// <summary>Call it before the agent runs.</summary>
    /// <param name="clusterPort">The address at which the daemon listens for other nodes.</param>
    public void UseNodeCredentials(CredentialHolder credentials, IPEndPoint clusterPort) =>
        OwnedVolumes.Services.Shares!.Host.Node = (credentials, clusterPort);

    /// <summary>Kills the servers of shared folders, while no agent runs that would start them again.</summary>
    public Task StopSharedFoldersAsync()
    {
        var servers = OwnedVolumes.Services.Shares!.Host.Servers;
        return Task.WhenAll(servers.List().Select(servers.StopAsync));
    }

    private SharingHost CreateSharingHost(ContainerServices services)
    {
        var (paths, group) = (new SharePaths(options.ExecRoot), $"{InstanceGroup}/{ShimPaths.SharesGroupName}");
        return new(paths, new(services, paths), new(paths, group), new(paths, options.ShimCommand, group, options.Time))
        {
            ListContainers = () => Containers.Snapshots(), AdmitPort = networks.Firewall.UseSharedFolderPort,
        };
    }
}
