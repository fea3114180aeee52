using System.Net;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The text of a container's <c>/etc/hosts</c>.</summary>
internal static class HostsFile
{
    private const string Ipv6Lines = "::1\tlocalhost ip6-localhost ip6-loopback\nfe00::\tip6-localnet\nff00::\tip6-mcastprefix\n"
        + "ff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n";

    internal static string Build(
        string hostname, string? domainname, IReadOnlyList<IPAddress> addresses, IReadOnlyList<IPAddress> gateways,
        IReadOnlyList<string> extraHosts)
    {
        var text = new StringBuilder("127.0.0.1\tlocalhost\n" + Ipv6Lines);
        text.Append(Extra(extraHosts, gateways));
        foreach (var address in addresses)
            text.Append(Own(address.ToString(), hostname, domainname));
        return text.ToString();
    }

    /// <summary>For a container that has switched IPv6 off: otherwise its programs would try <c>::1</c> for <c>localhost</c>.</summary>
    internal static string WithoutIpv6(string text) => text.Replace(Ipv6Lines, "", StringComparison.Ordinal);

    /// <summary>The text for a container on the host's network: the host's own file and the added lines.</summary>
    internal static string BuildForHostNetwork(string text, IReadOnlyList<string> extraHosts) =>
        extraHosts.Count == 0 || text.Length == 0 || text.EndsWith('\n')
            ? text + Extra(extraHosts, gateways: [])
            : text + "\n" + Extra(extraHosts, gateways: []);

    /// <summary>Replaces <c>host-gateway</c> by one entry for each address.</summary>
    internal static IReadOnlyList<string> WithGateways(IReadOnlyList<string> extraHosts, IReadOnlyList<string> addresses) =>
    [
        .. extraHosts.SelectMany(extra =>
            Split(extra) is (var name, ContainerSpec.HostGateway) ? addresses.Select(address => $"{name}:{address}") : [extra]),
    ];

    private static string Extra(IReadOnlyList<string> extraHosts, IReadOnlyList<IPAddress> gateways) => string.Concat(
        from extra in extraHosts.Select(Split)
        from address in extra.Address == ContainerSpec.HostGateway
            ? gateways.DefaultIfEmpty(IPAddress.Loopback).Select(gateway => gateway.ToString())
            : [extra.Address]
        select $"{address}\t{extra.Name}\n");

    /// <summary>Replaces a running container's own addresses in the text. Lines that the container wrote are kept.</summary>
    internal static string Change(string text, string hostname, string? domainname, IReadOnlyList<string> gone, IReadOnlyList<string> come)
    {
        foreach (var address in gone)
            text = text.Replace(Own(address, hostname, domainname), "", StringComparison.Ordinal);
        return (text.Length == 0 || text.EndsWith('\n') ? text : text + "\n") + string.Concat(
            come.Select(address => Own(address, hostname, domainname)));
    }

    /// <summary>
    /// The line for one of the container's own addresses. If the full name has several labels, the first label follows as a second name.
    /// </summary>
    private static string Own(string address, string hostname, string? domainname)
    {
        var name = string.IsNullOrEmpty(domainname) ? hostname : $"{hostname}.{domainname}";
        return $"{address}\t{name}{(name.IndexOf('.') is > 0 and var dot ? " " + name[..dot] : "")}\n";
    }

    /// <summary>Adds the lines for linked containers, which replace the older lines of the same links.</summary>
    internal static string Link(string text, IReadOnlyList<LinkedContainer> links)
    {
        foreach (var link in links)
        {
            string[] names = [.. new[] { link.Alias, link.Hostname, link.Target.Name }.Distinct(StringComparer.Ordinal)];
            text = Unlink(text, link.Alias, link.Hostname) + $"{link.Address}\t{string.Join(' ', names)}\n";
        }

        return text;
    }

    /// <summary>Removes the line of a link.</summary>
    internal static string Unlink(string text, string alias, string hostname) => string.Concat(text.TrimEnd('\n').Split('\n')
        .Where(line => line[(line.IndexOf('\t') + 1)..].Split(' ') is var names && !(names[0] == alias && names.Contains(hostname)))
            .Select(line => line + "\n"));

    internal static void Check(IReadOnlyList<string> extraHosts, List<Problem> problems)
    {
        foreach (var extra in extraHosts)
        {
            var (name, address) = Split(extra);
            if (name.Length == 0 || name.Any(char.IsWhiteSpace) || extra.Any(ControlCharacters.Includes))
                problems.Add(new Problem("HostConfig.ExtraHosts", $"bad format for add-host: \"{extra}\""));
            else if (address != ContainerSpec.HostGateway && !AddressText.TryRead(address, out _))
                problems.Add(new Problem("HostConfig.ExtraHosts", $"invalid IP address in add-host: \"{address}\""));
        }
    }

    /// <summary><c>name:address</c> or <c>name=address</c>; IPv6 addresses hold colons and may be in brackets.</summary>
    private static (string Name, string Address) Split(string extra)
    {
        var at = extra.IndexOfAny([':', '=']);
        return at < 0 ? ("", extra) : (extra[..at], extra[(at + 1)..].Trim('[', ']'));
    }
}
