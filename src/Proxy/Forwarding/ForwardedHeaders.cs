using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Guards;
using Orchestrator.Shared.Model.Formats;
using static Orchestrator.Proxy.Upstream.HopByHop;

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

    /// <summary>For headers without the forged ones, so those that are present are a trusted load balancer's.</summary>
    internal static void Write(Exchange exchange, IHeaderDictionary headers)
    {
        (headers[For], headers[RealIp], headers[Proto]) = (exchange.ForwardedFor, exchange.ClientText, exchange.Scheme);
        if (!exchange.IsTrusted || !headers.ContainsKey(Host))
            headers[Host] = headers.Host.ToString();
        if (!exchange.IsTrusted || !headers.ContainsKey(Port))
            headers[Port] = PortIn(headers.Host) ?? (exchange.IsHttps ? "443" : "80");
    }

    /// <summary>After <see cref="Write"/>.</summary>
    internal static IPAddress ReadClient(IHeaderDictionary headers) => IPAddress.Parse(headers[RealIp].ToString());

    /// <summary>Whether <see cref="Write"/> sets the header.</summary>
    internal static bool IsOwn(string name) => name is For or RealIp or Proto || Is(name, Host) || Is(name, Port);

    private static string? PortIn(StringValues host) => new HostString(host.ToString()).Port?.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// CGI and its heirs read an underscore as a hyphen, so such spellings are removed even from a load balancer, which has passed them on
    /// unread. <c>Proxy</c> would become their variable <c>HTTP_PROXY</c>.
    /// </summary>
    internal static bool IsForged(string name, bool isTrusted)
    {
        if (name[0] is not ('x' or 'X'))
            return Is(name, "Forwarded") || Is(name, "Proxy");
        var spelled = name.Replace('_', '-');
        return Is(spelled, RealIp) || (spelled.StartsWith("X-Forwarded", StringComparison.OrdinalIgnoreCase)
            && (!isTrusted || spelled != name || Is(name, For) || Is(name, Proto)));
    }
}
