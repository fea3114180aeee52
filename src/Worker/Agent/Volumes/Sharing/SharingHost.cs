using System.Net;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Sharing;
using Orchestrator.Worker.Volumes.Sharing;

namespace Orchestrator.Worker.Agent.Volumes.Sharing;

/// <summary>The parts of the host that shared folders need.</summary>
internal sealed record SharingHost(SharePaths Paths, FolderServers Servers, FolderMounts Mounts, RelayProcess Relay)
{
    public required Func<IEnumerable<ContainerSnapshot>> ListContainers { get; init; }

    /// <summary>Lets connections to the port pass the host's firewall; null: to none.</summary>
    public required Action<int?> AdmitPort { get; init; }

    /// <summary>The node's certificate, and the address of its cluster port. Set before the agent runs.</summary>
    internal (CredentialHolder Credentials, IPEndPoint ClusterPort)? Node { get; set; }
}
