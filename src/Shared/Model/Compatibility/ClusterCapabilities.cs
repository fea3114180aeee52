using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>
/// The cluster capabilities: every difference between releases that nodes of one cluster must take into account. Code asks for a capability
/// by its name, and compares no versions or rules numbers itself.
/// </summary>
public static partial class ClusterCapabilities
{
    private const CapabilityScope Managers = CapabilityScope.Managers;
    private const CapabilityScope OneNode = CapabilityScope.Node;
    private const CapabilityScope AllNodes = CapabilityScope.AllNodes;

    private static readonly Version Release14 = new(0, 14, 0);
    private static readonly Version Release15 = new(0, 15, 0);

    // It has no initialiser, because those of the three files run in no defined order. Only the entries' initialisers change it.
    private static List<ClusterCapability>? entries;

    /// <summary>In the order of their releases.</summary>
    public static IReadOnlyList<ClusterCapability> All => entries!;

    /// <summary>A node of an older release gets the host name in the task's template, and starts every container clean.</summary>
    public static ClusterCapability ReplicaIdentity { get; } = Add(new("a replica that keeps its host name", Release14, Managers)
    {
        StoredProperties = ["SlotHostname", "InheritedHostnames", "Status.CleanStart"],
    });

    /// <summary>An older node does not report the ports of a task whose image has a health check, so its failed tasks restart.</summary>
    public static ClusterCapability ComposeRestarts { get; } = Add(new("a deploy that starts ended services", Release14, Managers)
    {
        StoredProperties = ["Changes[].StartsAgain"],
    });

    /// <summary>Without it, a release has worked when its deploy has, and a rollback also takes back backups and protections.</summary>
    public static ClusterCapability ServedReleases { get; } = Add(new("a rollback to a release that has served", Release14, Managers)
    {
        StoredProperties = ["(kind=release-judged)", "Stamp.FailedBy", "KeepsSettings"],
    });

    public static ClusterCapability SharedNamespaces { get; } = Add(new("the PID or IPC namespace of another service", Release14, AllNodes)
    {
        IsUsedBy = JoinedServices.HasPidOrIpc,
        Remove = JoinedServices.RemovePidAndIpc,
        StoredProperties = ["Orch.PidOf", "Orch.IpcOf"],
    });

    public static ClusterCapability MacAddresses { get; } = Add(new("a service's mac_address", Release14, AllNodes)
    {
        IsUsedBy = spec => FixedMac.List(spec).Any(),
        Remove = FixedMac.Remove,
    });

    public static ClusterCapability IoAndRealtimeLimits { get; } = Add(new("blkio_config or cpu_rt_runtime", Release14, AllNodes)
    {
        IsUsedBy = spec => Extension(spec) is not { BlockIo: null, CpuRealtimePeriod: null, CpuRealtimeRuntime: null },
        StoredProperties = ["Orch.BlockIo", "Orch.CpuRealtimePeriod", "Orch.CpuRealtimeRuntime"],
    });

    /// <summary>An older manager would refuse every update of such a service.</summary>
    public static ClusterCapability LongNames { get; } = Add(new("a service's name of more than 63 characters", Release14, Managers)
    {
        IsUsedBy = spec => spec.Name.Length > ServiceSpecValidation.MaxNameLength && Dialect.IsCompose(spec.Labels),
    });

    /// <summary>An older manager stores the node's condition, and decides nothing by it.</summary>
    public static ClusterCapability FailedDisks { get; } = Add(new("a failover from a failed disk", Release14, Managers)
    {
        StoredProperties = ["Status.DataRootFailedAt", "Status.VolumeDiskFailedAt", "LeaseRevokedAt"],
    });

    /// <summary>The leader stores whether a routed name's zone is public, and whether its servers have the name.</summary>
    public static ClusterCapability ObservedZones { get; } = Add(new("keeping private addresses out of DNS", Release14, Managers)
    {
        StoredProperties = ["IsPublicZone", "IsUnresolved"],
    });

    /// <summary>Without it, a new leader does not know a node's host, and a newer copy takes over only within its maximum age.</summary>
    public static ClusterCapability NodeBoots { get; } = Add(new("noticing a node that went back in time", Release14, Managers)
    {
        StoredProperties = ["Description.Boot", "Status.WentBack"],
    });

    /// <summary>A node returns the lines around the matches of a search in its logs.</summary>
    public static ClusterCapability SearchContext { get; } = Add(new("the context of a search in logs", Release14, OneNode));

