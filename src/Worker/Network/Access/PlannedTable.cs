using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Access;

/// <summary>The wanted content of an nf_tables table. Two of them give the transaction that changes one into the other.</summary>
internal sealed class PlannedTable
{
    private readonly Dictionary<string, NftKeySet> sets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Chain> chains = new(StringComparer.Ordinal);

    /// <summary>The chain of each element of a map, by set and key. The key's bytes are in hexadecimal, so that they compare.</summary>
    private readonly Dictionary<(string Set, string Key), string?> elements = [];

    internal bool IsEmpty => chains.Count == 0;

    /// <summary>The rules whose counters the table has.</summary>
    internal List<AccessRule> Rules { get; } = [];

    /// <summary>A set's name stands for its definition.</summary>
    internal NftKeySet Declare(NftKeySet set) => sets[set.Name] = set;

    internal void Add(NftKeySet set, ReadOnlySpan<byte> key, string? jump = null) => elements[(set.Name, Convert.ToHexString(key))] = jump;

    /// <param name="version">Differs whenever the rules do. A chain that stays keeps its counters.</param>
    /// <param name="hook">Null unless it is a base chain.</param>
    internal void Declare(string chain, string version, Action<ChainWriter> rules, (NftHook Hook, int Priority)? hook = null) =>
        chains[chain] = new(version, rules, hook);

    /// <summary>A chain that counts and drops.</summary>
    /// <param name="first">Rules ahead of that one.</param>
    internal void Declare(AccessRule rule, Action<ChainWriter>? first = null)
    {
        Rules.Add(rule);
        Declare(rule.Chain, "", chain =>
        {
            first?.Invoke(chain);
            chain.Add(NftVerdict.Drop, match => match.Count());
        });
    }

    /// <summary>Returns whether anything differs. What is in use is deleted after its users, and created before them.</summary>
    internal bool WriteChanges(NftBatch batch, PlannedTable before)
    {
        var (lost, gained) = (before.elements.Except(elements).ToList(), elements.Except(before.elements).ToList());
        var outdated = before.chains.Where(old => chains.GetValueOrDefault(old.Key)?.Version != old.Value.Version).ToList();
        var fresh = chains.Where(chain => before.chains.GetValueOrDefault(chain.Key)?.Version != chain.Value.Version).ToList();
        lost.ForEach(element => batch.DeleteDataElement(element.Key.Set, Convert.FromHexString(element.Key.Key)));
        outdated.ForEach(chain => batch.FlushChain(chain.Key));
        foreach (var name in before.sets.Keys.Except(sets.Keys))
            batch.DeleteDataMap(name);
        foreach (var name in before.chains.Keys.Except(chains.Keys))
            batch.DeleteChain(name);
        foreach (var name in sets.Keys.Except(before.sets.Keys))
            batch.AddSet(sets[name]);
        foreach (var name in chains.Keys.Except(before.chains.Keys))
        {
            if (chains[name].Hook is var (hook, priority))
                batch.AddBaseChain(name, "filter", hook, priority);
            else
                batch.AddChain(name);
        }

        fresh.ForEach(chain => chain.Value.Write(new(batch, chain.Key)));
        gained.ForEach(element => batch.AddElement(element.Key.Set, Convert.FromHexString(element.Key.Key), element.Value));
        return lost.Count + gained.Count + outdated.Count + fresh.Count > 0;
    }

    private sealed record Chain(string Version, Action<ChainWriter> Write, (NftHook Hook, int Priority)? Hook);
}

/// <summary>Appends rules to one chain.</summary>
internal readonly struct ChainWriter(NftBatch batch, string chain)
{
    internal void Add(Action<NftExpressions> rule) => batch.AddRule(chain, rule);

    internal void Add(NftVerdict verdict, Action<NftExpressions> match) => batch.AddRule(chain, verdict, match);

    internal void Jump(string target, Action<NftExpressions> match) => batch.AddRule(chain, rule =>
    {
        match(rule);
        rule.Jump(target);
    });
}
