using System.Net;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.SharedFolders;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>The parts of the host that shared folders need.</summary>
internal sealed record SharingHost(SharePaths Paths, FolderServers Servers, FolderMounts Mounts, RelayProcess Relay)
{
    public required Func<IEnumerable<ContainerSnapshot>> ListContainers { get; init; }

    /// <summary>Pauses or resumes the writers of these folders, which are all that the node mounts.</summary>
    public required Func<IEnumerable<OwnedVolume>, CancellationToken, Task> HoldWriters { get; init; }

    /// <summary>Lets connections to the port pass the host's firewall; null: to none.</summary>
    public required Action<int?> AdmitPort { get; init; }

    /// <summary>Returns the reason why this node cannot serve a folder; null: it can.</summary>
    public required Func<Task<string?>> FindServerError { get; init; }

    /// <summary>Set before the agent runs, and when the node's address changes.</summary>
    internal SharingNode? Node { get; set; }
}

/// <summary>The node's certificate, and the address of its cluster port.</summary>
internal sealed record SharingNode(CredentialHolder Credentials, IPEndPoint ClusterPort);
