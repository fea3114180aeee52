using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>
/// This node's membership in a cluster, which can begin and end while the daemon runs. Implemented by the daemon and by the tests' node.
/// </summary>
public interface ISwarmNode
{
    /// <summary>The manager that runs here; null on a worker and outside of a cluster.</summary>
    RunningManager? Manager { get; }

    /// <summary>The reason why no manager runs here, and what to do about it: the text of the 503 response.</summary>
    string NoManagerReason { get; }

    /// <summary>The explanation and the remedy if this node's certificate has expired; else null.</summary>
    string? ExpiredCertificate => null;

    /// <summary>The state of this node's scheduled backups; null if it makes none.</summary>
    BackupReport? Backups => null;

    /// <summary>This node's present conditions, which may not have reached a leader.</summary>
    IReadOnlyList<NodeCondition> Conditions => [];

    /// <summary>This node as the subject of its conditions.</summary>
    ProblemSubject Subject => new(ProblemSubject.Node, "", "");

    /// <summary>
    /// Makes this node the first of a new cluster, or with <c>--force-new-cluster</c> the only manager of its present one. Returns the
    /// node's id.
    /// </summary>
    /// <exception cref="Shared.Http.ApiException">The node is in a cluster already, or the request is not valid.</exception>
    Task<NodeId> InitAsync(SwarmInitRequest request, CancellationToken stop);

    /// <summary>Makes this node the only manager of a cluster that continues from a backup.</summary>
    /// <exception cref="BackupException">The backup cannot be opened.</exception>
    /// <exception cref="Shared.Http.ApiException">The node is in a cluster already, or the request is not valid.</exception>
    Task<SwarmRestoreReply> RestoreAsync(SwarmRestoreRequest request, CancellationToken stop);

    /// <summary>Makes this node the only manager of its cluster, in place of the one other manager.</summary>
    /// <exception cref="BackupException">A worker's copy of the state cannot be opened.</exception>
    /// <exception cref="Shared.Http.ApiException">The node has no state, or its cluster has a leader.</exception>
    Task<TakeoverReply> TakeOverAsync(TakeoverRequest request, CancellationToken stop);

    /// <summary>Joins the cluster whose managers and token the request names. Completes when this node takes part.</summary>
    /// <exception cref="Shared.Http.ApiException">The node is in a cluster already, no manager admits it, or the request is not
    /// valid.</exception>
    Task JoinAsync(SwarmJoinRequest request, CancellationToken stop);

    /// <summary>Opens a locked manager's journal and starts the manager.</summary>
    /// <exception cref="Shared.Http.ApiException">No locked manager is here, or the key is wrong.</exception>
    Task UnlockAsync(string key, CancellationToken stop);

    /// <summary>
    /// Takes this node out of its cluster, and removes its tasks' containers, the cluster's networks and the cluster's state from it.
    /// </summary>
    /// <exception cref="Shared.Http.ApiException">The node is in no cluster, or it is a manager and <c>force</c> is false.</exception>
    Task LeaveAsync(bool force, CancellationToken stop);

    /// <summary>
    /// Waits until this node's port for users, with its certificate, matches the change of users at this log index. Also returns if the
    /// port cannot be opened, and after a few seconds: new credentials are shown only once, so their reply must not fail.
    /// </summary>
    Task WaitForUserPortAsync(ulong index, CancellationToken stop);
}

/// <summary>The parts of a running manager that the API uses.</summary>
public sealed record RunningManager(NodeId Self, ICluster Cluster, ITaskLogs Logs, IArchivedLogs ArchivedLogs)
{
    /// <summary>The members of the Raft group.</summary>
    public required IManagers Managers { get; init; }

    public required ProblemFinder Problems { get; init; }

    /// <summary>The command that is a client of this node's daemon.</summary>
    public IReadOnlyList<string> OwnClient { get; init; } = [];

    /// <summary>Null if the journal is on a database server and not on this host's disk.</summary>
    public JournalSpaceGuard? SpaceGuard { get; init; }

    /// <summary>Null: the nodes have no disks.</summary>
    public INodeVolumes? NodeVolumes { get; init; }

    /// <summary>Returns why writes wait for the journal's server or for disk space; null: they do not.</summary>
    public Func<string?> JournalProblem { get; init; } = () => null;

    /// <summary>Waits until the built or loaded images of the named services are on a second node, and returns warnings.</summary>
    public Func<IEnumerable<string>, CancellationToken, Task<IReadOnlyList<string>>> AwaitImageCopies { get; init; } =
        (_, _) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Has nodes pull the images that the cluster lacks and that have a login, and returns warnings.</summary>
    public Func<ChangeImages, CancellationToken, Task<IReadOnlyList<string>>> PullImages { get; init; } =
        (_, _) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Returns the built or loaded images among these that no node has any more.</summary>
    public Func<IEnumerable<string>, CancellationToken, Task<IReadOnlyList<string>>> FindLostImages { get; init; } =
        (_, _) => Task.FromResult<IReadOnlyList<string>>([]);
}