    /// <summary>An older leader would drop the records of these images.</summary>
    public static ClusterCapability PulledImageCopies { get; } = Add(new("a second copy of a pulled image", Release14, Managers)
    {
        StoredProperties = ["ReplicatedImage.IsPrivate", "Held.IsPrivate"],
    });

    /// <summary>Without it, each volume reports its lost writes alone, and every former copy stays. No remedy is stored.</summary>
    public static ClusterCapability FailoverOutcomes { get; } = Add(new("one problem for a failover", Release14, Managers)
    {
        StoredProperties = ["Origin.From", "Origin.LostNothing", "Status.Fingerprint", "HasEqualCopy", "DestructiveRemedies"],
    });

    /// <summary>Without it, a promotion pairs a copy that the leader has marked only with other marked ones.</summary>
    public static ClusterCapability UnmarkedCounterparts { get; } = Add(new("promoting all copies of a standby", Release14, Managers));

    /// <summary>An older leader would take the receiver for a webhook.</summary>
    public static ClusterCapability MailAlerts { get; } = Add(new("a receiver of alerts by mail", Release14, Managers));

    public static ClusterCapability ImageChecks { get; } = Add(new("a daily check of images", Release14, Managers)
    {
        StoredProperties = ["Orchestration.ChecksImages", "(kind=image-check-record)", "snapshot.ImageCheck", "IsNotice"],
    });

    public static ClusterCapability CommitSubjects { get; } = Add(new("the message of a version's commit", Release14, Managers)
    {
        StoredProperties = ["Commit.Subject"],
    });

    /// <summary>An older manager refuses to end the record while the volume's node is in the cluster.</summary>
    public static ClusterCapability LostDataRemoval { get; } = Add(new("removing a volume whose data has vanished", Release14, Managers));

    /// <summary>An older manager would write such data as absent, which means the stored data.</summary>
    public static ClusterCapability EmptyPayloads { get; } = Add(new("an empty secret or config", Release14, Managers));

    /// <summary>The stacks of Compose's dialect mark their networks, share them, and replace one whose subnet has changed.</summary>
    public static ClusterCapability ComposeNetworks { get; } = Add(new("a network with Compose's rules", Release14, Managers)
    {
        StoredProperties = ["UsedRanges[].Network"],
    });

    /// <summary>A primary of an older release gets no order for its files, and its volumes count as written.</summary>
    public static ClusterCapability MountRecords { get; } = Add(new("a mount with shared or moved_from", Release14, Managers)
    {
        IsUsedBy = spec => spec.TaskTemplate.ContainerSpec?.Mounts.Any(PathMounts.IsShared) ?? false,
        StoredProperties =
        [
            "Files", "Status.IsWritten", "Origin.WasUnwritten", "StoredMounts", "Effects.Mounts", "Effects.WrittenVolumes", "Spec.Paths",
            "Plan.Mounts", "UpdatedLast", "Unawaited", "UnwrittenData", "MovedWriters",
        ],
    });

    /// <summary>An older node reports no GlusterFS, so it gets neither such a task nor the data.</summary>
    public static ClusterCapability SharedFolders { get; } = Add(new("data: shared", Release15, Managers)
    {
        IsUsedBy = spec => Volumes.SharedFolders.AreMountedBy(spec.TaskTemplate),
        StoredProperties = ["Share", "SharedWith", "Description.GlusterFS", "Status.IsServerStopped", "Status.DatabaseFile"],
    });

    /// <summary>Without it, every deploy warns of all the changes that it holds back.</summary>
    public static ClusterCapability HeldChanges { get; } = Add(new("a record of the changes that a deploy holds back", Release15, Managers)
    {
        StoredProperties = ["Records[].HeldBack", "Paths.HeldBack"],
    });

    /// <summary>An older manager would refuse every update of such a service.</summary>
    public static ClusterCapability AutoscaledVolumes { get; } = Add(new("autoscaling of replicas that share a volume", Release15, Managers)
    {
        IsUsedBy = Volumes.ReplicaSharing.IsAutoscaledOnOneNode,
    });

    /// <summary>A node says which of its volumes have a device or a plugin, and compares a volume's files with those of a device.</summary>
    public static ClusterCapability DeviceChecks { get; } = Add(new("the check of a volume with driver options", Release15, OneNode));

