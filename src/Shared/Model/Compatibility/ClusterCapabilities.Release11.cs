using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Scheduling;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Model.Templates;
using Orchestrator.Shared.Model.Validation;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>The capabilities of the releases up to 0.11.0.</summary>
public static partial class ClusterCapabilities
{
    private static readonly Version Release10 = new(0, 10, 0), Release11 = new(0, 11, 0);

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

    public static ClusterCapability NodeConditions { get; } = Add(new("a node's conditions", Release11, Managers)
    {
        StoredProperties = ["Node.Status.Conditions", "FirstNode.Status.Conditions", "(kind=node-register).Conditions"],
    });

    /// <summary>A service keeps the registry login of its previous spec, for that spec's tasks and for a rollback.</summary>
    public static ClusterCapability PreviousLogins { get; } = Add(new("a service's previous registry login", Release11, Managers)
    {
        StoredProperties = ["RegistryLogin.Previous"],
    });

    /// <summary>A template holds the digest that the manager found for its image's tag.</summary>
    public static ClusterCapability ImageDigests { get; } = Add(new("a digest beside an image's name", Release11, Managers)
    {
        StoredProperties = ["TaskTemplate.ImageDigest", "Spec.ImageDigest"],
    });

    public static ClusterCapability History { get; } = Add(new("a rollback to a version of the history", Release11, Managers)
    {
        StoredProperties = ["(kind=service-restore)", "(kind=stack-restore)", "snapshot.ServiceHistory", "snapshot.StackHistory"],
    });

    public static ClusterCapability PayloadVersions { get; } = Add(new("new data for a secret or config", Release11, Managers)
    {
        StoredProperties = ["(kind=payload-replace)", "snapshot.RetiredPayload"],
    });

    /// <summary>The cluster keeps a record of each local volume that belongs to slots.</summary>
    public static ClusterCapability OwnedVolumes { get; } = Add(new("a volume that belongs to a slot", Release11, Managers)
    {
        StoredProperties =
        [
            "snapshot.OwnedVolume", "Orchestration.VolumeData", "(kind=volumes-edit)", "(kind=volumes-report)", "(kind=volume-move)",
            "(kind=volume-abandon)", "(kind=volume-backup)", "(kind=volume-restore)",
        ],
    });

    /// <summary>An older node reports no epoch, and neither sends nor receives a copy.</summary>
    public static ClusterCapability VolumeRoles { get; } = Add(new("copying a volume", Release11, OneNode));

    public static ClusterCapability DirectNetworks { get; } =
        Add(new("a network of the cluster with macvlan or --config-from", Release11, AllNodes));

    public static ClusterCapability ConfigFrom { get; } = Add(new("a network with each node's own settings", Release11, Managers));

    public static ClusterCapability NetworkProbes { get; } = Add(new("a probe of the network", Release11, OneNode));

    /// <summary>A service remembers the nodes of its slots' local volumes when their tasks are deleted.</summary>
    public static ClusterCapability VolumeLocations { get; } = Add(new("the locations of local volumes", Release11, Managers)
    {
        StoredProperties = ["Service.VolumeLocations"],
    });

    /// <summary>An older manager takes a volume's settings for plain labels, and replaces the tasks when they change.</summary>
    public static ClusterCapability VolumeSettings { get; } = Add(
        new("a volume that follows, or has copies or backups", Release11, Managers));

    /// <summary>The cluster keeps the certificates of routes, its accounts at ACME authorities, and a CA for private names.</summary>
    public static ClusterCapability SiteCertificates { get; } = Add(new("a certificate for a route", Release11, Managers)
    {
        StoredProperties =
        [
            "snapshot.SiteCertificate", "snapshot.AcmeAccount", "snapshot.PrivateCa", "(kind=certificates-edit)", "(kind=private-ca-set)",
        ],
    });

    /// <summary>An older leader would start a prepared task beside the one that it is to follow.</summary>
    public static ClusterCapability Handovers { get; } = Add(new("a task that is prepared before the old one stops", Release11, Managers)
    {
        StoredProperties = ["Handover"],
    });

