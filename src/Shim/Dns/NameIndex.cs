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

    private readonly Dictionary<string, NetworkNames> networks;
    private readonly ulong version;

    internal NameIndex(DnsTable table)
        : this(table.Version, table.Networks, [])
    {
    }

    private NameIndex(ulong version, ImmutableArray<DnsNetwork> changed, Dictionary<string, NetworkNames> before)
    {
        this.version = version;
        networks = changed.ToDictionary(
            network => network.Id,
            network => ((network.IsView ? null : before.GetValueOrDefault(network.Id)) ?? NetworkNames.Empty).After(network),
            StringComparer.Ordinal);
    }

    /// <summary>Returns null if the changes follow another table.</summary>
    internal NameIndex? After(DnsChanges changes) =>
        version != 0 && changes.From == version ? new(changes.To, changes.Networks, networks) : null;

    /// <summary>
    /// The addresses of the name on the first of the networks that has it; null when none does. <c>NAME.NETWORK</c> asks one network; both
    /// parts may have dots.
    /// </summary>
    internal ImmutableArray<IPAddress>? Find(ImmutableArray<string> seenNetworks, string name) => Resolve(seenNetworks, name)?.Addresses;

    /// <summary>As <see cref="Find"/>, with <see cref="DnsNetwork.IsOrdered"/>.</summary>
    internal (ImmutableArray<IPAddress> Addresses, bool IsOrdered)? Resolve(ImmutableArray<string> seenNetworks, string name)
    {
        foreach (var id in seenNetworks)
        {
            if (networks.TryGetValue(id, out var network) && network.Find(name) is { } addresses)
                return (addresses, network.IsOrdered);
        }

        for (var dot = name.LastIndexOf('.'); dot > 0; dot = name.LastIndexOf('.', dot - 1))
        {
            foreach (var id in seenNetworks)
            {
                if (networks.TryGetValue(id, out var network) && network.IsNamed(name.AsSpan(dot + 1))
                    && network.Find(name[..dot]) is { } addresses)
                    return (addresses, network.IsOrdered);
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
            if (networks.TryGetValue(id, out var network) && network.FindReverse(address) is { } name)
                return network.Name.Length == 0 ? name : $"{name}.{network.Name}";
        }

        return null;
    }

    /// <summary>Rotates the addresses, so that clients that use the first one are spread over all.</summary>
    internal static IPAddress[] Rotate(ImmutableArray<IPAddress> addresses, uint next)
    {
        var rotated = new IPAddress[addresses.Length];
        for (var i = 0; i < rotated.Length; i++)
            rotated[i] = addresses[(int)((next + (uint)i) % (uint)rotated.Length)];
        return rotated;
    }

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
}
