using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Firewalls.Denials;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>
/// Keeps a rule that denies a port to forwarded packets, such as <c>ufw route deny to any port 5432</c>, from cutting the containers of
/// one network off from each other: under br_netfilter, frames that stay on a bridge pass the forward hook too. While a chain has such a
/// rule, it begins with one that accepts these frames. That one is in the base chain, because ufw writes its other chains again and again.
/// </summary>
/// <param name="named">Bridges whose names the user has chosen.</param>
internal sealed class BridgedExemptions(NetlinkSocket netfilter, Firewall firewall, LinkNames names, ImmutableArray<string> named)
{
    private FirstPacket Frame => new(names.Bridge(""), names.Bridge(""), NftExpressions.Tcp);

    /// <param name="refused">Receives a table that could not be changed, and the error. The other tables are still changed.</param>
    internal void Reconcile(Action<string, LinuxException> refused)
    {
        var denied = DenialChain.List(firewall, NftHook.Forward, Frame).ToLookup(chain => chain.Base);
        foreach (var chain in firewall.BaseChains(NftHook.Forward).Where(chain => !firewall.HasOwner(chain)))
        {
            var frames = denied[chain].SelectMany(ListDenied).ToList();
            var present = firewall.Rules(chain).Where(rule => rule.Comment == names.BridgedComment).ToList();
            var isComplete = present.Count == (frames.Count == 0 ? 0 : named.Length + 1);
            if (isComplete && !frames.Exists(frame => IsDropped(chain, frame)))
                continue;
            var batch = new NftBatch(chain.Table, chain.Family);
            present.ForEach(rule => batch.DeleteRule(chain.Name, rule.Handle));
            if (frames.Count > 0)
                Write(batch, chain);
            if (netfilter.TryExecute(batch.Finish()) is { } error)
                refused(chain.Table, error);
        }
    }

    /// <summary>A rule that names the containers' addresses or one of their bridges is meant for them, and gives no frame here.</summary>
    private IEnumerable<FirstPacket> ListDenied(DenialChain chain)
    {
        var frame = Frame with { Family = chain.Family };
        return
            from protocol in DenialChain.Protocols
            from ports in new DeniedPortFinder([chain], frame).List(protocol)
            select frame with { Protocol = protocol, Port = ports.First };
    }

    /// <summary>Another program may have put its rules before the exemption.</summary>
    private bool IsDropped(NftChainInfo chain, FirstPacket frame) =>
        new ChainEvaluation(firewall, frame, without: null).Run(chain) is not null;

    /// <summary>A container that calls a published port at its node's address comes from a bridge too. The rule is for it.</summary>
    private void Write(NftBatch batch, NftChainInfo chain)
    {
        Accept(rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, names.BridgePrefix);
            rule.OutputNamePrefix(NftExpressions.Equal, names.BridgePrefix);
        });
        foreach (var bridge in named)
        {
            Accept(rule =>
            {
                rule.InputName(NftExpressions.Equal, bridge);
                rule.OutputName(NftExpressions.Equal, bridge);
            });
        }

        void Accept(Action<NftExpressions> staysOnBridge) => batch.InsertRule(chain.Name, names.BridgedComment, rule =>
        {
            staysOnBridge(rule);
            rule.DestinationWasKept(forIptables: firewall.IsOfIptables(chain));
            rule.Verdict(NftVerdict.Accept);
        });
    }
}