    /// <summary>An older leader would stop a moved task's replacement as unneeded.</summary>
    public static ClusterCapability Rebalancing { get; } = Add(new("rebalancing", Release11, Managers)
    {
        StoredProperties =
        [
            "(kind=rebalance-begin)", "(kind=rebalance-cancel)", "(kind=rebalance-advance)", "snapshot.Rebalance",
            "Orchestration.Rebalance", "Relief.Target", "Relief.Reason",
        ],
    });

    /// <summary>An older leader removes every slot whose number is above the number of replicas.</summary>
    public static ClusterCapability SlotGaps { get; } = Add(new("the choice of the slots to remove", Release11, Managers));

    /// <summary>The refusal to remove the ingress network has Docker's words.</summary>
    public static ClusterCapability IngressRefusals { get; } = Add(new("another refusal for the ingress network", Release11, Managers));

    public static ClusterCapability WireGuard { get; } = Add(new("encrypting all traffic between nodes", Release11, AllNodes));

    /// <summary>The cluster keeps the state of its encryption, and knows which nodes can only call out.</summary>
    public static ClusterCapability WireGuardRecords { get; } = Add(new("the state of the encryption between nodes", Release11, Managers)
    {
        StoredProperties =
        [
            "(kind=wireguard-advance)", "Spec.WireGuard", "Swarm.WireGuard", "Description.WireGuard", "Description.CallsOut",
            "WireGuardAddr",
        ],
    });

    public static ClusterCapability SwarmBackups { get; } =
        Add(new("a repository for the swarm's backups", Release11, Managers) { StoredProperties = ["Spec.Backup"] });

    public static ClusterCapability Notifications { get; } = Add(new("a receiver of alerts", Release11, Managers)
    {
        StoredProperties =
            ["Spec.Notifications", "snapshot.Alert", "snapshot.Notification", "(kind=alerts-edit)", "(kind=notification-confirm)"],
    });

    public static ClusterCapability NodePenalties { get; } =
        Add(new("the memory of nodes' failures", Release11, Managers) { StoredProperties = ["Penalties"] });

    /// <summary>Apply measures a task's run by its node's clock, and leaves the start of a rollback to the leader's.</summary>
    public static ClusterCapability SingleClockDurations { get; } =
        Add(new("a duration by one clock", Release11, Managers) { StoredProperties = ["Status.RanFor"] });

    /// <summary>An update survives changes that leave its tasks alone, and slots that it has not reached keep their template.</summary>
    public static ClusterCapability ResumableUpdates { get; } = Add(new("pausing, resuming or promoting an update", Release11, Managers)
    {
        StoredProperties = ["(kind=service-control-update)", "Service.UpdatesPaused", "IsResumed", "ResumedAt", "TemplateOf"],
    });

    public static ClusterCapability Canaries { get; } = Add(new("a canary", Release11, Managers)
    {
        IsUsedBy = spec => CanaryOptions.Effective(spec) is not null,
        StoredProperties = ["Orch.Canary", "CanarySince", "IsPromoted"],
    });

    /// <summary>An older manager takes the labels of a schedule for plain ones, and runs the job at its deploy.</summary>
    public static ClusterCapability Schedules { get; } = Add(new("a scheduled or requested run of a job", Release11, Managers)
    {
        IsUsedBy = spec => ScheduleOptions.Effective(spec) is not null,
        StoredProperties =
        [
            "Orch.Schedule", "Service.ScheduleStatus", "Task.Run", "(kind=job-run)", "(kind=schedule-advance)", "(kind=run-start)",
            "(kind=run-end)",
        ],
    });

    /// <summary>An older manager takes the labels of autoscaling for plain ones, and counts the replicas of the spec.</summary>
    public static ClusterCapability Autoscaling { get; } = Add(new("autoscaling", Release11, Managers)
    {
        IsUsedBy = spec => AutoscaleOptions.Effective(spec) is not null,
        StoredProperties = ["Orch.Autoscale", "Service.AutoscaleStatus", "(kind=service-autoscale)"],
    });

    /// <summary>An older node runs the tasks of autoscaled services, and they count with the mean load of the others.</summary>
    public static ClusterCapability LoadSamples { get; } = Add(new("samples of a task's load", Release11, OneNode));

