using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>The sizes of commands and log entries. An entry delays every later one while it is sent, written and read.</summary>
internal static class EntryLimits
{
    /// <summary>A larger command is written in parts. The largest config fits into one entry.</summary>
    internal const int MaxEntryBytes = 2 << 20;

    /// <summary>The bytes of a command in one part. Its entry is a third larger.</summary>
    internal const int PartBytes = 512 << 10;

    /// <summary>The limit of a client's command while a manager cannot read parts. Entries of 30 MiB have caused elections.</summary>
    internal const int MaxUndividedBytes = 16 << 20;

    /// <summary>It holds the largest stack with its ids, and fits into a message to the leader.</summary>
    internal const int MaxCommandBytes = 40 << 20;

    /// <summary>Refuses a command that no cluster takes.</summary>
    internal static Refusal? Check(int bytes) =>
        bytes > MaxCommandBytes ? Refuse(bytes, MaxCommandBytes, ": divide it into smaller ones") : null;

    /// <summary>Refuses a client's command that would have to be written in parts, which an older manager cannot read.</summary>
    internal static Refusal? CheckUndivided(ClusterState state, int bytes) => bytes <= MaxUndividedBytes ? null : Refuse(
        bytes, MaxUndividedBytes,
        $" until every manager runs orch {ClusterCapabilities.CommandParts.Release}: upgrade "
        + $"{ClusterCapabilities.CommandParts.ListOutdated(state.NodeIndex.Managers.Values) ?? "the managers"} first");

    private static Refusal Refuse(int bytes, int limit, string advice) => new(RefusalKind.Invalid,
    [
        new("", FormattableString.Invariant($"the change has {bytes:N0} bytes, but the limit is {limit >> 20} MiB{advice}")),
    ]);
}
