using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A transport port of the host.</summary>
internal readonly record struct HostPort(PortProtocol Protocol, int Port) : IComparable<HostPort>
{
    public int CompareTo(HostPort other) => (Protocol, Port).CompareTo((other.Protocol, other.Port));

    public override string ToString() => $"{Port}/{(Protocol == PortProtocol.Tcp ? "tcp" : "udp")}";
}

/// <summary>The destination of connections to a host port. A null <paramref name="HostIp"/> means every local address.</summary>
internal sealed record PortTarget(IPAddress? HostIp, int TargetPort, ImmutableArray<IPAddress> Backends)
{
    /// <summary>The port of each backend. Empty if all have <see cref="TargetPort"/>.</summary>
    internal ImmutableArray<int> BackendPorts { get; init; } = [];

    internal static PortTarget From(PublishedPort port) => new(port.HostIp, port.TargetPort, [.. port.Backends.Select(b => b.Address)])
    {
        BackendPorts = port.Backends.All(b => b.TargetPort is null) ? [] : [.. port.Backends.Select(b => b.TargetPort ?? port.TargetPort)],
    };

    public bool Equals(PortTarget? other)
        => other is not null && Equals(HostIp, other.HostIp) && TargetPort == other.TargetPort && Backends.SequenceEqual(other.Backends)
            && BackendPorts.SequenceEqual(other.BackendPorts);

    public override int GetHashCode() => HashCode.Combine(HostIp, TargetPort, Backends.Length);
}

/// <summary>A port and the backends that were removed from it.</summary>
internal readonly record struct LostBackends(HostPort Port, ImmutableHashSet<IPAddress> Backends);

/// <summary>The changes that make the kernel forward the desired ports.</summary>
/// <param name="Add">Ports that had no chain.</param>
/// <param name="Replace">Ports whose chain is rewritten in place.</param>
/// <param name="Remove">Ports that are no longer published.</param>
internal sealed record PortForwardingPlan(
    ImmutableArray<(HostPort Port, ImmutableArray<PortTarget> Targets)> Add,
    ImmutableArray<(HostPort Port, ImmutableArray<PortTarget> Targets)> Replace,
    ImmutableArray<HostPort> Remove)
{
    internal bool IsEmpty => Add.IsEmpty && Replace.IsEmpty && Remove.IsEmpty;

    /// <summary>The changed ports, each with the backends it no longer has.</summary>
    internal ImmutableArray<LostBackends> Lost(ForwardedPorts actual, ForwardedPorts desired) =>
    [
        .. Add.Select(change => change.Port).Concat(Replace.Select(change => change.Port)).Concat(Remove)
            .Select(port => new LostBackends(port, [.. Backends(actual, port).Except(Backends(desired, port))])),
    ];

    internal static PortForwardingPlan Diff(ForwardedPorts actual, ForwardedPorts desired) => new(
        Add: [.. desired.Where(port => !actual.ContainsKey(port.Key)).Select(port => (port.Key, port.Value))],
        Replace: [.. desired.Where(port => actual.TryGetValue(port.Key, out var now) && !now.SequenceEqual(port.Value))
            .Select(port => (port.Key, port.Value))],
        Remove: [.. actual.Keys.Where(port => !desired.ContainsKey(port))]);

    /// <summary>
    /// All ports that the host must forward. If a container and a service publish a port on the same address, the container gets it. A
    /// target for one host address comes before the one for all addresses. A port whose backends have only the other family is left to
    /// <see cref="PortRelayPlan"/>.
    /// </summary>
    internal static ForwardedPorts Desired(
        IEnumerable<(IPAddress Container, BoundPort Port)> containers, IEnumerable<PublishedPort> services,
        AddressFamily family = AddressFamily.InterNetwork)
    {
        var ports = new SortedDictionary<HostPort, List<PortTarget>>();
        foreach (var (container, port) in containers.Where(one => one.Container.AddressFamily == family && IsOn(one.Port.HostIp)))
            Targets(new HostPort(port.Protocol, port.HostPort)).Add(new PortTarget(port.HostIp, port.ContainerPort, [container]));
        foreach (var service in services.Where(service => IsOn(service.HostIp)))
        {
            var backends = service.Backends.RemoveAll(backend => backend.Address.AddressFamily != family);
            if (backends.IsEmpty && (family == AddressFamily.InterNetworkV6 || !service.Backends.IsEmpty))
                continue;
            var targets = Targets(new HostPort(service.Protocol, service.Port));
            if (!targets.Exists(target => Equals(target.HostIp, service.HostIp)))
                targets.Add(PortTarget.From(backends == service.Backends ? service : service with { Backends = backends }));
        }

        return ports.ToImmutableSortedDictionary(
            port => port.Key, port => port.Value.OrderBy(target => target.HostIp is null).ToImmutableArray());

        bool IsOn(IPAddress? hostIp) => hostIp is null || (hostIp.AddressFamily == family && !hostIp.Equals(IPAddress.IPv6Loopback));

        List<PortTarget> Targets(HostPort key)
        {
            if (!ports.TryGetValue(key, out var list))
                ports.Add(key, list = []);
            return list;
        }
    }

    /// <summary>The TCP ports that have several backends.</summary>
    internal static ImmutableHashSet<HostPort> Shared(ForwardedPorts ports) =>
        [.. ports.Where(port => port.Key.Protocol == PortProtocol.Tcp && port.Value.Any(target => target.Backends.Length > 1))
            .Select(port => port.Key)];

    internal static IEnumerable<IPAddress> Backends(ForwardedPorts ports, HostPort port)
        => ports.TryGetValue(port, out var targets) ? targets.SelectMany(target => target.Backends) : [];
}