    /// <summary>A node's description holds the memory that its cgroup allows the daemon.</summary>
    public static ClusterCapability HeapLimits { get; } = Add(new("a daemon's limit of memory", Release11, Managers)
    {
        StoredProperties = ["Description.HeapLimitBytes"],
    });

    /// <summary>The managers give a number to a node whose data address is translated, shared or IPv6. An older node gets none.</summary>
    public static ClusterCapability NodeNumbers { get; } = Add(new("a node's number", Release11, Managers)
    {
        StoredProperties =
            ["Node.Number", "FirstNode.Number", "Node.BoundAddr", "FirstNode.BoundAddr", "(kind=node-register).BoundAddress"],
    });

    /// <summary>An older node keeps the MTU of its own link, so its packets would not reach containers with a smaller one.</summary>
    public static ClusterCapability PathMtus { get; } =
        Add(new("the MTU of a node's paths", Release11, Managers) { StoredProperties = ["Description.TunnelMTU"] });

    /// <summary>A task's status names the published ports on which its program does not listen.</summary>
    public static ClusterCapability PortMismatches { get; } =
        Add(new("a task's closed ports", Release11, Managers) { StoredProperties = ["Status.PortMismatch"] });

    /// <summary>A changed target port of the routing mesh replaces the tasks, and the old ones keep the former target.</summary>
    public static ClusterCapability FormerPorts { get; } =
        Add(new("a former target port", Release11, Managers) { StoredProperties = ["Service.FormerPorts"] });

    /// <summary>An older node sends a published port's connections to the same target port on all backends.</summary>
    public static ClusterCapability TargetsByVersion { get; } = Add(new("several targets of a published port", Release11, OneNode));

    /// <summary>A command that is too large for one log entry is written in several.</summary>
    public static ClusterCapability CommandParts { get; } = Add(new("a change in several log entries", Release11, Managers)
    {
        StoredProperties = ["(kind=part-add)", "(kind=parts-apply)", "(kind=parts-discard)", "snapshot.CommandPart"],
    });

    /// <summary>A task's status tells the wait for a listener from the wait for a health check, which also holds back names.</summary>
    public static ClusterCapability ListenerStatus { get; } = Add(new("a task that waits for a listener", Release11, Managers)
    {
        StoredProperties = ["Status.AwaitsListener"],
    });

    /// <summary>A stack deploy that only states or drops the update order is stored.</summary>
    public static ClusterCapability ExplicitUpdateOrder { get; } = Add(new("an explicit update order", Release11, Managers));

    /// <summary>An older node uses any login of a service for all tasks of that service, whatever their registry.</summary>
    public static ClusterCapability LoginsPerRegistry { get; } = Add(new("a login for one registry", Release11, OneNode));

    /// <summary>An older node reports no CSI plugin, and so gets no task with such a volume.</summary>
    public static ClusterCapability ClusterVolumes { get; } = Add(new("a cluster volume", Release11, Managers)
    {
        IsUsedBy = spec => ClusterMounts.AreIn(spec.TaskTemplate),
        StoredProperties =
        [
            "(kind=csi-create)", "(kind=csi-update)", "(kind=csi-remove)", "(kind=csi-release)", "(kind=csi-record)", "(kind=csi-delete)",
            "(kind=csi-hold)", "(kind=csi-begin)", "(kind=csi-advance)", "snapshot.ClusterVolume", "Description.CSIInfo", "Task.Volumes",
            "ClusterVolumes", "ClusterVolumeIds",
        ],
    });

    /// <summary>An older node offers no generic resources and reads no CDI files, and so gets no task that needs them.</summary>
    public static ClusterCapability GenericResources { get; } = Add(new("a generic resource or a CDI device", Release11, Managers)
    {
        IsUsedBy = spec => ResourceDemand.AreIn(spec.TaskTemplate)
            || Extension(spec).Devices.Any(device => CdiName.Parse(device.PathOnHost) is not null),
        StoredProperties = ["AssignedGenericResources", "Orch.DeviceRequests"],
    });

    public static ClusterCapability RoutedNetworks { get; } = Add(new("a routed network", Release11, AllNodes));

    public static ClusterCapability Multicast { get; } = Add(new("a network with multicast", Release11, AllNodes));

