using System.Collections.Immutable;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// Follows the table of <see cref="ResolverPlan.Names"/> by differences. A difference has the services' names that have changed, and the
/// aliases and views of this host's containers. Only the network thread uses this object.
/// </summary>
internal sealed class NameDiffer
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    private readonly Dictionary<string, Dictionary<string, DnsName>> networks = new(StringComparer.Ordinal);
    private ImmutableArray<ServiceName> services = [];
    private List<(string Network, string Name)> aliases = [];
    private ulong version;

    internal DnsChanges Update(
        ImmutableArray<ServiceName> names, IReadOnlyCollection<SandboxFile> containers, IReadOnlyDictionary<string, NetworkState> hosts)
    {
        var formerAliases = aliases;
        aliases = [.. containers.SelectMany(file => file.Request.Endpoints).SelectMany(e => e.Aliases, (e, alias) => (e.NetworkId, alias))];
        var changed = new ListDiff<ServiceName>(services, names).Changed.Select(name => (Network: name.NetworkId, name.Name))
            .Concat(formerAliases).Concat(aliases).GroupBy(name => name.Network, name => name.Name, StringComparer.Ordinal)
            .ToDictionary(network => network.Key, network => network.ToHashSet(AnyCase), StringComparer.Ordinal);
        services = names;
        var merged = ResolverPlan.Merge(Select(names, changed), containers);
        var removed = changed.ToDictionary(one => one.Key, one => Replace(one.Key, one.Value, merged[one.Key]), StringComparer.Ordinal);
        return new(version, ++version)
        {
            Networks =
            [
                .. networks.Keys.Select(id => new DnsNetwork(id, [.. merged[id]])
                {
                    Name = ResolverPlan.NameOf(id, hosts), Removed = removed.GetValueOrDefault(id, []),
                }),
                .. NameViewPlan.Build(networks, hosts, containers),
            ],
        };
    }

    private static List<ServiceName> Select(ImmutableArray<ServiceName> names, Dictionary<string, HashSet<string>> wanted)
    {
        var (found, network) = (new List<ServiceName>(), "");
        HashSet<string>? onNetwork = null;
        foreach (var name in wanted.Count == 0 ? [] : names)
        {
            if (name.NetworkId != network) // the names of a network follow each other
                (network, onNetwork) = (name.NetworkId, wanted.GetValueOrDefault(name.NetworkId));
            if (onNetwork?.Contains(name.Name) == true)
                found.Add(name);
        }

        return found;
    }

    /// <summary>Returns those of the changed names that are gone.</summary>
    private ImmutableArray<string> Replace(string network, HashSet<string> changed, IEnumerable<DnsName> present)
    {
        var known = networks.GetValueOrDefault(network) ?? (networks[network] = new(AnyCase));
        foreach (var name in changed)
            known.Remove(name);
        foreach (var name in present)
            known[name.Name] = name;
        if (known.Count == 0)
            networks.Remove(network);
        return [.. changed.Where(name => !known.ContainsKey(name))];
    }
}
