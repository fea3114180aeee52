using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Http;

/// <summary>
/// The hosts that are reached without a proxy, as Docker reads NO_PROXY (Go's <c>httpproxy</c>): addresses, ranges, and names with their
/// subdomains, each also with a port; <c>.example.com</c> stands for the subdomains alone, and <c>*</c> for every host.
/// </summary>
public sealed class NoProxy
{
    private readonly ImmutableArray<Entry> entries;

    public NoProxy(string? text) => entries =
    [
        .. (text ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(part => Entry.Parse(part.ToLowerInvariant())),
    ];

    /// <summary>Whether the address is reached without a proxy. This host always is.</summary>
    public bool Covers(Uri address)
    {
        var host = address.IdnHost.ToLowerInvariant().TrimEnd('.');
        var ip = AddressText.TryRead(host.Trim('[', ']'), out var parsed) ? parsed : null;
        return host == "localhost" || (ip is not null && IPAddress.IsLoopback(ip))
            || entries.Any(entry => entry.Covers(host, ip, address.Port));
    }

    /// <param name="Name">A name with a dot before it; empty: every host.</param>
    /// <param name="WithDomain">Whether the name itself is meant, and not only its subdomains.</param>
    private sealed record Entry(string Name, bool WithDomain, IPNetwork? Range, int? Port)
    {
        internal static Entry Parse(string text)
        {
            if (text == "*")
                return new("", WithDomain: false, null, null);
            if (text.Contains('/') && AddressText.TryReadNetwork(text, out var range))
                return new("", WithDomain: false, range, null);
            var (host, port) = Split(text);
            if (AddressText.TryRead(host.Trim('[', ']'), out var address))
                return new("", WithDomain: false, new IPNetwork(address, address.GetAddressBytes().Length * 8), port);
            host = host.StartsWith("*.", StringComparison.Ordinal) ? host[1..] : host;
            return host.StartsWith('.') ? new(host, WithDomain: false, null, port) : new($".{host}", WithDomain: true, null, port);
        }

        internal bool Covers(string host, IPAddress? ip, int port)
        {
            if (Port is not null && Port != port)
                return false;
            if (Range is { } range)
                return ip is not null && range.Contains(ip);
            return host.EndsWith(Name, StringComparison.Ordinal) || (WithDomain && host == Name[1..]);
        }

        /// <summary>An IPv6 address has a port only if it is in brackets.</summary>
        private static (string Host, int? Port) Split(string text)
        {
            var colon = text.LastIndexOf(':');
            return colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':') == colon)
                && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
                ? (text[..colon], port)
                : (text, null);
        }
    }
}
