using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>The destination of a trace: <c>HOST[:PORT[/tcp|/udp]]</c>. Without a port the trace follows a ping.</summary>
/// <param name="Host">A name, or an address in its usual form.</param>
internal sealed record TraceTarget(string Host, int Port, string Protocol)
{
    private const string Field = "to";

    internal bool IsAddress => AddressText.TryRead(Host, out _);

    internal static TraceTarget Parse(string text, List<Problem> problems)
    {
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        var (host, port) = Split(slash < 0 ? text : text[..slash]);
        var protocol = slash < 0 ? "tcp" : text[(slash + 1)..];
        if (AddressText.TryRead(host, out var address))
            host = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
        else if (!NetworkProbe.IsName(host) || AddressText.IsNumber(host))
            problems.Add(new(Field, $"'{host}' is neither a name nor an address; write IPv6 with a port as [ADDRESS]:PORT"));
        if (host is "0.0.0.0" or "::" or "255.255.255.255" || address is { IsIPv6Multicast: true }
            || address?.GetAddressBytes() is [>= 224 and < 240, _, _, _])
            problems.Add(new(Field, $"{host} is not the address of one host"));
        ushort number = 0;
        if (port is not null && (!ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out number) || number == 0))
            problems.Add(new(Field, $"'{port}' is not a port from 1 to 65535"));
        if (protocol is not ("tcp" or "udp"))
            problems.Add(new(Field, $"the protocol '{protocol}' is neither tcp nor udp"));
        else if (slash >= 0 && port is null)
            problems.Add(new(Field, $"the protocol {protocol} needs a port, as in {host}:53/{protocol}"));
        return new(host, number, port is null ? ProbeFlow.Icmp : protocol);
    }

    internal static string Describe(string host, int port, string protocol) => protocol == ProbeFlow.Icmp
        ? host
        : string.Create(
            CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}/{protocol}");

    internal static string Describe(ProbeFlow flow) => Describe(flow.Address, flow.Port, flow.Protocol);

    public override string ToString() => Describe(Host, Port, Protocol);

    private static (string Host, string? Port) Split(string text) =>
        text is ['[', .. var inner, ']'] ? (inner, null)
        : text.StartsWith('[') && text.Split("]:") is [var bracketed, var last] ? (bracketed[1..], last)
        : text.Split(':') is [var host, var port] ? (host, port)
        : (text, null);
}
