using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Scheduling;
using Orchestrator.Shared.Model.Validation;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>The capabilities of release 0.10.0.</summary>
public static partial class ClusterCapabilities
{
    private static readonly Version Release10 = new(0, 10, 0);

    /// <summary>The cluster's own writes to a node or a service do not outdate the version that a client has read.</summary>
    public static ClusterCapability StableVersions { get; } = Add(new("a version that only clients change", Release10, Managers));

    /// <summary>Specs are compared by their meaning, so an equivalent spec replaces no task.</summary>
    public static ClusterCapability EquivalentSpecs { get; } = Add(new("the comparison of equivalent specs", Release10, Managers));

    /// <summary>Older leaders do not replace a task without an ingress address when its service starts to publish a port.</summary>
    public static ClusterCapability IngressOnDemand { get; } = Add(new("a task without an ingress address", Release10, Managers));

    /// <summary>A task's status holds the ports on which it listens, and whether its network's addresses were taken.</summary>
    public static ClusterCapability TaskNetworkStatus { get; } = Add(new("a task's network status", Release10, Managers));

    public static ClusterCapability ProblemMembers { get; } = Add(new("a problem that names its member", Release10, Managers));
    public static ClusterCapability BridgeServices { get; } = Add(new("a service on the network bridge", Release10, Managers));
    public static ClusterCapability CustomIngress { get; } = Add(new("a custom ingress network", Release10, Managers));
    public static ClusterCapability CustomIpam { get; } = Add(new("a second subnet or an auxiliary address", Release10, Managers));
    public static ClusterCapability NodeLossTimeout { get; } = Add(new("a timeout for silent nodes", Release10, Managers));
    public static ClusterCapability AuditTrail { get; } = Add(new("the audit trail", Release10, Managers));
    public static ClusterCapability Registry { get; } = Add(new("the cluster's registry", Release10, Managers));
    public static ClusterCapability RegistryServer { get; } = Add(new("serving the cluster's registry", Release10, OneNode));
    public static ClusterCapability MultipleRanges { get; } = Add(new("a network with several ranges", Release10, AllNodes));
    public static ClusterCapability EncryptedNetworks { get; } = Add(new("an encrypted network", Release10, AllNodes));

    /// <summary>An older node would publish the port on all of its addresses.</summary>
    public static ClusterCapability PortsOnOneAddress { get; } = Add(new("a port on one address", Release10, AllNodes)
    {
        IsUsedBy = spec => spec.EndpointSpec?.Ports.Any(p => !string.IsNullOrEmpty(p.HostIp)) ?? false,
    });

    public static ClusterCapability RemoteLogs { get; } = Add(new("a log driver that sends lines elsewhere", Release10, AllNodes)
    {
        IsUsedBy = spec =>
            spec.TaskTemplate.LogDriver?.Name is LogOptions.Syslog or LogOptions.Gelf or LogOptions.Journald or LogOptions.Fluentd,
    });

    public static ClusterCapability BridgeAndOverlay { get; } = Add(
        new("a service on its host's bridge and on a network of the cluster", Release10, AllNodes)
        {
            IsUsedBy = spec => spec.TaskTemplate.Networks is [_, _, ..] all && all.Any(n => n.Target == PredefinedNetworks.Bridge),
        });

    public static ClusterCapability AddressConstraints { get; } = Add(new("a constraint on node.ip", Release10, AllNodes)
    {
        IsUsedBy = spec =>
            spec.TaskTemplate.Placement?.Constraints.Any(c => PlacementConstraint.Parse(c, out _)?.Key == NodeAttributes.Address) == true,
    });

    public static ClusterCapability PluginVolumes { get; } = Add(new("a volume of a plugin", Release10, AllNodes)
    {
        IsUsedBy = spec => VolumeDrivers.PluginsOf(spec.TaskTemplate).Any(),
    });

    public static ClusterCapability PrivilegedServices { get; } = Add(new("a privileged service", Release10, AllNodes)
    {
        IsUsedBy = spec => Extension(spec).Privileged,
    });

    public static ClusterCapability HostDevices { get; } = Add(new("a service with devices of its host", Release10, AllNodes)
    {
        IsUsedBy = spec => Extension(spec) is not { Devices.Count: 0, DeviceCgroupRules.Count: 0 },
    });

    public static ClusterCapability SwapAndCpuLimits { get; } = Add(
        new("a limit of swap or a choice of processors for a service", Release10, AllNodes)
        {
            IsUsedBy = spec => Extension(spec)
                is not { MemorySwap: 0, MemorySwappiness: null, OomKillDisable: false, CpuShares: 0, CpusetCpus: null or "" },
        });

    public static ClusterCapability ShmSize { get; } = Add(new("a size of /dev/shm for a service", Release10, AllNodes)
    {
        IsUsedBy = spec => Extension(spec).ShmSize != 0,
        Remove = spec => With(spec, Extension(spec) with { ShmSize = 0 }),
    });

    public static ClusterCapability HostNamespaces { get; } = Add(new("a service in namespaces of its host", Release10, AllNodes)
    {
        IsUsedBy = spec =>
            Extension(spec) is not { IpcMode: null or "", PidMode: null or "", UtsMode: null or "", CgroupnsMode: null or "" },
        Remove = spec => With(spec, Extension(spec) with { IpcMode = null, PidMode = null, UtsMode = null, CgroupnsMode = null }),
    });
}
