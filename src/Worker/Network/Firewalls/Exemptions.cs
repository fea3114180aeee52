using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>A rule that accepts this instance's packets in another program's table.</summary>
/// <param name="Field">The name of the input or output interface, a port of the host, or a multicast group.</param>
/// <param name="Value">The port, the group, a name, or a beginning of names and a plus sign.</param>
/// <param name="Packet">A packet that the rule has to let pass.</param>
internal sealed record Exemption(NftField Field, string Value, FirstPacket Packet);

/// <summary>
/// Reconciles this instance's rules in other programs' tables. Each rule stands just before the place where the firewall drops its packets,
/// so the firewall's own rules about certain packets come first. It also stands before the rules that log that drop.
/// </summary>
/// <param name="comment">Marks the rules of this instance.</param>
internal sealed class Exemptions(NetlinkSocket netfilter, Firewall firewall, string comment)
{
    /// <summary>Docker keeps the rules in this chain when it writes its others again.</summary>
    private const string DockerChain = "DOCKER-USER";

    /// <summary>The protocol of the rules for ports: UDP for decrypted datagrams, or TCP for the proxy. The other's rules stay.</summary>
    internal byte Protocol { get; init; } = NftExpressions.Udp;

    /// <summary>The rules of the input hook name links or groups instead of ports.</summary>
    internal bool NamesLinks { get; init; }

    /// <summary>Adds and moves the wanted rules of the hook, and deletes others. Returns the chains that got a rule.</summary>
    /// <param name="refused">Receives a table that could not be changed, and the error. The other tables are still changed.</param>
    internal IReadOnlyList<NftChainInfo> Reconcile(NftHook hook, IReadOnlyList<Exemption> wanted, Action<string, LinuxException> refused)
    {
        var positions = wanted.SelectMany(exemption => firewall.Drops(hook, exemption.Packet, without: comment)
            .Where(drop => !firewall.HasOwner(drop.Chain)).Select(drop => PositionFor(exemption, drop))).Distinct().ToList();
        var present = firewall.BaseChains(hook).Union(firewall.ReadChains).ToList().SelectMany(PresentIn)
            .Where(rule => (rule.Key.Field == NftField.DestinationPort) == (hook == NftHook.Input && !NamesLinks)).ToList();
        var missing = positions.Where(position => !present.Exists(rule => IsAt(rule, position))).ToList();

        // A rule stays while its table drops nothing, because ufw accepts everything for a moment when it reloads.
        var obsolete = present.Where(rule => !wanted.Any(exemption => (exemption.Field, exemption.Value) == rule.Key)
            || (missing.Exists(position => position.Key == rule.Key && TableOf(position.Chain) == TableOf(rule.Chain))
                && !positions.Exists(position => IsAt(rule, position)))).ToList();
        var changed = new List<NftChainInfo>();
        foreach (var table in missing.Select(position => position.Chain).Concat(obsolete.Select(rule => rule.Chain)).DistinctBy(TableOf))
        {
            var added = missing.FindAll(position => TableOf(position.Chain) == TableOf(table));
            var deleted = obsolete.Where(rule => TableOf(rule.Chain) == TableOf(table));
            if (netfilter.TryExecute(Changes(table, hook, added, deleted)) is { } error)
                refused(table.Table, error);
            else
                changed.AddRange(added.Select(position => position.Chain).Distinct());
        }

        return changed;
    }

    private static (NftFamily Family, string Table) TableOf(NftChainInfo chain) => (chain.Family, chain.Table);

    private static bool IsAt(ExistingRule rule, RulePosition position) =>
        rule.Key == position.Key && rule.Chain == position.Chain && (rule.Before == position.Before || position.Chain.Name == DockerChain);

    private NetlinkBatch Changes(NftChainInfo table, NftHook hook, List<RulePosition> added, IEnumerable<ExistingRule> deleted)
    {
        var forIptables = hook == NftHook.Input && !NamesLinks && firewall.IsOfIptables(table);
        var batch = new NftBatch(table.Table, table.Family) { IptablesProtocol = forIptables ? Protocol : null };
        foreach (var (chain, before, key) in added)
        {
            if (before is not null || chain.Name == DockerChain)
                batch.InsertRule(chain.Name, comment, rule => Write(rule, key, forIptables, table.Family), before);
            else
                batch.AppendRule(chain.Name, comment, rule => Write(rule, key, forIptables, table.Family));
        }

        foreach (var rule in deleted)
            batch.DeleteRule(rule.Chain.Name, rule.Handle);
        return batch.Finish();
    }

