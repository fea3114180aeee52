using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>
/// The nf_tables rules of other programs: ufw, firewalld, Docker, the operator's own. Rules and sets are read when they are first needed,
/// because a host can have very many. One thread at a time may use it.
/// </summary>
public sealed class Firewall
{
    internal const string FirewalldTable = "firewalld";

    /// <summary>The beginning of the names of every instance's tables, and of the comments of its rules in other tables.</summary>
    private const string OwnPrefix = "orch-";

    /// <summary>firewalld drops everything with this table while it reloads.</summary>
    private const string ReloadTable = "firewalld_policy_drop";

    private readonly Dictionary<(NftFamily Family, string Table, string Name), NftChainInfo> chains;
    private readonly Dictionary<NftChainInfo, IReadOnlyList<NftRuleInfo>> rules = [];
    private readonly Dictionary<(NftFamily Family, string Table, string Name), NftSet?> sets = [];
    private readonly Func<NftChainInfo, IReadOnlyList<NftRuleInfo>> readRules;
    private readonly Func<NftChainInfo, string, NftSet?> readSet;

    /// <param name="readSet">Reads a set of the chain's table by its name.</param>
    internal Firewall(
        IEnumerable<NftChainInfo> chains, Func<NftChainInfo, IReadOnlyList<NftRuleInfo>> readRules,
        Func<NftChainInfo, string, NftSet?> readSet)
    {
        this.chains = [];
        foreach (var chain in chains) // a dump repeats chains if the rules change during it
            this.chains[(chain.Family, chain.Table, chain.Name)] = chain;
        this.readRules = readRules;
        this.readSet = readSet;
    }

    /// <summary>Whether no chain filters packets for this host or through it.</summary>
    internal bool IsEmpty => !chains.Values.Any(chain => chain.Hook is NftHook.Input or NftHook.Forward);

    /// <summary>The chains whose rules have been read so far.</summary>
    internal IReadOnlyCollection<NftChainInfo> ReadChains => rules.Keys;

    /// <summary>firewalld is loading its rules, so they are incomplete.</summary>
    internal bool IsReloading { get; private init; }

    private ImmutableHashSet<(NftFamily Family, string Table)> Owned { get; init; } = [];

    /// <summary>The socket has to stay open while the result is in use.</summary>
    public static Firewall Read(NetlinkSocket netfilter)
    {
        var all = NftDump.Tables(netfilter);
        var tables = all.Where(table => table is { IsDormant: false, Name: not ReloadTable } && !IsOwn(table.Name)).ToList();
        var found = tables.Count == 0
            ? []
            : NftDump.Chains(netfilter).Concat(NftDump.Chains(netfilter, AddressFamily.InterNetworkV6))
                .Where(chain => tables.Exists(table => table.Family == chain.Family && table.Name == chain.Table));
        return new(found, chain => NftDump.Rules(netfilter, chain), (chain, name) => NftSet.Read(netfilter, chain, name))
        {
            Owned = [.. tables.Where(table => table.HasOwner).Select(table => (table.Family, table.Name))],
            IsReloading = all.Any(table => table.Name == ReloadTable),
        };
    }

    /// <summary>Whether a table's name or a rule's comment belongs to a daemon of this program.</summary>
    internal static bool IsOwn(string name) => name.StartsWith(OwnPrefix, StringComparison.Ordinal);

    /// <summary>Whether it is one of ufw's chains, of either family, whose name goes on with this text.</summary>
    internal static bool IsOfUfw(NftChainInfo chain, string kind = "") =>
        chain.Name.StartsWith((chain.Family == NftFamily.Ipv6 ? "ufw6-" : "ufw-") + kind, StringComparison.Ordinal);

    /// <summary>Each place where the packet is dropped. A packet passes only if every base chain at the hook accepts it.</summary>
    /// <param name="without">Leaves out the rules with this comment.</param>
    internal IReadOnlyList<FirewallDrop> Drops(NftHook hook, FirstPacket packet, string? without = null) =>
    [
        .. BaseChains(hook, packet.Family).Select(chain => new ChainEvaluation(this, packet, without).Run(chain)).OfType<FirewallDrop>(),
    ];

    internal IEnumerable<NftChainInfo> BaseChains(NftHook hook) => chains.Values.Where(chain => chain.Hook == hook);

    /// <summary>Those that see packets of the family.</summary>
    internal IEnumerable<NftChainInfo> BaseChains(NftHook hook, AddressFamily family) =>
        BaseChains(hook).Where(chain => chain.Family == NftFamily.Inet || chain.Family == family.ToNft());

    /// <summary>The chain with this name in the same table.</summary>
    internal NftChainInfo? Beside(NftChainInfo chain, string name) => chains.GetValueOrDefault((chain.Family, chain.Table, name));

    internal IReadOnlyList<NftRuleInfo> Rules(NftChainInfo chain) =>
        rules.TryGetValue(chain, out var known) ? known : rules[chain] = readRules(chain);

    /// <summary>The set with this name in the chain's table; null if its elements are not known.</summary>
    internal NftSet? Set(NftChainInfo chain, string name)
    {
        var key = (chain.Family, chain.Table, name);
        return sets.TryGetValue(key, out var known) ? known : sets[key] = readSet(chain, name);
    }

    /// <summary>Whether the kernel lets only the table's own program change it, as for firewalld since 2.2.</summary>
    internal bool HasOwner(NftChainInfo chain) => Owned.Contains((chain.Family, chain.Table));

    /// <summary>Whether iptables-nft manages the chain's table. It has base chains with fixed names.</summary>
    internal bool IsOfIptables(NftChainInfo chain) => chain.Family != NftFamily.Inet && chain.Table is "filter" or "mangle" or "security"
        && (Beside(chain, "INPUT") ?? Beside(chain, "FORWARD")) is not null;
}
