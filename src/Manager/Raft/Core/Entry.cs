using System.Globalization;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>A voter's number in the cluster; zero means none.</summary>
public readonly record struct PeerId(ulong Value) : IComparable<PeerId>
{
    internal static readonly PeerId None;

    internal bool IsNone => Value == 0;

    public int CompareTo(PeerId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString("x", CultureInfo.InvariantCulture);

    public static bool operator <(PeerId a, PeerId b) => a.Value < b.Value;
    public static bool operator >(PeerId a, PeerId b) => a.Value > b.Value;
    public static bool operator <=(PeerId a, PeerId b) => a.Value <= b.Value;
    public static bool operator >=(PeerId a, PeerId b) => a.Value >= b.Value;
}

/// <summary>The kind of a log entry. The numbers are stored on disk.</summary>
internal enum EntryKind : byte
{
    /// <summary>Bytes for the state machine.</summary>
    Command = 0,

    /// <summary>A new leader's first entry, without bytes: it commits what earlier terms left (paper, section 5.4.2).</summary>
    Empty = 1,

    /// <summary>The members from here on. This is in force as soon as it is in the log, committed or not (thesis, section 4.1).</summary>
    Membership = 2,
}

/// <summary>One entry of the Raft log.</summary>
internal readonly record struct Entry(ulong Index, ulong Term, EntryKind Kind, ReadOnlyMemory<byte> Data);

/// <summary>The end of a log.</summary>
internal readonly record struct LogEnd(ulong Index, ulong Term)
{
    /// <summary>"At least as up to date" as of the paper's section 5.4.1.</summary>
    internal bool Covers(LogEnd other) => Term > other.Term || (Term == other.Term && Index >= other.Index);
}

/// <summary>
/// The state that must be on disk before a vote or an acknowledgement leaves this node (paper, figure 2, "persistent state").
/// </summary>
internal readonly record struct HardState(ulong Term, PeerId Vote, ulong Commit);

/// <summary>Identifies a snapshot, which replaces the log through <paramref name="Index"/>, and names the members at that entry.</summary>
internal sealed record SnapshotMeta(ulong Index, ulong Term, Membership Membership)
{
    internal static readonly SnapshotMeta None = new(0, 0, Membership.None);
}
