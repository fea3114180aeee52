using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Http;

/// <summary>The TCP address of an Engine API: <c>tcp://HOST[:PORT]</c>.</summary>
public static class ApiAddress
{
    /// <summary>Docker's port for the API over TLS.</summary>
    internal const int DefaultPort = 2376;

    private const string Scheme = "tcp://";

    public static bool IsTcp(string text) => text.StartsWith(Scheme, StringComparison.Ordinal);

    /// <summary>Reads the host and the port. An IPv6 address must be in brackets.</summary>
    /// <param name="problem">The problem, as the end of a sentence that begins with <paramref name="text"/>.</param>
    public static (string Host, int Port)? Parse(string text, out string problem)
    {
        problem = "";
        var rest = text[Scheme.Length..].TrimEnd('/');
        if (rest.IndexOfAny(['/', '?', '@', ' ']) >= 0)
        {
            problem = "has more than an address and a port: write only tcp://ADDRESS:PORT";
            return null;
        }

        var end = rest.StartsWith('[') ? rest.IndexOf(']') + 1 : rest.IndexOf(':');
        if (end < 0)
            end = rest.Length;
        var host = rest[..end].Trim('[', ']');
        if (host.Length == 0 || (rest.StartsWith('[') && end == 0))
        {
            problem = "has no address: write tcp://ADDRESS:PORT (0.0.0.0 means all addresses of the host)";
            return null;
        }

        int? port = end == rest.Length ? DefaultPort
            : rest[end] == ':' && ushort.TryParse(rest[(end + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var read)
                && read > 0 ? read
            : null;
        if (port is { } number && !AddressText.IsNumber(host))
            return (host, number);
        problem = port is not null ? $"has the invalid address '{host}': write tcp://ADDRESS:PORT"
            : $"has the invalid port '{rest[end..].TrimStart(':')}': it must be a whole number from 1 to 65535, and an IPv6 address must be in brackets";
        return null;
    }

    /// <summary>
    /// Reads the endpoint that a daemon listens on. Names other than <c>localhost</c> are refused: they could resolve to an address that
    /// nobody meant.
    /// </summary>
    public static IPEndPoint? Listen(string text, out string problem)
    {
        if (Parse(text, out problem) is not { } parsed)
            return null;
        if (parsed.Host == "localhost")
            return new(IPAddress.Loopback, parsed.Port);
        if (AddressText.TryRead(parsed.Host, out var address))
            return new(address, parsed.Port);
        problem = $"has the invalid address '{parsed.Host}': use an IP address of this host, 0.0.0.0 for all of them, or localhost";
        return null;
    }
}