    private void Write(NftExpressions rule, (NftField Field, string Value) key, bool forIptables, NftFamily family)
    {
        switch (key.Field, key.Value)
        {
            case (NftField.InputName, [.. var prefix, '+']): rule.InputNamePrefix(NftExpressions.Equal, prefix); break;
            case (NftField.InputName, var name): rule.InputName(NftExpressions.Equal, name); break;
            case (NftField.OutputName, [.. var prefix, '+']): rule.OutputNamePrefix(NftExpressions.Equal, prefix); break;
            case (NftField.OutputName, var name): rule.OutputName(NftExpressions.Equal, name); break;
            case (NftField.DestinationAddress, var group): rule.ToAddress(IPAddress.Parse(group), family); break;
            case (_, var port) when Protocol == NftExpressions.Tcp:
                rule.ToTcpPort(int.Parse(port, CultureInfo.InvariantCulture), forIptables);
                break;
            case (_, var port) when forIptables: rule.DecryptedToPortForIptables(int.Parse(port, CultureInfo.InvariantCulture)); break;
            default: rule.DecryptedToPort(int.Parse(key.Value, CultureInfo.InvariantCulture)); break;
        }

        rule.Verdict(NftVerdict.Accept);
    }

    private RulePosition PositionFor(Exemption exemption, FirewallDrop drop)
    {
        var key = (exemption.Field, exemption.Value);
        if (drop.Path.FirstOrDefault(chain => chain.Name == DockerChain) is { } docker)
            return new(docker, Before: null, key);
        if (drop.Path.FirstOrDefault(chain => Firewall.IsOfUfw(chain, "after-logging-")) is { } log
            && firewall.Rules(drop.Path[0]).FirstOrDefault(rule => rule.Target == log.Name) is { } jump)
            return new(drop.Path[0], jump.Handle, key);
        var earlier = firewall.Rules(drop.Chain).Where(rule => !Firewall.IsOwn(rule.Comment)).TakeWhile(rule => rule.Handle != drop.Rule);
        var firstLog = earlier.Reverse().TakeWhile(rule => rule is { Logs: true, Verdict: null, VerdictMap: null }).LastOrDefault();
        return new(drop.Chain, firstLog?.Handle ?? drop.Rule, key);
    }

    private IEnumerable<ExistingRule> PresentIn(NftChainInfo chain)
    {
        ulong? before = null;
        foreach (var rule in firewall.Rules(chain).Reverse())
        {
            if (rule.Comment == comment && !IsOfOtherProtocol(rule))
                yield return new(chain, before, KeyOf(rule), rule.Handle);
            else if (!Firewall.IsOwn(rule.Comment))
                before = rule.Handle;
        }
    }

    private bool IsOfOtherProtocol(NftRuleInfo rule) =>
        rule.Conditions.Any(c => c is { Field: NftField.Protocol, Ranges: [{ First: [var own] }] } && own != Protocol);

    private static (NftField Field, string Value) KeyOf(NftRuleInfo rule) =>
        rule.Conditions.FirstOrDefault(
            c => c.Field is NftField.InputName or NftField.OutputName or NftField.DestinationPort or NftField.DestinationAddress) switch
        {
            { Field: NftField.DestinationAddress, Ranges: [{ First: { Length: 4 or 16 } group }] } =>
                (NftField.DestinationAddress, new IPAddress(group.AsSpan()).ToString()),
            { Field: NftField.DestinationPort, Ranges: [{ First: [_, _] port }] } =>
                (NftField.DestinationPort, BinaryPrimitives.ReadUInt16BigEndian(port.AsSpan()).ToString(CultureInfo.InvariantCulture)),
            { Ranges: [{ First: var name }] } link => (link.Field, NetlinkReader.Text(name.AsSpan()) + (name.Contains(0) ? "" : "+")),
            _ => (NftField.Other, ""),
        };

    /// <param name="Before">The handle of the firewall's next rule; null: the end of the chain.</param>
    private sealed record RulePosition(NftChainInfo Chain, ulong? Before, (NftField Field, string Value) Key);

    private sealed record ExistingRule(NftChainInfo Chain, ulong? Before, (NftField Field, string Value) Key, ulong Handle);
}