    /// <summary>Without it, a version may have a migration that has failed, and a rollback brings that back.</summary>
    public static ClusterCapability ProvenMigrations { get; } = Add(new("versions without a failed migration", Release15, Managers));

    /// <summary>Without it, a node that lacks an external volume's options gets its tasks, and creates an empty volume.</summary>
    public static ClusterCapability DeviceInventory { get; } = Add(new("the nodes' volumes with driver options", Release15, Managers)
    {
        StoredProperties = ["Volumes.Devices"],
    });

    /// <summary>An older node's own log shows the stored values that a health check or a hook prints.</summary>
    public static ClusterCapability MaskedLogs { get; } = Add(new("a daemon's log without stored values", Release15, OneNode));

    /// <summary>Without it, a deploy may drop a file in silence, and a rollback restores the values of its version.</summary>
    public static ClusterCapability RecordedInputs { get; } = Add(new("a record of a stack's files and variables", Release14, Managers)
    {
        StoredProperties = ["Spec.Inputs", "Effects.Inputs", "StackHistory.Inputs", "StackEnv.Inputs", "KeptValues"],
    });

    /// <summary>An older manager would drop the lifetime, and keep the stack for good.</summary>
    public static ClusterCapability Previews { get; } = Add(new("a stack that expires", Release14, Managers)
    {
        StoredProperties =
        [
            "(kind=stack-expire)", "(kind=stack-removal-advance)", "snapshot.StackLifetime", "ExpireAfter", "StackEnv.ExpiresAt",
            "StackEnv.IsUnused", "RenewsPreview", "RemovesPreview", "IsOfPreview", "PreviewURL",
        ],
    });

    /// <summary>Without it, all deployers of a pattern share its previews, and no stack is the first with a container name.</summary>
    public static ClusterCapability NameOwners { get; } = Add(new("the owner of a preview or of a container name", Release15, Managers)
    {
        StoredProperties = ["StackLifetime.Owner", "StackLifetime.DataSources", "ContainerNameRank"],
    });

    /// <summary>A node of an older release reports no measurement, and is taken to have memory for every task.</summary>
    public static ClusterCapability Measurements { get; } = Add(new("placement by measured memory and disk space", Release14, Managers)
    {
        StoredProperties = ["(kind=measurements-record)", "snapshot.MeasuredNode", "snapshot.MeasuredService", "Standbys[].Needs"],
    });

    /// <summary>No spec may have the property. An older proxy ignores it, and compresses all text.</summary>
    public static ClusterCapability CompressedTypes { get; } = Add(new("a choice of the types to compress", Release14, Managers)
    {
        StoredProperties = ["Routes[].CompressTypes"],
    });

    public static ClusterCapability SharedLogouts { get; } = Add(new("a logout on all managers", Release14, Managers)
    {
        StoredProperties = ["(kind=user-logout)", "Login.Logouts"],
    });

    /// <summary>An older manager would take the pattern for a name. The registry of an older node refuses its token.</summary>
    public static ClusterCapability StackPatterns { get; } = Add(new("a deployer of a pattern of stacks", Release14, Managers)
    {
        StoredProperties = ["IsStackPattern", "ExcludedStacks"],
    });

    /// <summary>The volume's node needs it too: an older one would report errors that name the other stack's repository.</summary>
    public static ClusterCapability FilledVolumes { get; } = Add(new("--data-from", Release14, Managers)
    {
        StoredProperties = ["Spec.DataFrom", "Fills", "Origin.FilledFrom"],
    });

    /// <summary>The leader leaves the host out of the proxies' table, so proxies of every release send that of the request.</summary>
    public static ClusterCapability PreservedAuthHost { get; } = Add(new("a route with forward_auth.preserve_host", Release14, Managers)
    {
        IsUsedBy = spec => RouteLabels.Effective(spec, null).Routes.Any(route => route.ForwardAuth is { PreserveHost: true }),
        StoredProperties = ["ForwardAuth.PreserveHost"],
    });

    /// <summary>An older worker ignores the addresses, and never holds one.</summary>
    public static ClusterCapability FloatingAddresses { get; } = Add(new("a floating address", Release15, Managers)
    {
        StoredProperties = ["Spec.Floating", "Description.FloatingAddresses"],
    });

    /// <summary>An older proxy presents no certificate to a client that names no host.</summary>
    public static ClusterCapability DashboardAtAddress { get; } = Add(new("the dashboard at an IP address", Release15, AllNodes));

