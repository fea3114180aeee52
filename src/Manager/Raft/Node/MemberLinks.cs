using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Publishes the members, and closes the links to those that were removed.</summary>
internal sealed class MemberLinks(RaftCore core, IPeerNetwork network, LatestValue<MembershipView> published)
{
    private readonly HashSet<PeerId> linked = [];
    private Membership? shown;
    private Membership? settled;

    internal void Publish()
    {
        if (!ReferenceEquals(shown, core.Membership) || !published.Current.Silent.SequenceEqual(core.Silent))
        {
            shown = core.Membership;
            published.Write(new([.. shown.Electors], shown.Learners, core.Silent));
        }

        if (core.IsChanging || ReferenceEquals(settled, core.Membership))
            return;
        settled = core.Membership;
        // The last messages to removed members, which notify them of the removal, are queued already.
        foreach (var gone in linked.Where(p => !core.Membership.IsMember(p)).ToList())
        {
            linked.Remove(gone);
            network.Forget(gone);
        }

        linked.UnionWith(core.Membership.Peers);
    }
}
