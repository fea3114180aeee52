using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The place where a firewall drops a packet.</summary>
/// <param name="Rule">The handle of the rule; null: the policy of the chain.</param>
internal sealed record FirewallDrop(NftChainInfo Chain, ulong? Rule)
{
    /// <summary>False if an earlier rule may accept the packet by a property that is not known.</summary>
    internal bool IsSure { get; init; }

    /// <summary>The chains that the packet has entered, the base chain first.</summary>
    internal ImmutableArray<NftChainInfo> Path { get; init; } = [];
}

/// <summary>
/// The evaluation of one base chain for one packet, as the kernel does it. A rule with a condition that cannot be evaluated is for some
/// packets only: it never counts as the drop, and if it can let the packet pass, a later drop is not sure.
/// </summary>
/// <param name="without">The comment of rules to leave out.</param>
internal sealed class ChainEvaluation(Firewall firewall, FirstPacket packet, string? without)
{
    /// <summary>NFT_JUMP_STACK_SIZE.</summary>
    internal const int MaxDepth = 16;

    private readonly PacketConditions conditions = new(firewall, packet);
    private readonly List<NftChainInfo> path = [];
    private FirewallDrop? drop;
    private bool mayPass;

    /// <summary>Null: the chain accepts the packet.</summary>
    internal FirewallDrop? Run(NftChainInfo chain) => (Walk(chain, depth: 0) ?? chain.Policy) == NftVerdict.Drop
        ? (drop ?? new(chain, Rule: null)) with { IsSure = !mayPass, Path = [.. path] }
        : null;

    /// <summary>Returns accept or drop; null: the packet leaves the chain without a verdict.</summary>
    private NftVerdict? Walk(NftChainInfo? chain, int depth)
    {
        if (chain is null || depth > MaxDepth)
            return null;
        path.Add(chain);
        var mayReturn = false;
        foreach (var rule in firewall.Rules(chain).Where(rule => (rule.Verdict is not null || rule.VerdictMap is not null)
            && rule.Comment != without))
        {
            var matches = conditions.Matches(chain, rule);
            if (matches == false)
                continue;
            var (verdict, target) = VerdictOf(chain, rule);
            if (matches is null)
            {
                mayPass |= verdict == NftVerdict.Accept || (verdict is NftVerdict.Jump or NftVerdict.Goto && MayAccept(target, depth));
                mayReturn |= verdict is NftVerdict.Return or NftVerdict.Goto;
                continue;
            }

            if (verdict == NftVerdict.Drop)
                drop = new(chain, rule.Handle);
            var result = verdict is NftVerdict.Jump or NftVerdict.Goto ? Walk(target, depth + 1) : verdict;
            mayPass |= mayReturn && result == NftVerdict.Drop;
            if (result is NftVerdict.Accept or NftVerdict.Drop)
                return result;
            if (verdict is NftVerdict.Return or NftVerdict.Goto)
                return null;
        }

        return null;
    }

    private bool MayAccept(NftChainInfo? chain, int depth)
    {
        var branch = new ChainEvaluation(firewall, packet, without);
        return branch.Walk(chain, depth + 1) == NftVerdict.Accept || branch.mayPass;
    }

    private (NftVerdict? Verdict, NftChainInfo? Target) VerdictOf(NftChainInfo chain, NftRuleInfo rule)
    {
        if (rule.VerdictMap is not { Set: { } name } map)
            return (rule.Verdict, firewall.Beside(chain, rule.Target));
        if (conditions.Load(map) is { } key && firewall.Set(chain, name) is { } verdicts)
            return verdicts.Lookup(key) is { } element ? (element.Verdict, firewall.Beside(chain, element.Target)) : default;
        mayPass = true;
        return default;
    }
}