    public static ClusterCapability ClusterPrune { get; } = Add(new("a prune that a manager starts", Release11, OneNode));

    public static ClusterCapability TunnelProbes { get; } = Add(new("a response to tunnel probes", Release11, OneNode));

    public static ClusterCapability AppArmorProfiles { get; } = Add(new("an AppArmor profile", Release11, AllNodes)
    {
        IsUsedBy = spec => AppArmorModes.ProfileOf(spec.TaskTemplate.ContainerSpec?.Privileges) is not (null or AppArmorModes.Unconfined),
    });

    /// <summary>An older leader would choose one number for all tasks, and an older node would not report the one that it chose.</summary>
    public static ClusterCapability ChosenHostPorts { get; } = Add(new("a port in host mode without a number", Release11, AllNodes)
    {
        IsUsedBy = spec => spec.EndpointSpec?.Ports.Any(p => p.IsChosenByNode) ?? false,
    });

    /// <summary>An older node knows only a few placeholders, and rejects a task with any other action.</summary>
    public static ClusterCapability TemplateActions { get; } = Add(
        new("a template with conditions, functions or .Node.Platform", Release11, AllNodes)
        {
            IsUsedBy = spec => spec.TaskTemplate.ContainerSpec is { } container
                && TaskTemplates.TextsOf(container).Any(found => !TaskPlaceholders.AreAllPlain(found.Text)),
        });

    /// <summary>Older workers may stay in the cluster: the scheduler gives them no task that has the check.</summary>
    public static ClusterCapability ReadinessChecks { get; } = Add(new("a readiness check", Release11, Managers)
    {
        IsUsedBy = spec => Extension(spec).Readiness is not null,
        StoredProperties = ["Orch.Readiness", "Status.NotReady", "ServiceStatus.NotReadyTasks"],
    });

    /// <summary>The leader gives a slot's next task the same addresses. Workers of every release can run such tasks.</summary>
    public static ClusterCapability SlotAddresses { get; } = Add(new("an address that stays with a slot", Release11, Managers)
    {
        IsUsedBy = KeptAddresses.AreStable,
        StoredProperties = ["Orch.StableAddresses", "Service.SlotAddresses", "(kind=service-slot-addresses)"],
    });

    /// <summary>An older node that joins later gets neither tasks of such a network nor IPv6 addresses in its tables.</summary>
    public static ClusterCapability Ipv6 { get; } = Add(new("IPv6 on the cluster's networks and ports", Release11, AllNodes)
    {
        IsUsedBy = spec => spec.EndpointSpec?.Ports.Any(p => NetworkFamilies.IsV6(p.HostIp)) ?? false,
    });

    public static ClusterCapability Ipv6Allocation { get; } =
        Add(new("the allocation of IPv6 addresses", Release11, Managers) { StoredProperties = ["Address6"] });

    public static ClusterCapability OomKills { get; } = Add(new("a task's processes that were killed for memory", Release11, Managers)
    {
        StoredProperties = ["Status.OomKills"],
    });

    /// <summary>An older manager takes the labels of routes for plain ones, and checks no claims of host names.</summary>
    public static ClusterCapability Routes { get; } = Add(new("a route", Release11, Managers)
    {
        IsUsedBy = spec => RouteLabels.Effective(spec, null).Routes.Count > 0,
        StoredProperties = ["Orch.Routes", "Spec.Proxy", "Spec.Acme", "Spec.Route", "CanaryFailure", "(kind=service-fail-canary)"],
    });

    /// <summary>An older node runs no proxy. The proxies of other nodes reach its tasks.</summary>
    public static ClusterCapability Proxies { get; } = Add(new("running a proxy", Release11, OneNode));

    /// <summary>An older manager would apply a deployer's command without checking it.</summary>
    public static ClusterCapability Users { get; } = Add(new("a user", Release11, Managers)
    {
        StoredProperties =
        [
            "(kind=user-create)", "(kind=user-update)", "(kind=user-rotate)", "(kind=user-remove)", "snapshot.User",
            "snapshot.UserAuthority", "UserId", "Refusal.Kind=4", "Token.ExpiresAt", "Tokens[].ExpiresAt",
        ],
    });
}
