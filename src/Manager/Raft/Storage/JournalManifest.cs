using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>The values of the manifest column, which names the kind of a payload. A payload in another form gets another name.</summary>
internal static class JournalManifest
{
    /// <summary>The whole state in a snapshot's row: format 1.</summary>
    internal const string State = "state";

    /// <summary>A snapshot's row that names its chunks.</summary>
    internal const string Chunks = "pieces";

    internal const string Chunk = "piece";
    internal const string Head = "head";

    /// <summary>
    /// The prefix for encrypted payloads. Journals of versions without encryption lack it, and their payloads are read as they are.
    /// </summary>
    internal const string SealedPrefix = "sealed-";

    private static readonly string[] SealedKinds = [.. Enum.GetValues<EntryKind>().Select(k => SealedPrefix + For(k))];

    internal static string For(EntryKind kind) => kind switch
    {
        EntryKind.Command => "command",
        EntryKind.Empty => "empty",
        EntryKind.Membership => "membership",
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <summary>Null if this version does not know the name.</summary>
    internal static EntryKind? KindOf(string manifest) => manifest switch
    {
        "command" => EntryKind.Command,
        "empty" => EntryKind.Empty,
        "membership" => EntryKind.Membership,
        _ => null,
    };

    internal static string SealedOf(EntryKind kind) => SealedKinds[(int)kind];

    internal static bool IsSealed(string manifest) => manifest.StartsWith(SealedPrefix, StringComparison.Ordinal);

    internal static string Clear(string manifest) => IsSealed(manifest) ? manifest[SealedPrefix.Length..] : manifest;
}
