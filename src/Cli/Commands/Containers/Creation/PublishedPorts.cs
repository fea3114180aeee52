using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>-p [[IP:]HOST[-END]:]CONTAINER[-END][/PROTOCOL]</c> and <c>--expose PORT[-END][/PROTOCOL]</c>.</summary>
internal sealed class PublishedPorts
{
    private readonly SortedDictionary<string, EmptyObject> exposed = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, List<PortBinding>> bindings = new(StringComparer.Ordinal);
    private int published;

    internal PublishedPorts(IEnumerable<string>? published, IEnumerable<string>? exposed)
    {
        foreach (var text in exposed ?? [])
        {
            var (port, protocol) = Protocol(text);
            var (first, last) = Range(port, text, "--expose");
            for (var one = first; one <= last; one++)
                this.exposed[Key(one, protocol)] = new EmptyObject();
        }

        foreach (var text in published ?? [])
            Publish(text);
    }

    internal IReadOnlyDictionary<string, EmptyObject> Exposed => exposed;

    internal IReadOnlyDictionary<string, IReadOnlyList<PortBinding>> Bindings =>
        new SortedDictionary<string, IReadOnlyList<PortBinding>>(
            bindings.ToDictionary(b => b.Key, IReadOnlyList<PortBinding> (b) => b.Value, StringComparer.Ordinal), StringComparer.Ordinal);

    private void Publish(string text)
    {
        var (ports, protocol) = Protocol(text);
        var colon = ports.LastIndexOf(':');
        var (first, last) = Range(ports[(colon + 1)..], text, "--publish");
        var (address, host) = Host(colon < 0 ? "" : ports[..colon], text);
        // A single container port may have a range of host ports: the daemon takes a free one.
        var outside = host.Length == 0 ? ((int First, int Last)?)null : Range(host, text, "--publish");
        if (outside is { } range && range.Last - range.First != last - first && first != last)
            throw new CommandException($"invalid ranges specified for container and host Ports: '{text}'");
        if ((published += last - first + 1) > PortSet.MaxPorts)
            throw new CommandException($"--publish '{text}': a container can have {PortSet.MaxPorts} ports at most");
        for (var one = first; one <= last; one++)
        {
            var key = Key(one, protocol);
            var at = outside is not { } span ? ""
                : first == last && span.First != span.Last ? $"{span.First}-{span.Last}"
                : (span.First + one - first).ToString(CultureInfo.InvariantCulture);
            exposed[key] = new EmptyObject();
            bindings.TryAdd(key, []);
            bindings[key].Add(new PortBinding { HostIp = address, HostPort = at });
        }
    }

    private static (string? Address, string Port) Host(string text, string argument)
    {
        if (text.Length == 0)
            return (null, "");
        var colon = text.LastIndexOf(':');
        if (colon < 0)
            return (null, text);
        var address = text[..colon];
        if (address is ['[', .., ']'])
            address = address[1..^1];
        return address.Length == 0 || AddressText.TryRead(address, out _)
            ? (address.Length == 0 ? null : address, text[(colon + 1)..])
            : throw new CommandException($"invalid IP address '{address}' in --publish '{argument}'");
    }

    private static (string Port, string Protocol) Protocol(string text)
    {
        var slash = text.IndexOf('/');
        return slash < 0 ? (text, "tcp") : (text[..slash], text[(slash + 1)..].ToLowerInvariant() is "tcp" or "udp" or "sctp"
            ? text[(slash + 1)..].ToLowerInvariant()
            : throw new CommandException($"invalid proto: {text[(slash + 1)..]} in '{text}': use tcp, udp or sctp"));
    }

    private static (int First, int Last) Range(string text, string argument, string flag)
    {
        var ends = text.Split('-');
        var numbers = ends.Select(
            e => int.TryParse(e, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and <= 65535 ? port : -1)
            .ToList();
        return ends.Length <= 2 && !numbers.Contains(-1) && numbers[0] <= numbers[^1]
            ? (numbers[0], numbers[^1])
            : throw new CommandException($"invalid {flag} '{argument}': '{text}' is not a port or a range of ports");
    }

    private static string Key(int port, string protocol) => string.Create(CultureInfo.InvariantCulture, $"{port}/{protocol}");
}
