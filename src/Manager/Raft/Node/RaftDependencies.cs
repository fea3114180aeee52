using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// The dependencies of a voter: its journal, the network to its peers, and the state machine that gets the committed entries.
/// </summary>
internal sealed record RaftDependencies(IJournal Journal, IPeerNetwork Network, IStateMachine Machine, TimeProvider Time, ILogger Log);
