using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>Published ports in the short form: <c>[[address:][published[-end]]:]target[-end][/protocol]</c>.</summary>
internal static class PortSpecs
{
    internal static Parsed<IReadOnlyList<PortConfig>> Parse(string text)
    {
        var spec = text.Trim();
        var slash = spec.IndexOf('/');
        var protocol = slash < 0 ? "tcp" : spec[(slash + 1)..].ToLowerInvariant();
        if (protocol is not ("tcp" or "udp" or "sctp"))
            return Not($"port '{text}' has the unknown protocol '{protocol}': use tcp, udp or sctp");
        if (slash >= 0)
            spec = spec[..slash];

        var colon = spec.LastIndexOf(':');
        var published = colon < 0 ? "" : spec[..colon];
        var address = published.LastIndexOf(':') is >= 0 and var end ? published[..end] : null;
        var parsed = Short(text, published[(address is null ? 0 : address.Length + 1)..], spec[(colon + 1)..], protocol);
        if (parsed.Error is not null)
            return parsed;
        if (string.IsNullOrEmpty(address)) // ':80:80' is what '${ADDRESS:-}:80:80' gives
            return new([.. parsed.Value.Select(AllowedClients.WithDefault)], null);
        var host = HostAddress(address);
        return host.Error is null
            ? new([.. parsed.Value.Select(p => WithAddress(p, host.Value))], null)
            : Not($"port '{text}': {host.Error}");
    }

    /// <summary>In the short form, a range can lead to one port of the container. Then each port of the range is published.</summary>
    private static Parsed<IReadOnlyList<PortConfig>> Short(string text, string published, string target, string protocol) =>
        Range(published) is { Count: > 1 } range && Range(target) is { Count: 1 } inside
        ? new([.. Enumerable.Range(range.First, range.Count).SelectMany(p => Make(inside, new PortRange(p, p), protocol).Value)], null)
        : Parse(text, published, target, protocol);

    /// <summary>
    /// Both ports may be ranges. If <paramref name="published"/> is empty or 0, the cluster chooses a port. Problems quote
    /// <paramref name="text"/>.
    /// </summary>
    internal static Parsed<IReadOnlyList<PortConfig>> Parse(string text, string published, string target, string protocol)
    {
        if (Range(target) is not { } inside)
            return Not(Wrong(text, target));
        if (published is "" or "0")
            return Make(inside, inside with { First = 0, Last = 0 }, protocol);
        if (Range(published) is not { } outside)
            return Not(Wrong(text, published));
        if (outside.Count != inside.Count)
            return Not($"port '{text}' has ranges of different length: {outside.Count} published for {inside.Count} of the container");
        return Make(inside, outside, protocol);
    }

    /// <summary>Completes a port of the long form.</summary>
    /// <param name="address">A result of <see cref="HostAddress"/>. Null: the text has none.</param>
    /// <param name="allow">Null: the text has none.</param>
    internal static PortConfig WithClients(PortConfig port, string? address, IReadOnlyList<string>? allow)
    {
        port = WithAddress(port, address);
        return allow is null ? port : port with { Allow = allow };
    }

    /// <summary>The clients of a port that several entries publish without <c>allow</c>: those of each entry.</summary>
    internal static IReadOnlyList<string> JoinClients(IReadOnlyList<PortConfig> same)
    {
        var entries = same.SelectMany(port => port.Allow).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        var hasBothFamilies = entries.Contains(AllowedClients.AllIpv4) && entries.Contains(AllowedClients.AllIpv6);
        var hasOpenEntry = same.Any(port => port.Allow.Count == 0);
        return hasBothFamilies || hasOpenEntry ? [] : entries;
    }

    /// <summary>The host address on which a port is published, with or without brackets.</summary>
    internal static Parsed<string?> HostAddress(string text)
    {
        var bare = text is ['[', .. var inner, ']'] ? inner : text;
        return InetAddress.Parse(bare) is { } address
            ? new(address.ToString(), null)
            : Parsed<string?>.Not($"'{text}' is not an IP address of the host");
    }

    /// <summary>A port number from 1 to 65535.</summary>
    internal static Parsed<int> One(string text) =>
        Range(text) is { Count: 1 } range ? range.First : Parsed<int>.Not(Wrong(text, text));

    /// <summary>A wildcard names the clients of one family. A port whose number each node chooses can have no such rule.</summary>
    private static PortConfig WithAddress(PortConfig port, string? address) => address switch
    {
        null => AllowedClients.WithDefault(port),
        "0.0.0.0" or "::" when port.IsChosenByNode => port,
        "0.0.0.0" => port with { Allow = [AllowedClients.AllIpv4] },
        "::" => port with { Allow = [AllowedClients.AllIpv6] },
        _ => port with { HostIp = address },
    };

    private static Parsed<IReadOnlyList<PortConfig>> Make(PortRange inside, PortRange outside, string protocol) =>
        new([.. Enumerable.Range(0, inside.Count).Select(i => new PortConfig
        {
            Protocol = protocol,
            TargetPort = inside.First + i,
            PublishedPort = outside.First == 0 ? 0 : outside.First + i,
            PublishMode = "ingress",
        })], null);

    private static Parsed<IReadOnlyList<PortConfig>> Not(string error) => Parsed<IReadOnlyList<PortConfig>>.Not(error);

    private static string Wrong(string text, string part) => text == part
        ? $"'{text}' is not a port: a port is a whole number from 1 to 65535"
        : $"port '{text}' contains '{part}', which is not a port: a port is a whole number from 1 to 65535";

    private static PortRange? Range(string text)
    {
        var dash = text.IndexOf('-');
        if (Number(dash < 0 ? text : text[..dash]) is not { } first)
            return null;
        if (dash < 0)
            return new PortRange(first, first);
        return Number(text[(dash + 1)..]) is { } last && last >= first ? new PortRange(first, last) : null;
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is >= 1 and <= 65535 ? port : null;

    private readonly record struct PortRange(int First, int Last)
    {
        internal int Count => Last - First + 1;
    }
}
