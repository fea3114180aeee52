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
    private const string ReverseZone6 = ".ip6.arpa";

    private readonly FrozenDictionary<string, Entry> networks;

    internal NameIndex(DnsTable table) =>
        networks = table.Networks.ToFrozenDictionary(network => network.Id, network => Entry.From(Joined(network)),
            StringComparer.Ordinal);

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
    /// The name, as <c>NAME.NETWORK</c>, for the address in a question below <c>in-addr.arpa</c> or <c>ip6.arpa</c>; null when the address
    /// is not on these networks.
    /// </summary>
    internal string? FindReverse(ImmutableArray<string> seenNetworks, string question)
    {
        if (ReadReverse(question) is not { } address)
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

    private static DnsNetwork Joined(DnsNetwork network) => network.Names.Any(name => name.Addresses6 is not null)
        ? network with { Names = [.. network.Names.Select(name => new DnsName(name.Name, name.Addresses.AddRange(name.Addresses6 ?? [])))] }
        : network;

    /// <summary>The labels are an address's four numbers, or its 32 hex digits (RFC 3596, section 2.5), from last to first.</summary>
    private static IPAddress? ReadReverse(string question)
    {
        if (question.EndsWith(ReverseZone6, StringComparison.OrdinalIgnoreCase))
        {
            var digits = question[..^ReverseZone6.Length].Split('.');
            return digits.Length == 32 && Array.TrueForAll(digits, label => label is [var digit] && char.IsAsciiHexDigit(digit))
                ? new IPAddress(Convert.FromHexString(string.Concat(digits.Reverse())))
                : null;
        }

        return question.EndsWith(ReverseZone, StringComparison.OrdinalIgnoreCase)
            && question[..^ReverseZone.Length].Split('.') is { Length: 4 } labels
            && AddressText.TryRead(string.Join('.', labels.Reverse()), out var address)
            ? address
            : null;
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
