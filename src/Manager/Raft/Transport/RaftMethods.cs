using Orchestrator.Manager.Raft.Core;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Transport;

/// <summary>The Raft service between managers.</summary>
internal static class RaftMethods
{
    /// <summary>The header with the sending manager's own address, <c>host:port</c>.</summary>
    internal const string AddressHeader = "orch-address";

    /// <summary>The header with the sending manager's release.</summary>
    internal const string ReleaseHeader = "orch-release";

    /// <summary>The same in every release: <see cref="Node.OversizedEntries"/> relies on it.</summary>
    internal const int MaxMessageBytes = 64 << 20;

    private const string Service = "orch.raft.v1.Raft";

    /// <summary>
    /// A stream of messages in one direction, as long as the sender runs. It has no responses: Raft's replies use the stream in the other
    /// direction.
    /// </summary>
    internal static readonly RpcMethod<Message, ReadOnlyMemory<byte>> Messages =
        new(RpcKind.ClientStreaming, Service, "Messages", MessageCodec.Instance, BytesCodec.Instance) { MaxMessageBytes = MaxMessageBytes };
}
