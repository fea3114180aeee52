namespace Orchestrator.Manager.State.Proposals;

/// <summary>The sizes of commands and log entries. An entry delays every later one while it is sent, written and read.</summary>
internal static class EntryLimits
{
    /// <summary>A larger command is written in parts. The largest config fits into one entry.</summary>
    internal const int MaxEntryBytes = 2 << 20;

    /// <summary>The bytes of a command in one part. Its entry is a third larger.</summary>
    internal const int PartBytes = 512 << 10;

    /// <summary>It holds the largest stack with its ids, and fits into a message to the leader.</summary>
    internal const int MaxCommandBytes = 40 << 20;

    /// <summary>Refuses a command that no cluster takes.</summary>
    internal static Refusal? Check(int bytes) => bytes <= MaxCommandBytes ? null : new(RefusalKind.Invalid,
    [
        new("", FormattableString.Invariant(
            $"the change has {bytes:N0} bytes, but the limit is {MaxCommandBytes >> 20} MiB: divide it into smaller ones")),
    ]);
}
