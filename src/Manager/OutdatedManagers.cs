using System.Collections.Concurrent;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager;

/// <summary>
/// The other managers that run a release before <see cref="OldestRelease"/>. They would stop at the first entry that this manager wrote, and
/// misread its commands. So a manager that was upgraded ahead of them only follows: it counts no vote of theirs, and sends them no change.
/// </summary>
/// <remarks>
/// The state alone cannot tell: after all daemons were stopped and upgraded, it names the former release until a leader has been elected.
/// </remarks>
internal sealed class OutdatedManagers(Func<ClusterState> current)
{
    /// <summary>The managers whose last stream did not name their release, as none before 0.16.0 does.</summary>
    private readonly ConcurrentDictionary<PeerId, NodeId> unnamed = [];

    /// <summary>A manager has opened a stream.</summary>
    internal void Heard(PeerId peer, NodeId node, string? release)
    {
        if (release is null)
            unnamed[peer] = node;
        else
            unnamed.TryRemove(peer, out _);
    }

    /// <summary>The reason why this manager only follows the peer, with the advice; null for a peer of a supported release.</summary>
    internal string? Refuse(PeerId peer)
    {
        var about = unnamed.TryGetValue(peer, out var node) ? current().Nodes.GetValueOrDefault(node)?.Description : null;
        return OldestRelease.IsAfter(about?.Engine.EngineVersion)
            ? $"manager {about!.Hostname} runs orch {about.Engine.EngineVersion}, which is too old for this one: {OldestRelease.Advice}"
            : null;
    }

    internal bool IsVoteOfOne(Message message) =>
        message.Kind is MessageKind.PreVoteReply or MessageKind.VoteReply && Refuse(message.From) is not null;
}
