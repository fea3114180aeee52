using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Guards;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>The headers that tell a task about the client. Only those of a trusted load balancer are believed.</summary>
internal static class ForwardedHeaders
{
    /// <summary>Bounds the work for a client that is in a trusted range itself.</summary>
    private const int MaxHops = 32;

    private const string For = "X-Forwarded-For";
    private const string Proto = "X-Forwarded-Proto";
    private const string Host = "X-Forwarded-Host";
    private const string Port = "X-Forwarded-Port";
    private const string Prefix = "X-Forwarded-Prefix";
    private const string RealIp = "X-Real-Ip";

    /// <summary>
    /// Reads the client and the scheme from a trusted load balancer's headers. Each proxy appends to <c>X-Forwarded-For</c>, so the client
    /// is its last address that is not trusted. The client itself wrote whatever stands before that.
    /// </summary>
    internal static void Read(Exchange exchange, AddressRanges trusted)
    {
        var headers = exchange.Http.Request.Headers;
        var hops = headers[For].ToString().Split(',', StringSplitOptions.TrimEntries);
        for (var at = hops.Length - 1; at >= Math.Max(0, hops.Length - MaxHops) && trusted.Contains(exchange.Client); at--)
        {
            if (!AddressText.TryReadEndPoint(hops[at], out IPEndPoint? hop))
                break;
            exchange.Client = AddressRanges.Unmap(hop.Address);
            exchange.ClientText = exchange.Client.ToString();
            exchange.ForwardedFor = $"{exchange.ClientText}, {exchange.ForwardedFor}";
        }

        if (headers[Proto].ToString().Split(',', StringSplitOptions.TrimEntries)[^1] is { Length: > 0 } scheme)
            exchange.IsHttps = scheme.ToLowerInvariant() is "https" or "wss";
    }

    /// <summary>Replaces the client's headers of this kind in the request to a task.</summary>
    internal static void Write(Exchange exchange, HttpRequestHeaders headers)
    {
        List<string>? forged = null;
        foreach (var (name, _) in headers.NonValidated)
        {
            if (IsForged(name, exchange.IsTrusted))
                (forged ??= []).Add(name);
        }

        forged?.ForEach(name => headers.Remove(name));
        var incoming = exchange.Http.Request.Headers;
        headers.TryAddWithoutValidation(For, exchange.ForwardedFor);
        headers.TryAddWithoutValidation(RealIp, exchange.ClientText);
        headers.TryAddWithoutValidation(Proto, exchange.Scheme);
        if (!exchange.IsTrusted || !headers.NonValidated.Contains(Host))
            headers.TryAddWithoutValidation(Host, incoming.Host.ToString());
        if (!exchange.IsTrusted || !headers.NonValidated.Contains(Port))
            headers.TryAddWithoutValidation(Port, PortIn(incoming.Host) ?? (exchange.IsHttps ? "443" : "80"));
        if (exchange.StrippedPrefix is { } prefix)
        {
            headers.Remove(Prefix);
            headers.TryAddWithoutValidation(Prefix, prefix);
        }
    }

    private static string? PortIn(StringValues host) => new HostString(host.ToString()).Port?.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// CGI and its heirs read an underscore as a hyphen, so such spellings are removed even from a load balancer, which has passed them on
    /// unread. <c>Proxy</c> would become their variable <c>HTTP_PROXY</c>.
    /// </summary>
    private static bool IsForged(string name, bool isTrusted)
    {
        if (name[0] is not ('x' or 'X'))
            return Is(name, "Forwarded") || Is(name, "Proxy");
        var spelled = name.Replace('_', '-');
        return Is(spelled, RealIp) || (spelled.StartsWith("X-Forwarded", StringComparison.OrdinalIgnoreCase)
            && (!isTrusted || spelled != name || Is(name, For) || Is(name, Proto)));
    }

    private static bool Is(string name, string other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
