using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>Incoming traffic that a server has to accept.</summary>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c> or <c>esp</c>.</param>
/// <param name="Port">0 for ESP, which has no ports.</param>
internal sealed record FirewallRule(string Protocol, int Port = 0)
{
    /// <summary>The end of a range of ports.</summary>
    internal int LastPort { get; init; } = Port;

    /// <summary>Null: everywhere.</summary>
    internal IPAddress? Source { get; init; }

    /// <summary>Such as <c>51820-51821/udp</c> or <c>esp</c>.</summary>
    internal string Traffic => Port == 0 ? Protocol : $"{Ports('-')}/{Protocol}";

    /// <summary>Such as <c>2377/tcp, esp from 10.0.0.2, 10.0.0.3; 80/tcp from everywhere</c>.</summary>
    internal static string Describe(IEnumerable<FirewallRule> rules) => string.Join("; ", rules
        .GroupBy(rule => rule.Source?.ToString() ?? "everywhere", rule => rule.Traffic)
        .GroupBy(source => string.Join(", ", source.Distinct()), source => source.Key)
        .Select(traffic => $"{traffic.Key} from {string.Join(", ", traffic)}"));

    internal string Ports(char separator) => Port == LastPort
        ? Port.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{Port}{separator}{LastPort}");

    /// <param name="range">A port, or two ports with the separator between them.</param>
    internal bool IsInPorts(string range, char separator)
    {
        var ends = range.Split(separator);
        return int.TryParse(ends[0], CultureInfo.InvariantCulture, out var first) && first <= Port
            && int.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last) && LastPort <= last;
    }

    /// <param name="range">An address or a prefix. Only a prefix of length 0 contains "everywhere".</param>
    internal bool IsFrom(string range) => AddressText.TryRead(range, out var address) ? address.Equals(Source)
        : IPNetwork.TryParse(range, out var network) && (Source is null ? network.PrefixLength == 0 : network.Contains(Source));
}

/// <summary>The rules of a host's active firewall.</summary>
internal interface IHostFirewall
{
    string Name { get; }

    /// <summary>Whether a rule of the operator refuses the traffic. Setup changes no such rule.</summary>
    bool Denies(FirewallRule rule);

    /// <summary>The commands that add the rule, now and for later boots; none if the firewall accepts the traffic already.</summary>
    /// <param name="link">The interface at which the traffic arrives; null if that is unknown.</param>
    IReadOnlyList<string> Open(FirewallRule rule, string? link);
}
