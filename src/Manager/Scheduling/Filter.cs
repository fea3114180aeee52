using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Manager.Preemption.Scheduling;
using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Scheduling;

/// <summary>Whether a node can take one more task, in one respect.</summary>
/// <param name="tasksOfService">The number of live tasks of the task's service that the node has.</param>
internal delegate bool NodeTest(Candidate node, int tasksOfService);

/// <summary>
/// A scheduler filter: one reason why a node can't take a task, and its message: in Swarm's words, which users know, followed by the
/// details.
/// </summary>
/// <param name="Prepare">The tests that a node must pass for the task; none if the task needs nothing of this kind.</param>
/// <param name="Explain">The message for the nodes that did not pass.</param>
internal sealed record Filter(
    Func<ServiceTask, CandidateSet, IEnumerable<NodeTest>> Prepare, Func<ServiceTask, IReadOnlyList<Node>, string> Explain)
{
    /// <summary>The rest of the message, if it depends on more than the task and the nodes.</summary>
    internal Func<ServiceTask, IReadOnlyList<Node>, CandidateSet, string>? Details { get; init; }

    /// <summary>The cause of a task's wait if this filter refuses the most nodes.</summary>
    internal ProblemType Cause { get; init; } = ProblemTypes.TaskUnplaced;

    /// <summary>A preemption can make a node pass this filter.</summary>
    internal bool IsRoom { get; init; }

    internal bool KeepsStandbyRoom { get; init; }

    /// <summary>In the order of checking: a node is counted at the first filter that refuses it.</summary>
    internal static ImmutableArray<Filter> All { get; } =
    [
        new(IsAvailable, (_, n) => $"{Nodes(n)} not available for new tasks")
            { Cause = ProblemTypes.TaskNodesUnavailable },
        new(HasResources, (task, n) => $"insufficient resources on {Nodes(n)}{Wanted(task, n)}")
        {
            Details = (_, n, set) => PreemptionRules.NameStuck(set.State, n), Cause = ProblemTypes.TaskLacksResources, IsRoom = true,
        },
        new(HasGenericResources, (task, n) => $"insufficient resources on {Nodes(n)}: {WantedUnits(task, n)}")
            { Cause = ProblemTypes.TaskLacksResources, IsRoom = true },
        new(MeetsConstraints, (task, n) => $"scheduling constraints not satisfied on {Nodes(n)}: {Unmet(task, n)}")
            { Cause = ProblemTypes.TaskConstraintsUnmet },
        new(HasPlugins, (task, n) => $"missing plugin on {Nodes(n)}: {string.Join(", ", VolumeDrivers.PluginsOf(task.Spec))}")
            { Cause = ProblemTypes.TaskPluginMissing },
        new(MountsSharedFolders, (_, n) => $"no GlusterFS for shared folders on {Nodes(n)}: {SharedFolderMounts.InstallAdvice}"),
        new(ExternalVolumeFit.Tests, (_, n) => $"missing external volume on {Nodes(n)}") { Details = ExternalVolumeFit.Explain },
        new((task, set) => set.ClusterVolumes.Tests(task), (_, n) => $"cluster volume not available on {Nodes(n)}")
        {
            Details = (task, n, set) => $": {set.ClusterVolumes.Explain(task, n)}",
        },
        new(HasPlatform, (_, n) => $"unsupported platform on {Nodes(n)}") { Cause = ProblemTypes.TaskPlatformUnsupported },
        new(HasFreePorts, (task, n) => $"host-mode port already in use on {Nodes(n)}: {Ports(task)}")
            { Cause = ProblemTypes.TaskPortTaken },
        new(HasIpsecAddress, (_, n) => $"encrypted networks not possible on {Nodes(n)}, whose address is translated, shared or IPv6"),
        new(CanEncrypt, (_, n) => $"encrypted networks not possible on {Nodes(n)}, whose kernel has no IPsec"),
        new(CanHaveNetworks, (task, n) => $"network's addresses already in use on {Nodes(n)}: {Subnets(task)}"),
        new(IsBelowMaxReplicas, (_, _) => "max replicas per node limit exceed") { Cause = ProblemTypes.TaskReplicaLimit },
        new(AffinityFit.Tests, (_, n) => $"placement not satisfied on {Nodes(n)}")
        {
            Details = (task, n, set) => $": {AffinityFit.Explain(task, n, set)}", Cause = ProblemTypes.TaskAffinityUnmet,
        },
        new(StandbyRoom.Tests, (_, n) => $"room is kept for a failover on {Nodes(n)}, unless the job has \"priority: low\"")
            { Cause = ProblemTypes.TaskLacksResources, IsRoom = true, KeepsStandbyRoom = true },
    ];

    private static IEnumerable<NodeTest> IsAvailable(ServiceTask task, CandidateSet nodes)
    {
        var restartNode = TaskVolumes.FindRestartNode(nodes.State, task);
        return [(node, _) => node.IsAvailable || node.Node.Id == restartNode];
    }

    private static string Nodes(IReadOnlyList<Node> nodes) => nodes.Count == 1 ? "1 node" : $"{nodes.Count} nodes";

    /// <summary>The constraints that at least one of the nodes does not satisfy.</summary>
    private static string Unmet(ServiceTask task, IReadOnlyList<Node> nodes) => string.Join(
        ", ",
        (task.Spec.Placement?.Constraints ?? []).Where(text => PlacementConstraint.Parse(text, out _) is not { } constraint
            || !nodes.All(constraint.Holds)));

    private static string Ports(ServiceTask task) =>
        string.Join(", ", task.HostPorts.Select(p => string.Create(CultureInfo.InvariantCulture, $"{p.PublishedPort}/{p.Protocol}")));

    private static string Subnets(ServiceTask task) =>
        string.Join(
            ", ", task.NetworksAttachments.SelectMany(a => a.Addresses).Select(IpSubnet.FromHostAddress).OfType<IpSubnet>().Distinct());

    /// <summary>Names the nodes' sizes. Their free resources change with every task, and each new text is a log entry.</summary>
    private static string Wanted(ServiceTask task, IReadOnlyList<Node> nodes)
    {
        var wanted = task.Spec.Resources?.Reservations ?? new();
        var sizes = nodes.Select(node => node.Description?.Resources ?? new()).ToList();
        var max = Amounts(sizes.Max(size => size.NanoCpus), sizes.Max(size => size.MemoryBytes));
        var isReserved = sizes.Exists(size => size.NanoCpus >= wanted.NanoCpus && size.MemoryBytes >= wanted.MemoryBytes);
        var reason = isReserved ? "other tasks reserve too much of a node's" : nodes.Count == 1 ? "it has" : "they have at most";
        return $": {Amounts(wanted.NanoCpus, wanted.MemoryBytes)} wanted by each task, but {reason} {max}";

        string Amounts(long nanoCpus, long bytes)
        {
            var cpus = string.Create(CultureInfo.InvariantCulture, $"{nanoCpus / 1e9m:0.###} CPU{(nanoCpus == 1e9m ? "" : "s")}");
            var memory = bytes >= 1L << 30
                ? string.Create(CultureInfo.InvariantCulture, $"{bytes / 1073741824m:0.##} GiB of memory")
                : string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576m:0.###} MiB of memory");
            return wanted.NanoCpus == 0 ? memory : wanted.MemoryBytes == 0 ? cpus : $"{cpus} and {memory}";
        }
    }

    private static string WantedUnits(ServiceTask task, IReadOnlyList<Node> nodes)
    {
        var demands = ResourceDemand.From(task.Spec);
        var held = nodes.Count(
            node => GenericResourcePlan.Assign(demands, node.Description?.Resources.GenericResources ?? [], []) is not null);
        var reason = held == 0 ? nodes.Count == 1 ? "it does not have that" : "they do not have that"
            : held == nodes.Count ? "other tasks hold too many"
            : $"other tasks hold too many on {held} of them, and the rest do not have that";
        return $"{string.Join(", ", demands)} wanted by each task, but {reason}";
    }

    private static IEnumerable<NodeTest> HasResources(ServiceTask task, CandidateSet set)
    {
        if (task.Spec.Resources?.Reservations is { NanoCpus: not 0 and var cpus })
            yield return (node, _) => cpus <= node.FreeNanoCpus;
        if (task.Spec.Resources?.Reservations is { MemoryBytes: not 0 and var memory })
            yield return (node, _) => memory <= node.FreeMemory;
    }

    private static IEnumerable<NodeTest> HasGenericResources(ServiceTask task, CandidateSet set) =>
        ResourceDemand.AreIn(task.Spec) && ResourceDemand.From(task.Spec) is var demands
            ? [(node, _) => node.ChooseResources(demands) is not null]
            : [];

    /// <summary>No node satisfies a constraint that cannot be parsed.</summary>
    private static IEnumerable<NodeTest> MeetsConstraints(ServiceTask task, CandidateSet set) =>
        from text in task.Spec.Placement?.Constraints ?? []
        let constraint = PlacementConstraint.Parse(text, out _)
        let values = constraint is null ? null : set.Cache.Attribute(constraint.Key)
        select Cached(set, "constraint", text, node => constraint?.HoldsFor(values![node]) ?? false);

    private static IEnumerable<NodeTest> HasPlugins(ServiceTask task, CandidateSet set) =>
        from plugin in VolumeDrivers.PluginsOf(task.Spec)
        select Cached(set, "plugin", plugin, node => VolumeDrivers.Has(node.Node.Description, plugin));

    private static IEnumerable<NodeTest> MountsSharedFolders(ServiceTask task, CandidateSet set) =>
        SharedFolderMounts.AreMountedBy(task.Spec) ? [(node, _) => SharedFolderRules.HasProgram(node.Node)] : [];

    private static IEnumerable<NodeTest> HasPlatform(ServiceTask task, CandidateSet set)
    {
        if (task.Spec.Placement?.Platforms is not { Count: > 0 } platforms)
            return [];
        var names = NodeCache.Join(platforms.SelectMany(p => (string[])[p.Os, p.Architecture]));
        return [Cached(set, "platforms", names, node => NodeFit.HasPlatform(platforms, node.Node))];
    }

    private static IEnumerable<NodeTest> HasFreePorts(ServiceTask task, CandidateSet set) =>
        task.HostPorts.Count == 0 ? [] : [(node, _) => !node.HasAnyHostPort(task.HostPorts)];

    private static IEnumerable<NodeTest> HasIpsecAddress(ServiceTask task, CandidateSet set) =>
        from network in Networks(task, set)
        where NetworkEncryption.IsOn(network.Options)
        select Cached(
            set, "IPsec address", network.Id.Value, node => EncryptedNetworks.HasIpsecAddress(node.Node) || set.State.Nodes.Count == 1);

    private static IEnumerable<NodeTest> CanEncrypt(ServiceTask task, CandidateSet set) =>
        from network in Networks(task, set)
        where NetworkEncryption.IsOn(network.Options)
        select Cached(set, "encryption", network.Id.Value, node => EncryptedNetworks.CanHave(set.State, node.Node, network));

    private static IEnumerable<NodeTest> CanHaveNetworks(ServiceTask task, CandidateSet set) =>
        from network in Networks(task, set)
        let contested = set.Networks.FindContested(network)
        where contested.Count > 0
        select Cached(set, "addresses", network.Id.Value, node => set.Networks.CanHave(node.Node, network.Id, contested));

    private static IEnumerable<NodeTest> IsBelowMaxReplicas(ServiceTask task, CandidateSet set) =>
        task.Spec.Placement?.MaxReplicas is { } max and > 0 ? [(_, tasksOfService) => (ulong)tasksOfService < max] : [];

    /// <summary>The task's networks, without the hosts' own ones.</summary>
    private static IEnumerable<Network> Networks(ServiceTask task, CandidateSet set) =>
        task.NetworksAttachments.Select(a => set.State.Networks.GetValueOrDefault(a.NetworkId)).OfType<Network>();

    private static NodeTest Cached(CandidateSet set, string kind, string subject, Func<Candidate, bool> holds)
    {
        var results = set.Cache.Condition(kind, subject, holds);
        return (node, _) => results[node];
    }
}
