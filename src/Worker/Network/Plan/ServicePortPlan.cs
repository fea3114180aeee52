using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The ports of a new service table that this host publishes, and those that it cannot.</summary>
/// <param name="Fresh">Ports that are not published yet and do not conflict with ports that this daemon has published.</param>
/// <param name="Conflicts">Ports that cannot be published.</param>
internal sealed record ServicePortPlan(ImmutableArray<PublishedPort> Fresh, ImmutableArray<PortInUse> Conflicts)
{
    /// <param name="published">The service ports that are published now.</param>
    internal static ServicePortPlan Build(
        ServiceTable table, ImmutableArray<PublishedPort> published, IReadOnlyCollection<SandboxFile> containers)
    {
        var fresh = ImmutableArray.CreateBuilder<PublishedPort>();
        var conflicts = ImmutableArray.CreateBuilder<PortInUse>();
        var seen = new Dictionary<HostPort, List<PublishedPort>>();
        var bound = containers.SelectMany(file => file.Sandbox.Ports, (file, port) => (File: file, Port: port))
            .ToLookup(other => new HostPort(other.Port.Protocol, other.Port.HostPort));
        // A refused port is in the table but not published, so it is checked each time.
        var changed = new ListDiff<PublishedPort>(published, table.Ports).Changed.Select(Key).Concat(bound.Select(o => o.Key)).ToHashSet();
        var before = On(published, changed).Select(Held).ToHashSet();
        foreach (var port in On(table.Ports, changed))
        {
            var key = Key(port);
            var container = bound[key].FirstOrDefault(other => other.Port.HostIp is null || other.Port.HostIp.Equals(port.HostIp)).File;
            var same = seen.TryGetValue(key, out var known) ? known : seen[key] = [];
            var earlier = same.Find(other => Overlaps(other.HostIp, port.HostIp));
            var reason = port.Protocol is not (PortProtocol.Tcp or PortProtocol.Udp)
                ? $"port {port.Port}: sctp is not supported; use tcp or udp"
                : earlier is not null ? $"port {key} is already published by service {earlier.ServiceName}"
                : container is not null
                    ? $"port {key} is already published by container {container.Request.Hostname} ({Sandbox.Short(container.Request.Id)})"
                : null;
            if (reason is not null)
                conflicts.Add(
                    new PortInUse(port.Protocol, port.HostIp, port.Port, $"{reason}; service {port.ServiceName} is not published there"));
            else if (!before.Contains(Held(port)))
                fresh.Add(port);
            same.Add(port);
        }

        return new(fresh.ToImmutable(), conflicts.ToImmutable());
    }

    /// <summary>
    /// The ports of the table that are published when the refused ones are known. A port that was published before stays published.
    /// </summary>
    internal static ImmutableArray<PublishedPort> Accept(
        ServiceTable table, ImmutableArray<PublishedPort> published, IReadOnlySet<HeldPort> refused) =>
    [
        // If a table contains a port twice, the first entry gets it.
        .. table.Ports.Where(port => port.Protocol is PortProtocol.Tcp or PortProtocol.Udp)
            .ExceptBy(refused.Except(published.Select(Held)), Held),
    ];

    /// <summary>The ports that were published before and are not now.</summary>
    internal static ImmutableArray<HeldPort> Closed(ImmutableArray<PublishedPort> before, ImmutableArray<PublishedPort> after)
    {
        var diff = new ListDiff<PublishedPort>(before, after);
        return [.. diff.Removed.Select(Held).Except(diff.Added.Select(Held))];
    }

    internal static IEnumerable<PublishedPort> On(ImmutableArray<PublishedPort> ports, HashSet<HostPort> wanted) =>
        wanted.Count == 0 ? [] : ports.Where(port => wanted.Contains(Key(port)));

    internal static HostPort Key(PublishedPort port) => new(port.Protocol, port.Port);

    internal static HeldPort Held(PublishedPort port) => new(port.Protocol, port.HostIp, port.Port);

    /// <summary>Whether the same port on both addresses conflicts; null means every address.</summary>
    internal static bool Overlaps(IPAddress? a, IPAddress? b) => a is null || b is null || a.Equals(b);
}
