using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>
/// Asks the managers which of the query's volumes have to stay. Null: the host is in no cluster, or its managers are older than 0.12.0.
/// </summary>
/// <exception cref="Shared.Rpc.RpcException">No manager with a leader responds.</exception>
public delegate Task<IReadOnlyList<string>?> OnlyCopyCheck(OnlyCopyQuery query, CancellationToken stop);
