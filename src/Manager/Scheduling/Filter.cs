using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// A scheduler filter: one reason why a node can't take a task, and its message: in Swarm's words, which users know, followed by the
/// details.
/// </summary>
/// <param name="Passes">Whether the node passes this filter.</param>
/// <param name="Explain">The message for the number of nodes that did not pass.</param>
internal sealed record Filter(Func<ServiceTask, Candidate, bool> Passes, Func<ServiceTask, int, string> Explain)
{
    /// <summary>In the order of checking: a node is counted at the first filter that refuses it.</summary>
    internal static ImmutableArray<Filter> All { get; } =
    [
        new(IsReady, (_, n) => n == 1 ? "1 node not available for new tasks" : $"{n} nodes not available for new tasks"),
        new(KnowsFeatures, (_, n) => $"an older release on {Nodes(n)}, which lacks a feature that the service needs"),
        new(HasResources, (task, n) => $"insufficient resources on {Nodes(n)}{Wanted(task)}"),
        new((task, node) => PlacementConstraint.AllHold(task.Spec.Placement, node.Node),
            (task, n) =>
                $"scheduling constraints not satisfied on {Nodes(n)}: {string.Join(", ", task.Spec.Placement?.Constraints ?? [])}"),
        new((task, node) => VolumeDrivers.PluginsOf(task.Spec).All(plugin => VolumeDrivers.Has(node.Node.Description, plugin)),
            (task, n) => $"missing plugin on {Nodes(n)}: {string.Join(", ", VolumeDrivers.PluginsOf(task.Spec))}"),
        new((task, node) => HasPlatform(task, node.Node), (_, n) => $"unsupported platform on {Nodes(n)}"),
        new((task, node) => !task.HostPorts.Any(node.HasHostPort), (task, n) => $"host-mode port already in use on {Nodes(n)}: {string.Join(", ", task.HostPorts.Select(p => string.Create(CultureInfo.InvariantCulture, $"{p.PublishedPort}/{p.Protocol}")))}"),
        new((task, node) => task.NetworksAttachments.All(a => node.Knows(a.NetworkId)),
            (_, n) => $"an older release on {Nodes(n)}, which does not support networks with several subnets"),
        new((task, node) => task.NetworksAttachments.All(a => node.CanEncrypt(a.NetworkId)),
            (_, n) => $"encrypted networks not possible on {Nodes(n)}, whose kernel has no IPsec"),
        new((task, node) => task.NetworksAttachments.All(a => node.CanHave(a.NetworkId)),
            (task, n) => $"network's addresses already in use on {Nodes(n)}: {Subnets(task)}"),
        new(IsBelowMaxReplicas, (_, _) => "max replicas per node limit exceed"),
    ];

    private static string Nodes(int count) => count == 1 ? "1 node" : $"{count} nodes";

    private static string Subnets(ServiceTask task) =>
        string.Join(
            ", ", task.NetworksAttachments.SelectMany(a => a.Addresses).Select(Ipv4Subnet.FromHostAddress).OfType<Ipv4Subnet>().Distinct());

    private static string Wanted(ServiceTask task)
    {
        var reserved = task.Spec.Resources?.Reservations ?? new();
        var cpus = reserved.NanoCpus == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{reserved.NanoCpus / 1e9m:0.###} CPUs");
        var memory = reserved.MemoryBytes == 0
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"{reserved.MemoryBytes / 1048576m:0.###} MiB of memory");
        return $": {string.Join(" and ", new[] { cpus, memory }.Where(w => w is not null))} wanted by each task";
    }

    private static bool IsReady(ServiceTask task, Candidate node) =>
        node.Node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };

    /// <summary>
    /// A service that needs a newer release is refused while there is an older node. An older node that joins later gets none of its tasks.
    /// </summary>
    private static bool KnowsFeatures(ServiceTask task, Candidate node) =>
        !node.IsOlder || ServiceCapabilities.AreSupportedBy(
            node.Node, new() { TaskTemplate = task.Spec, EndpointSpec = new() { Ports = task.HostPorts } });

    private static bool HasResources(ServiceTask task, Candidate node)
    {
        var reserved = task.Spec.Resources?.Reservations ?? new();
        return (reserved.NanoCpus == 0 || reserved.NanoCpus <= node.FreeNanoCpus)
            && (reserved.MemoryBytes == 0 || reserved.MemoryBytes <= node.FreeMemory);
    }

    internal static bool HasPlatform(ServiceTask task, Node node)
    {
        var platforms = task.Spec.Placement?.Platforms ?? [];
        var own = node.Description?.Platform ?? new();
        return platforms.Count == 0 || platforms.Any(p =>
            (p.Os.Length == 0 || Same(p.Os, own.Os)) && (p.Architecture.Length == 0
                || Same(HostPlatform.ImageArchitecture(p.Architecture), HostPlatform.ImageArchitecture(own.Architecture))));
    }

    private static bool IsBelowMaxReplicas(ServiceTask task, Candidate node) =>
        task.Spec.Placement?.MaxReplicas is not ({ } max and > 0) || (ulong)node.TasksOf(task.ServiceId) < max;

    private static bool Same(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
