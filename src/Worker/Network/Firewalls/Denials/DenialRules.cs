using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>
/// The table that applies a firewall's denials to published ports, whose packets never pass the firewall's input chains. It names no
/// published port, so a port that is published later is closed from its first packet on.
/// <code>
/// forward-N  one for each chain of the firewall, because a connection has to pass them all. It takes the first packet of a connection
///            that was rewritten for a container
/// rules-N    the firewall's rules, for the address and the port that the client has called. Each drop has a counter
/// </code>
/// </summary>
internal sealed class DenialRules
{
    /// <summary>Before the chains that would take a dropped packet for a backend's silence.</summary>
    private const int Priority = -2;

    /// <summary>nft refuses a longer comment when it loads a saved rule set.</summary>
    private const int MaxComment = 127;

    private readonly NftBatch batch;
    private int chains;

    private DenialRules(NftBatch batch) => this.batch = batch;

    /// <summary>Replaces the table of one family in one transaction. Without denials, it deletes the table.</summary>
    /// <param name="named">Bridges whose names the user has chosen.</param>
    internal static NetlinkBatch Rebuild(
        LinkNames names, AddressFamily family, IEnumerable<DenialChain> denials, ImmutableArray<string> named)
    {
        var table = new NftBatch(names.DeniedTable, family);
        table.AddTable();
        table.DeleteTable();
        var writer = new DenialRules(table);
        foreach (var chain in denials.Where(chain => chain.Family == family))
            writer.WriteBase(chain, names.Prefix, named);
        return table.Finish();
    }

    /// <summary>A rule can compare a field with one range, or with several negated ones.</summary>
    private static IEnumerable<ImmutableArray<NftCondition>> Combine(IEnumerable<NftCondition> conditions) =>
        conditions.Aggregate<NftCondition, IEnumerable<ImmutableArray<NftCondition>>>([[]], (combinations, condition) =>
            from earlier in combinations
            from one in condition.Negated ? [condition] : condition.Ranges.Select(range => condition with { Ranges = [range] })
            select earlier.Add(one));

    private void WriteBase(DenialChain denials, string prefix, ImmutableArray<string> named)
    {
        batch.AddTable();
        var name = $"forward-{++chains}";
        batch.AddBaseChain(name, "filter", NftHook.Forward, Priority);
        batch.AddRule(name, NftVerdict.Accept, rule => rule.Established());
        var rules = WriteChain(denials.Rules, protocol: null);
        Enter(rule => rule.OutputNamePrefix(NftExpressions.Equal, prefix));
        foreach (var bridge in named)
            Enter(rule => rule.OutputName(NftExpressions.Equal, bridge));

        void Enter(Action<NftExpressions> leadsToContainer) => batch.AddRule(name, rule =>
        {
            rule.DestinationWasRewritten();
            leadsToContainer(rule);
            rule.Jump(rules);
        });
    }

    /// <summary>Returns the new chain's name.</summary>
    /// <param name="protocol">The condition of the jump that leads here. Without it in the same rule, nft cannot print a port.</param>
    private string WriteChain(ImmutableArray<DenialRule> rules, NftCondition? protocol)
    {
        var name = $"rules-{++chains}";
        batch.AddChain(name);
        foreach (var rule in rules)
        {
            var below = rule.Verdict == NftVerdict.Jump ? WriteChain(rule.Below, protocol ?? rule.Conditions[0]) : null;
            var hasPort = rule.Conditions.Any(condition => condition.Field == NftField.DestinationPort);
            foreach (var conditions in Combine(hasPort ? rule.Conditions.Prepend(protocol!) : rule.Conditions))
                WriteRule(name, rule with { Conditions = conditions }, below);
        }

        return name;
    }

    private void WriteRule(string chain, DenialRule rule, string? below)
    {
        if (rule.Origin?.Chain is { } origin)
            batch.AppendRule(chain, string.Concat($"{origin.Table} {origin.Name}".Take(MaxComment)), Write);
        else
            batch.AddRule(chain, Write);

        void Write(NftExpressions expressions)
        {
            foreach (var condition in rule.Conditions)
                expressions.OriginalMatches(condition);
            if (rule.Verdict == NftVerdict.Drop)
                expressions.Count();
            if (below is null)
                expressions.Verdict(rule.Verdict);
            else
                expressions.Jump(below);
        }
    }
}
