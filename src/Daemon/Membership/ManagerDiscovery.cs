using Orchestrator.Daemon.Discovery;
using Orchestrator.Daemon.Floating;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>A member's search for its managers, with the facts that it needs from the session and the state.</summary>
internal sealed class ManagerDiscovery
{
    private readonly IdentityHolder identity;
    private readonly ManagerLinks managers;
    private readonly LocalManager manager;
    private readonly FloatingSupervisor floating;
    private volatile IReadOnlyList<string> peers;

    internal ManagerDiscovery(
        IdentityHolder identity, CredentialHolder credentials, ManagerLinks managers, LocalManager manager, SwarmParts parts)
    {
        var services = new LoopServices(parts.Time, parts.Log) { Jitter = SwarmParts.Jitter };
        floating = parts.Floating;
        (this.identity, this.managers, this.manager, peers) = (identity, managers, manager, identity.Current.Peers);
        Link = new(() => identity.Current, services);
        Search = new(View, new DiscoveryNetwork(credentials, Link, services.Time), managers.Found, managers.SearchDue, services)
        {
            OnResponses = responses =>
            {
                if (responses.Any(response => response.IsDisowned))
                    floating.Revoke();
                floating.Hear([.. responses.SelectMany(response => response.Contact.Floating)]);
            },
            Follow = successor =>
            {
                managers.Dispatcher.SetManagers([successor]);
                managers.Dispatcher.EndSession("another node has taken over");
            },
        };
    }

    internal LinkQuery Link { get; }

    internal ManagerSearch Search { get; }

    /// <summary>The addresses of other nodes that the identity should store.</summary>
    internal IReadOnlyList<string> Peers => peers;

    /// <summary>Takes a message of the session. Returns whether <see cref="Peers"/> has changed.</summary>
    internal bool Observe(Assignments message)
    {
        var before = peers;
        if (message.Overlay is { } table)
            peers = ManagerSearchPlan.Remember(before, table);
        return !ReferenceEquals(peers, before);
    }

    /// <summary>Only a manager whose address has ever changed has to be found on its link. Others open no port for that.</summary>
    internal void ListenIfMoved()
    {
        if (identity.Current is { Worker: false, FormerAddr: not null })
            Link.Listen();
    }

    private SearchView View()
    {
        var own = identity.Current;
        var state = manager.Host?.Cluster.Current;
        var others = state?.Nodes.Values.Where(node => node.Id != own.NodeId && PauseSteps.MayCall(state, node)) ?? [];
        var known = managers.Known.Concat(manager.Host?.ListManagers() ?? []).Where(peer => !own.IsSelf(peer));
        return new(own, managers.Dispatcher.Leader is not null, [.. known.DistinctBy(peer => (peer.NodeId, peer.Member))])
        {
            Spread = managers.Dispatcher.Spread,
            Nodes = Addresses(others),
            Floating = floating.Offered, Predecessors = state?.Swarm?.Predecessors ?? [],
            SilentNodes = Addresses(
                others.Where(node => node.Status is { State: NodeState.Unknown } or { State: NodeState.Down, SilentSince: not null })),
        };

        static IEnumerable<string> Addresses(IEnumerable<Node> nodes) => nodes.Select(node => node.ClusterAddr).OfType<string>();
    }
}