    /// <summary>An older node runs no metric's command, so the leader chooses a task on another node.</summary>
    public static ClusterCapability AutoscaleSignals { get; } = Add(new("autoscaling by a metric or a schedule", Release15, Managers)
    {
        IsUsedBy = spec => Settings.AutoscaleOptions.Effective(spec) is { Metric: not null } or { Schedule: not null },
        StoredProperties = ["Autoscale.Metric", "Autoscale.Schedule"],
    });

    /// <summary>It has no <see cref="ClusterCapability.IsUsedBy"/>, which would keep the tasks off older workers.</summary>
    public static ClusterCapability Affinity { get; } = Add(new("placement with or apart from a service", Release15, Managers)
    {
        StoredProperties = ["Orch.Placement"],
    });

    /// <summary>An older manager takes the setting for a plain label.</summary>
    public static ClusterCapability SpreadCopies { get; } = Add(new("a volume's spread", Release15, Managers));

    public static ClusterCapability ConnectionResets { get; } = Add(new("a reset of connections to lost tasks", Release15, OneNode));

    /// <summary>An older primary needs free space for a move, and an older leader would cancel the move.</summary>
    public static ClusterCapability FullDiskMoves { get; } = Add(new("a move off a full disk", Release15, AllNodes)
    {
        StoredProperties = ["Move.LeavesFullDisk", "Origin.FullDisk"],
    });

    /// <summary>An older manager would drop the quota, and as the leader accept every deploy.</summary>
    public static ClusterCapability Quotas { get; } = Add(new("a quota", Release15, Managers)
    {
        StoredProperties =
        [
            "Spec.Quota", "QuotaUse", "User.Leases", "(kind=one-off-permit).Lease", "(kind=quota-lease-set)", "snapshot.MeasuredStacks",
            "(kind=measurements-record).Stacks",
        ],
    });

    /// <summary>An older node neither measures the stacks nor pauses their writers.</summary>
    public static ClusterCapability DiskQuotas { get; } = Add(new("a disk quota", Release15, AllNodes));

    /// <summary>Without it, or on an older primary, a volume with a manual failover needs a lease like any other.</summary>
    public static ClusterCapability LeaseWaivers { get; } = Add(new("a manual failover without a lease", Release15, Managers)
    {
        StoredProperties = ["LeaseWaiver", "Status.LeasedAfter"],
    });

    /// <summary>An older worker gets no copy of the state.</summary>
    public static ClusterCapability Takeovers { get; } = Add(new("a worker that can take over", Release15, OneNode));

    /// <summary>An older manager takes a watch without a tag for one that builds the folder's Dockerfile.</summary>
    public static ClusterCapability StackWatches { get; } = Add(new("a stack watch", Release15, Managers));

    /// <summary>Without it, the volumes of a stack get one request each. An older node tags no snapshot, and is not waited for.</summary>
    public static ClusterCapability BackupSets { get; } = Add(new("one backup of a stack", Release15, Managers)
    {
        StoredProperties = ["(kind=volume-backup).Set", "(kind=volume-backup).With", "BackupSet", "Status.HasDatabase", "TakenSet"],
    });

    /// <summary>Without it, every deploy runs the completed services of Compose's dialect again, whatever their stack's release.</summary>
    public static ClusterCapability CompletedServices { get; } = Add(new("run: every-deploy or on-change", Release15, Managers)
    {
        IsUsedBy = spec => spec.Orch is { RunsAtEveryDeploy: not null },
        StoredProperties = ["Orch.RunsAtEveryDeploy"],
    });

    /// <summary>Without it, the dashboard's editor shows a file that is generated from the stack.</summary>
    public static ClusterCapability KeptTexts { get; } = Add(new("a stack that keeps its pasted file", Release15, Managers)
    {
        StoredProperties = ["Effects.Text", "StackHistory.Text", "Inputs.Text", "Inputs.IsTextCurrent", "Inputs.KeepsText"],
    });

    private static ClusterCapability Add(ClusterCapability capability)
    {
        entries ??= [];
        entries.Insert(entries.FindLastIndex(known => known.Release <= capability.Release) + 1, capability);
        return capability;
    }

    private static ContainerExtension Extension(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec?.Orch ?? new();

    private static ServiceSpec With(ServiceSpec spec, ContainerExtension extension) => spec with
    {
        TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Orch = extension } },
    };
}
