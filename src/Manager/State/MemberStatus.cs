using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>
/// A manager's status according to gossip. It says whether the manager is reachable, never whether it is a member: Raft decides that.
/// </summary>
/// <param name="Since">When this node noticed the state.</param>
/// <param name="Release">The release that the manager says it runs.</param>
public sealed record MemberStatus(NodeId Node, MemberState State, DateTimeOffset Since, string Release)
{
    internal static readonly ImmutableArray<MemberStatus> None = [];

    /// <summary>As the API shows it.</summary>
    public GossipStatus Shown => new() { State = State, Since = Since, Release = Release };
}
