using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The ports that the kernel forwards in one family, with the inputs from which they were planned.</summary>
/// <param name="Balanced">The TCP ports that have several backends.</param>
/// <param name="OfContainers">The ports that containers publish.</param>
internal sealed record PortTable(
    ForwardedPorts Ports, ImmutableHashSet<HostPort> Balanced, ImmutableArray<PublishedPort> Services,
    ImmutableArray<HostPort> OfContainers)
{
    internal static PortTable Empty { get; } = new(ForwardedPorts.Empty, [], [], []);

    /// <summary>The number of targets without a backend, whose connections the host refuses.</summary>
    internal int RefusedCount { get; private init; }

    /// <summary>Plans the ports of containers again, and of the services' ports only those that have changed.</summary>
    internal (PortTable Table, PortForwardingPlan Plan) After(
        IReadOnlyList<(IPAddress Container, BoundPort Port)> containers, ImmutableArray<PublishedPort> services, AddressFamily family)
    {
        ImmutableArray<HostPort> ofContainers = [.. containers.Select(one => new HostPort(one.Port.Protocol, one.Port.HostPort))];
        HashSet<HostPort> changed =
            [.. new ListDiff<PublishedPort>(Services, services).Changed.Select(ServicePortPlan.Key), .. OfContainers, .. ofContainers];
        var actual = changed.Where(Ports.ContainsKey).ToImmutableSortedDictionary(port => port, port => Ports[port]);
        var desired = PortForwardingPlan.Desired(containers, ServicePortPlan.On(services, changed), family);
        var plan = PortForwardingPlan.Diff(actual, desired);
        var (wasBalanced, balanced) = (PortForwardingPlan.Shared(actual), PortForwardingPlan.Shared(desired));
        return (
            new(Ports.RemoveRange(plan.Remove).SetItems(desired), Balanced.Except(wasBalanced.Except(balanced)).Union(balanced), services,
                ofContainers)
            {
                RefusedCount = RefusedCount - CountRefused(actual) + CountRefused(desired),
            },
            plan);
    }

    private static int CountRefused(ForwardedPorts ports) => ports.Values.Sum(targets => targets.Count(target => target.Backends.IsEmpty));
}
