using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>Asks the managers which of the query's volumes have to stay. Null: the host is in no cluster.</summary>
/// <exception cref="Shared.Rpc.RpcException">No manager with a leader responds.</exception>
public delegate Task<IReadOnlyList<string>?> OnlyCopyCheck(OnlyCopyQuery query, CancellationToken stop);
