using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Storage.Sidecar;

/// <summary>
/// The calls to <c>orch-journal</c>, one for each method of <see cref="IJournalStore"/>, over a socket that only this manager's user can
/// reach. Rows are sent as bytes of <see cref="RowsFormat"/>. A call that fails closes the journal. <c>Aborted</c>: the database server
/// cannot be reached, so open it again; <c>AlreadyExists</c>: another daemon has it; <c>DataLoss</c>: it is damaged; <c>Unavailable</c>:
/// <c>orch-journal</c> itself has ended.
/// </summary>
internal static class SidecarMethods
{
    /// <summary>Enough for a transaction: some MiB, plus its last entry.</summary>
    private const int MaxMessageBytes = 64 << 20;

    private const string Service = "orch.journal.v1.Journal";

    /// <summary>
    /// Locks the journal against other daemons and reads it. A transaction from before this call is complete by now, or never will be.
    /// </summary>
    internal static readonly RpcMethod<SidecarJournalRequest, ReadOnlyMemory<byte>> Open =
        new(RpcKind.ServerStreaming, Service, "Open", new JsonCodec<SidecarJournalRequest>(SidecarJson.SidecarJournalRequest),
            BytesCodec.Instance)
        {
            MaxMessageBytes = MaxMessageBytes,
        };

    /// <summary>Returns when the transaction is durable.</summary>
    internal static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Commit =
        new(RpcKind.Unary, Service, "Commit", BytesCodec.Instance, BytesCodec.Instance) { MaxMessageBytes = MaxMessageBytes };

    /// <summary>Returns a chunk's bytes. <c>NotFound</c> means that there is no such chunk, and does not close the journal.</summary>
    internal static readonly RpcMethod<SidecarChunkRequest, ReadOnlyMemory<byte>> ReadChunk =
        new(RpcKind.Unary, Service, "ReadPiece", new JsonCodec<SidecarChunkRequest>(SidecarJson.SidecarChunkRequest),
            BytesCodec.Instance);

    /// <summary>Deletes the journal, which must not be open.</summary>
    internal static readonly RpcMethod<SidecarJournalRequest, ReadOnlyMemory<byte>> Erase =
        new(RpcKind.Unary, Service, "Erase", new JsonCodec<SidecarJournalRequest>(SidecarJson.SidecarJournalRequest),
            BytesCodec.Instance);
}

/// <summary>A manager's request to its journal sidecar to open or erase a journal on a database server.</summary>
/// <param name="Server"><c>mysql://…</c>; it may hold a password, and is never shown.</param>
/// <param name="HeadAlone">Return only the head.</param>
internal sealed record SidecarJournalRequest(string Server, string PersistenceId, bool HeadAlone)
{
    public override string ToString() => $"journal of {PersistenceId}";
}

/// <summary>A manager's request to its journal sidecar for one chunk of a snapshot.</summary>
internal sealed record SidecarChunkRequest(long Series, int Number);

[JsonTypes(typeof(SidecarJournalRequest), typeof(SidecarChunkRequest))]
internal static partial class SidecarJson;
