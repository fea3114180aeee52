using System.Text.Json.Serialization;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Storage.Companion;

/// <summary>
/// The calls to <c>orch-journal</c>, one for each method of <see cref="IJournalStore"/>, over a socket that only this manager's user can
/// reach. Rows are sent as bytes of <see cref="RowsFormat"/>. A call that fails closes the journal. <c>Aborted</c>: the database server
/// cannot be reached, so open it again; <c>AlreadyExists</c>: another daemon has it; <c>DataLoss</c>: it is damaged; <c>Unavailable</c>:
/// <c>orch-journal</c> itself has ended.
/// </summary>
internal static class CompanionMethods
{
    /// <summary>Enough for a transaction: some MiB, plus its last entry.</summary>
    private const int MaxMessageBytes = 64 << 20;

    private const string Service = "orch.journal.v1.Journal";

    /// <summary>
    /// Locks the journal against other daemons and reads it. A transaction from before this call is complete by now, or never will be.
    /// </summary>
    internal static readonly RpcMethod<CompanionJournal, ReadOnlyMemory<byte>> Open =
        new(RpcKind.ServerStreaming, Service, "Open", new JsonCodec<CompanionJournal>(CompanionJson.Default.CompanionJournal),
            BytesCodec.Instance)
        {
            MaxMessageBytes = MaxMessageBytes,
        };

    /// <summary>Returns when the transaction is durable.</summary>
    internal static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Commit =
        new(RpcKind.Unary, Service, "Commit", BytesCodec.Instance, BytesCodec.Instance) { MaxMessageBytes = MaxMessageBytes };

    /// <summary>Returns a chunk's bytes. <c>NotFound</c> means that there is no such chunk, and does not close the journal.</summary>
    internal static readonly RpcMethod<CompanionPiece, ReadOnlyMemory<byte>> ReadPiece =
        new(RpcKind.Unary, Service, "ReadPiece", new JsonCodec<CompanionPiece>(CompanionJson.Default.CompanionPiece), BytesCodec.Instance);

    /// <summary>Deletes the journal, which must not be open.</summary>
    internal static readonly RpcMethod<CompanionJournal, ReadOnlyMemory<byte>> Erase =
        new(RpcKind.Unary, Service, "Erase", new JsonCodec<CompanionJournal>(CompanionJson.Default.CompanionJournal), BytesCodec.Instance);
}

/// <param name="Server"><c>mysql://…</c>; it may hold a password, and is never shown.</param>
/// <param name="HeadAlone">Return only the head.</param>
internal sealed record CompanionJournal(string Server, string PersistenceId, bool HeadAlone)
{
    public override string ToString() => $"journal of {PersistenceId}";
}

internal sealed record CompanionPiece(long Series, int Number);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CompanionJournal))]
[JsonSerializable(typeof(CompanionPiece))]
internal sealed partial class CompanionJson : JsonSerializerContext;
