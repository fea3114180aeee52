using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>
/// Reads IP addresses: four decimal numbers, or IPv6. The framework's parsers also take <c>2377</c>, <c>0x1</c>, <c>1.2</c> and
/// <c>010.0.0.1</c> for IPv4 addresses, and ignore the port in <c>[::1]:80</c>.
/// </summary>
public static class AddressText
{
    public static bool TryRead([NotNullWhen(true)] string? text, [NotNullWhen(true)] out IPAddress? address) =>
        IPAddress.TryParse(text, out address)
            && (address.AddressFamily == AddressFamily.InterNetwork ? address.ToString() == text : text!.AsSpan().IndexOfAny("[]/") < 0);

    /// <summary>Reads an address with or without a port. Without one, the port is 0.</summary>
    public static bool TryReadEndPoint([NotNullWhen(true)] string? text, [NotNullWhen(true)] out IPEndPoint? endpoint) =>
        IPEndPoint.TryParse(text ?? "", out endpoint)
            && (endpoint.AddressFamily != AddressFamily.InterNetwork || TryRead(text!.Split(':')[0], out _));

    /// <summary>The host of <c>host:port</c>, without the brackets of an IPv6 address. A text without a port is the host.</summary>
    public static string HostOf(string text) =>
        (TryRead(text, out _) || text.EndsWith(']') || !text.Contains(':', StringComparison.Ordinal) ? text : text[..text.LastIndexOf(':')])
        .Trim('[', ']');

    /// <summary>Writes <c>host:port</c>, with an IPv6 address in brackets.</summary>
    public static string WithPort(string host, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}");

    /// <summary>Reads a range such as <c>10.0.0.0/8</c>.</summary>
    public static bool TryReadNetwork([NotNullWhen(true)] string? text, out IPNetwork network)
    {
        network = default;
        return text?.Split('/') is [var start, _] && TryRead(start, out _) && IPNetwork.TryParse(text, out network);
    }

    /// <summary>
    /// Whether the text is a number such as <c>2377</c> or <c>10.1</c>, which is no address here, but which the system's resolver would
    /// look up as an IPv4 address.
    /// </summary>
    public static bool IsNumber(string text) =>
        IPAddress.TryParse(text, out var read) && read.AddressFamily == AddressFamily.InterNetwork && read.ToString() != text;

    /// <summary>A network, or one address as the network that has only it.</summary>
    public static bool TryReadRange([NotNullWhen(true)] string? text, out IPNetwork range)
    {
        if (TryReadNetwork(text, out range))
            return true;
        if (!TryRead(text, out var address))
            return false;
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        range = new(address, 8 * address.GetAddressBytes().Length);
        return true;
    }
}
