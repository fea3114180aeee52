using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shim.Dns;

/// <summary>An index of a table of names. Immutable: each query reads the reference once.</summary>
internal sealed class NameIndex
{
    private const string ReverseZone = ".in-addr.arpa";

    private readonly FrozenDictionary<string, Entry> networks;

    internal NameIndex(DnsTable table) =>
        networks = table.Networks.ToFrozenDictionary(network => network.Id, Entry.From, StringComparer.Ordinal);

    /// <summary>
    /// The addresses of the name on the first of the networks that has it; null when none does. <c>NAME.NETWORK</c> asks one network; both
    /// parts may have dots.
    /// </summary>
    internal ImmutableArray<IPAddress>? Find(ImmutableArray<string> seenNetworks, string name)
    {
        foreach (var id in seenNetworks)
        {
            if (networks.TryGetValue(id, out var network) && network.Names.TryGetValue(name, out var addresses))
                return addresses;
        }

        for (var dot = name.LastIndexOf('.'); dot > 0; dot = name.LastIndexOf('.', dot - 1))
        {
            foreach (var id in seenNetworks)
            {
                if (networks.TryGetValue(id, out var network) && network.IsNamed(name.AsSpan(dot + 1))
                    && network.Names.TryGetValue(name[..dot], out var addresses))
                    return addresses;
            }
        }

        return null;
    }

    /// <summary>
    /// The name, as <c>NAME.NETWORK</c>, for the address in a <c>d.c.b.a.in-addr.arpa</c> question; null when the address is not on these
    /// networks.
    /// </summary>
    internal string? FindReverse(ImmutableArray<string> seenNetworks, string question)
    {
        if (!question.EndsWith(ReverseZone, StringComparison.OrdinalIgnoreCase))
            return null;
        var labels = question[..^ReverseZone.Length].Split('.');
        if (labels.Length != 4 || !AddressText.TryRead(string.Join('.', labels.Reverse()), out var address))
            return null;
        foreach (var id in seenNetworks)
        {
            if (networks.TryGetValue(id, out var network) && network.Addresses.TryGetValue(address, out var name))
                return network.Name.Length == 0 ? name : $"{name}.{network.Name}";
        }

        return null;
    }

    /// <summary>Rotates the addresses, so that clients that use the first one are spread over all.</summary>
    internal static IPAddress[] Rotate(ImmutableArray<IPAddress> addresses, uint turn)
    {
        var rotated = new IPAddress[addresses.Length];
        for (var i = 0; i < rotated.Length; i++)
            rotated[i] = addresses[(int)((turn + (uint)i) % (uint)rotated.Length)];
        return rotated;
    }

    private sealed record Entry(
        string Name, FrozenDictionary<string, ImmutableArray<IPAddress>> Names, FrozenDictionary<IPAddress, string> Addresses)
    {
        internal bool IsNamed(ReadOnlySpan<char> name) => Name.Length > 0 && name.Equals(Name, StringComparison.OrdinalIgnoreCase);

        internal static Entry From(DnsNetwork network) => new(
            network.Name,
            network.Names.GroupBy(name => name.Name, StringComparer.OrdinalIgnoreCase)
                .ToFrozenDictionary(group => group.Key, group => group.SelectMany(name => name.Addresses).Distinct().ToImmutableArray(),
                    StringComparer.OrdinalIgnoreCase),
            // An address has a name of its own (the task's) and shared ones (the service's). The name with the fewest addresses is the most
            // specific. Of a container's names, its own comes first in the table.
            (network.IsView ? [] : network.Names).SelectMany(
                name => name.Addresses.Select(address => (Address: address, name.Name, Sharers: name.Addresses.Length)))
                .GroupBy(entry => entry.Address)
                .ToFrozenDictionary(group => group.Key, group => group.OrderBy(entry => entry.Sharers)
                    .ThenBy(entry => entry.Name.StartsWith("tasks.", StringComparison.OrdinalIgnoreCase)).First().Name));
    }
}
