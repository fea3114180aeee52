using System.Collections.Immutable;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager;

/// <summary>Reports each peer whose address has changed. Its link is then closed, and the next message opens a new one.</summary>
internal sealed class PeerAddressLoop(Cluster cluster, Action<PeerId> moved)
{
    internal async Task RunAsync(CancellationToken stop)
    {
        var before = ImmutableDictionary<PeerId, string>.Empty;
        while (true)
        {
            var state = cluster.Current;
            var now = state.NodeIndex.Managers.Values.Where(n => n.ManagerStatus is not null)
                .ToImmutableDictionary(n => new PeerId(MemberNumber.For(n.Id, n.ManagerStatus!.Member).Value), n => n.ManagerStatus!.Addr);
            foreach (var (peer, address) in now)
            {
                if (before.TryGetValue(peer, out var former) && former != address)
                    moved(peer);
            }

            before = now;
            await cluster.NewerThanAsync(state, StateParts.Members, stop);
        }
    }
}
