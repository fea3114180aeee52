namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The calls of a node's agent to the leading manager: a session with assignments, heartbeats, and the status of its tasks.
/// </summary>
/// <remarks>Nodes use it over gRPC, the simulation in its process.</remarks>
public interface IDispatcher
{
    /// <summary>
    /// Opens the node's session. The first message with tasks is the complete set (<see cref="Assignments.Complete"/>), later ones are
    /// changes. The stream ends with the session. The agent then opens a new one, and keeps its tasks running in between.
    /// </summary>
    IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, CancellationToken stop);

    /// <summary>
    /// Keeps the session alive. The reply says when the next heartbeat is due. When endpoints that need a confirmation have been
    /// applied, the agent sends one at once: other nodes' tasks are not stopped before that.
    /// </summary>
    Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop);

    /// <summary>Reports the observed states of the node's own tasks. Completes when the cluster has stored them durably.</summary>
    Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop);

    /// <summary>Looks up a network of the cluster, and whether a container may be attached to it by hand.</summary>
    Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop);

    /// <summary>
    /// Sends the complete list of the node's containers that are attached by hand. Completes when each has its address or an error.
    /// </summary>
    Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop);

    /// <summary>Takes or releases the cluster's lock for creating repositories for backups. It does not wait.</summary>
    Task<RepositoryLockReply> LockRepositoriesAsync(RepositoryLockRequest request, CancellationToken stop) =>
        throw new Rpc.RpcException(Rpc.RpcStatus.Unimplemented, "this dispatcher grants no locks");

    /// <summary>Completes when this manager leads, and at once if it does. It needs no session.</summary>
    Task<AwaitElectionReply> AwaitElectionAsync(AwaitElectionRequest request, CancellationToken stop) =>
        throw new Rpc.RpcException(Rpc.RpcStatus.Unimplemented, "this dispatcher announces no election");
}
