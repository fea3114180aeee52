using System.Collections.Immutable;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Shared.Model;

/// <summary>
/// A setting of services that nodes of older releases do not know. They would ignore it and run something other than what was asked for.
/// </summary>
/// <param name="Name">As it appears in messages: <c>a port on one address</c>.</param>
/// <param name="Since">The first release that has it.</param>
/// <param name="IsUsedBy">Whether a service asks for it.</param>
public sealed record Feature(string Name, Version Since, Func<ServiceSpec, bool> IsUsedBy)
{
    /// <summary>
    /// Returns the service without the setting. Given for settings that older releases ignored with a warning: the cluster goes on doing so
    /// while it has an older node. Null: such a service is refused.
    /// </summary>
    public Func<ServiceSpec, ServiceSpec>? Without { get; init; }
}

/// <summary>
/// Keeps clusters with nodes of different releases correct: a service is refused if it needs a newer release than some node runs.
/// </summary>
public static class Features
{
    private static readonly Version Second = new(0, 2, 0);
    private static readonly Version Third = new(0, 3, 0);
    private static readonly Version Fourth = new(0, 4, 0);
    private static readonly Version Fifth = new(0, 5, 0);
    private static readonly Version Eighth = new(0, 8, 0);
    private static readonly Version Ninth = new(0, 9, 0);
    private static readonly Version Eleventh = new(0, 11, 0);

    /// <summary>A node that does not know it would publish the port on all of its addresses.</summary>
    public static Feature PortsOnOneAddress { get; } = new(
        "a port on one address", Second, spec => spec.EndpointSpec?.Ports.Any(p => !string.IsNullOrEmpty(p.HostIp)) ?? false);

    /// <summary>
    /// Every member that a service's spec has gained since release 0.1.0. A new member adds its line here in the commit that adds it.
    /// </summary>
    public static ImmutableArray<Feature> OfServices { get; } =
    [
        PortsOnOneAddress,
        new("a log driver that sends lines elsewhere", Third,
            spec => spec.TaskTemplate.LogDriver?.Name is LogOptions.Syslog or LogOptions.Gelf or LogOptions.Journald),
        new("a service on its host's bridge and on a network of the cluster", Third,
            spec => spec.TaskTemplate.Networks is [_, _, ..] all && all.Any(n => n.Target == PredefinedNetworks.Bridge)),
        new(
            "syslog over TLS",
            Fifth,
            spec => spec.TaskTemplate.LogDriver is { Name: LogOptions.Syslog } log && RemoteLogOptions.IsEncrypted(log.Options)),
        new("the log driver fluentd", Eighth, spec => spec.TaskTemplate.LogDriver?.Name == LogOptions.Fluentd),
        new("a constraint on node.ip", Ninth,
            spec => spec.TaskTemplate.Placement?.Constraints
                .Any(c => PlacementConstraint.Parse(c, out _)?.Key == NodeAttributes.Address) == true),
        new("a volume of a plugin", Fifth, spec => VolumeDrivers.PluginsOf(spec.TaskTemplate).Any()),
        new("an AppArmor profile", Eleventh,
            spec => AppArmorModes.ProfileOf(spec.TaskTemplate.ContainerSpec?.Privileges) is not (null or AppArmorModes.Unconfined)),
        OfContainers("a privileged service", own => own.Privileged),
        OfContainers("a service with devices of its host", own => own.Devices.Count + own.DeviceCgroupRules.Count > 0),
        OfContainers(
            "a limit of swap or a choice of processors for a service",
            own => own is not { MemorySwap: 0, MemorySwappiness: null, OomKillDisable: false, CpuShares: 0 }
                || !string.IsNullOrEmpty(own.CpusetCpus)),
        OfContainers("a size of /dev/shm for a service", own => own.ShmSize != 0, own => own with { ShmSize = 0 }),
        OfContainers(
            "a service in namespaces of its host",
            own => new[] { own.IpcMode, own.PidMode, own.UtsMode, own.CgroupnsMode }.Any(mode => !string.IsNullOrEmpty(mode)),
            own => own with { IpcMode = null, PidMode = null, UtsMode = null, CgroupnsMode = null }),
    ];

    /// <summary>One problem for each feature of the service that some node does not have.</summary>
    public static IEnumerable<Problem> Missing(ServiceSpec spec, IEnumerable<Node> nodes) =>
        from feature in OfServices
        where feature.IsUsedBy(spec)
        let older = Older(nodes, feature.Since)
        where older.Length > 0
        select new Problem("", $"{feature.Name} needs orch {feature.Since} on every node: upgrade {older} first");

    /// <summary>
    /// Removes the settings that older releases ignored while some node runs such a release, and adds a warning for each.
    /// </summary>
    public static ServiceSpec Fit(ServiceSpec spec, IReadOnlyCollection<Node> nodes, List<string> warnings)
    {
        foreach (var feature in OfServices)
        {
            if (feature.Without is not { } without || !feature.IsUsedBy(spec) || Older(nodes, feature.Since) is not { Length: > 0 } older)
                continue;
            warnings.Add(
                $"{spec.Name}: {feature.Name} needs orch {feature.Since} on every node and is ignored: upgrade {older}, then deploy again");
            spec = without(spec);
        }

        return spec;
    }

    /// <summary>A problem if a network's tunnels are to be encrypted and some node's release would send its packets as they are.</summary>
    public static IEnumerable<Problem> MissingForNetwork(NetworkCreateRequest spec, IEnumerable<Node> nodes)
    {
        if (NetworkEncryption.IsOn(spec.Options) && Older(nodes, Fifth) is { Length: > 0 } older)
            yield return new(
                $"Options.{NetworkEncryption.Option}", $"an encrypted network needs orch {Fifth} on every node: upgrade {older} first");
    }

    /// <summary>
    /// Whether the node said that it runs a release before the given one. A node that has not said anything yet counts as new.
    /// </summary>
    public static bool IsOlder(Node node, Version than) =>
        Version.TryParse(node.Description?.Engine.EngineVersion, out var runs) && runs < than;

    private static string Older(IEnumerable<Node> nodes, Version than) =>
        string.Join(", ", nodes.Where(n => IsOlder(n, than)).Select(n => n.Description!.Hostname).Order(StringComparer.Ordinal));

    private static Feature OfContainers(
        string name, Func<ContainerExtension, bool> isUsedBy, Func<ContainerExtension, ContainerExtension>? without = null) =>
        new(name, Second, spec => spec.TaskTemplate.ContainerSpec?.Orch is { } own && isUsedBy(own))
        {
            Without = without is null ? null : spec => spec with
            {
                TaskTemplate = spec.TaskTemplate with
                {
                    ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Orch = without(spec.TaskTemplate.ContainerSpec.Orch!) },
                },
            },
        };
}
