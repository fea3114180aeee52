using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The template for every task of a service.</summary>
public sealed record TaskSpec
{
    public ContainerSpec? ContainerSpec { get; init; }
    /// <summary>
    /// The digest that the image's tag had at the deploy, if the client named none. Only the manager sets it. It is kept apart from the
    /// image's name, so that a client reads back what it sent. Not in the Engine API.
    /// </summary>
    public string? ImageDigest { get; init; }
    public ResourceRequirements? Resources { get; init; }
    public RestartPolicy? RestartPolicy { get; init; }
    public Placement? Placement { get; init; }
    public IReadOnlyList<NetworkAttachmentConfig> Networks { get; init => field = value ?? []; } = [];
    public LogDriver? LogDriver { get; init; }
    public ulong ForceUpdate { get; init; }
    public string? Runtime { get; init; }

    /// <summary>The template with <see cref="ImageDigest"/> moved into the name of its image.</summary>
    public TaskSpec WithPinnedImage() => ImageDigest is not null && ImageReference.TryParse(ContainerSpec?.Image ?? "", out var name, out _)
        ? this with { ContainerSpec = ContainerSpec! with { Image = $"{name!.Familiar}@{ImageDigest}" }, ImageDigest = null }
        : this;
}

/// <summary>A task's container, with the Engine API's names.</summary>
public sealed record ContainerSpec
{
    /// <summary>Instead of an address in <see cref="Hosts"/>: the address at which the task reaches the host that runs it.</summary>
    public const string HostGateway = "host-gateway";

    public string Image { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    /// <summary>Replaces the image's entrypoint.</summary>
    public IReadOnlyList<string> Command { get; init => field = value ?? []; } = [];
    /// <summary>Replaces the image's command.</summary>
    public IReadOnlyList<string> Args { get; init => field = value ?? []; } = [];
    public string? Hostname { get; init; }
    public IReadOnlyList<string> Env { get; init => field = value ?? []; } = [];
    public string? Dir { get; init; }
    public string? User { get; init; }
    public IReadOnlyList<string> Groups { get; init => field = value ?? []; } = [];
    public Privileges? Privileges { get; init; }
    [JsonPropertyName("TTY")] public bool Tty { get; init; }
    public bool OpenStdin { get; init; }
    public bool ReadOnly { get; init; }
    public IReadOnlyList<Mount> Mounts { get; init => field = value ?? []; } = [];
    public string? StopSignal { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? StopGracePeriod { get; init; }
    public HealthConfig? Healthcheck { get; init; }
    /// <summary>Extra lines of /etc/hosts, each <c>IP hostname [alias…]</c> or <c>host-gateway hostname [alias…]</c>.</summary>
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = [];
    [JsonPropertyName("DNSConfig")] public DnsConfig? DnsConfig { get; init; }
    public IReadOnlyList<SecretReference> Secrets { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ConfigReference> Configs { get; init => field = value ?? []; } = [];
    public long OomScoreAdj { get; init; }
    public string? Isolation { get; init; }
    public bool? Init { get; init; }
    public IReadOnlyDictionary<string, string> Sysctls { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyList<string> CapabilityAdd { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> CapabilityDrop { get; init => field = value ?? []; } = [];
    public IReadOnlyList<Ulimit> Ulimits { get; init => field = value ?? []; } = [];
    /// <summary>Absent in an update: unchanged; empty: none. Not in the Engine API.</summary>
    public LifecycleHooks? Hooks { get; init; }
    /// <summary>Absent in an update: unchanged; empty: removed. Not in the Engine API.</summary>
    public ContainerExtension? Orch { get; init; }
}

/// <summary>The security options of a task's container, as part of its <c>ContainerSpec</c>.</summary>
public sealed record Privileges
{
    public CredentialSpec? CredentialSpec { get; init; }
    [JsonPropertyName("SELinuxContext")] public SeLinuxContext? SeLinuxContext { get; init; }
    public SeccompOptions? Seccomp { get; init; }
    public AppArmorOptions? AppArmor { get; init; }
    public bool NoNewPrivileges { get; init; }
    /// <summary>
    /// <c>host</c> keeps the host's ids even if the daemon remaps ids; <c>remap</c> refuses to run without remapping. Not in the Engine
    /// API.
    /// </summary>
    public string? UserNamespace { get; init; }
}

/// <summary>The Windows service account in a container's <c>Privileges</c>, which Docker's API has and orch refuses.</summary>
public sealed record CredentialSpec
{
    public string? Config { get; init; }
    public string? File { get; init; }
    public string? Registry { get; init; }
}

/// <summary>The SELinux label in a container's <c>Privileges</c>, or the switch that turns labelling off.</summary>
public sealed record SeLinuxContext
{
    public bool Disable { get; init; }
    public string? User { get; init; }
    public string? Role { get; init; }
    public string? Type { get; init; }
    public string? Level { get; init; }
}

/// <summary>The choice of an AppArmor profile in a container's <c>Privileges</c>.</summary>
public sealed record AppArmorOptions
{
    /// <summary>
    /// <c>default</c>, <c>disabled</c>, or <c>localhost/NAME</c> for a profile that the hosts have loaded, which is not in the Engine API.
    /// The name is part of the mode, because stock clients would drop a member of its own when they send a spec back.
    /// </summary>
    public string? Mode { get; init; }
}

/// <summary>The choice of a seccomp profile in a container's <c>Privileges</c>.</summary>
public sealed record SeccompOptions
{
    /// <summary><c>default</c>, <c>unconfined</c> or <c>custom</c>.</summary>
    public string? Mode { get; init; }
    /// <summary>The profile, base64 of JSON, when the mode is custom.</summary>
    public byte[]? Profile { get; init; }
}

/// <summary>A mount of a container: <c>bind</c>, <c>volume</c> or <c>tmpfs</c>.</summary>
public sealed record Mount
{
    public string Type { get => field ?? ""; init; } = "";
    public string? Source { get; init; }
    public string Target { get => field ?? ""; init; } = "";
    public bool ReadOnly { get; init; }
    public string? Consistency { get; init; }
    public BindOptions? BindOptions { get; init; }
    public VolumeOptions? VolumeOptions { get; init; }
    public TmpfsOptions? TmpfsOptions { get; init; }
}

/// <summary>The options of a mount of type <c>bind</c>: its propagation, its recursion and the creation of a missing source.</summary>
public sealed record BindOptions
{
    public string? Propagation { get; init; }
    public bool NonRecursive { get; init; }
    public bool CreateMountpoint { get; init; }
    public bool ReadOnlyNonRecursive { get; init; }
    public bool ReadOnlyForceRecursive { get; init; }
}

/// <summary>The options of a mount of type <c>volume</c>, including the driver and labels for a volume that has to be created.</summary>
public sealed record VolumeOptions
{
    public bool NoCopy { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public LogDriver? DriverConfig { get; init; }
    public string? Subpath { get; init; }
}

/// <summary>The size, permissions and further options of a mount of type <c>tmpfs</c>.</summary>
public sealed record TmpfsOptions
{
    /// <summary>Bytes; 0 means the kernel's default (half of memory).</summary>
    public long SizeBytes { get; init; }
    /// <summary>Permission bits, decimal in JSON; 0 means 1777.</summary>
    public uint Mode { get; init; }
    /// <summary>Further mount options, each a flag, or a name and its value.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Options { get; init => field = value ?? []; } = [];
}

/// <summary>A container's health check: the command, its timing and the number of failures that make the container unhealthy.</summary>
public sealed record HealthConfig
{
    public IReadOnlyList<string> Test { get; init => field = value ?? []; } = [];
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Interval { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Timeout { get; init; }
    public int Retries { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan StartPeriod { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan StartInterval { get; init; }
}

/// <summary>The name servers, search domains and resolver options of a task's container.</summary>
public sealed record DnsConfig
{
    public IReadOnlyList<string> Nameservers { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Search { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Options { get; init => field = value ?? []; } = [];
}

/// <summary>A secret that a task's container uses, and the file in which the container gets it.</summary>
public sealed record SecretReference
{
    public ReferenceFile? File { get; init; }
    [JsonPropertyName("SecretID")] public string SecretId { get => field ?? ""; init; } = "";
    public string SecretName { get => field ?? ""; init; } = "";
}

/// <summary>A config that a task's container uses, and the file in which the container gets it.</summary>
public sealed record ConfigReference
{
    public ReferenceFile? File { get; init; }
    [JsonPropertyName("ConfigID")] public string ConfigId { get => field ?? ""; init; } = "";
    public string ConfigName { get => field ?? ""; init; } = "";
}

/// <summary>The name, owner and mode of the file in which a container gets a secret or config.</summary>
public sealed record ReferenceFile
{
    public string Name { get => field ?? ""; init; } = "";
    [JsonPropertyName("UID")] public string Uid { get => field ?? "0"; init; } = "0";
    [JsonPropertyName("GID")] public string Gid { get => field ?? "0"; init; } = "0";
    public uint Mode { get; init; }
}

/// <summary>A soft and a hard resource limit of a container's processes, such as <c>nofile</c>; see setrlimit(2).</summary>
public sealed record Ulimit
{
    public string Name { get => field ?? ""; init; } = "";
    public long Hard { get; init; }
    public long Soft { get; init; }
}

/// <summary>The limits on a task's resources, and the amounts that the scheduler reserves for it on a node.</summary>
public sealed record ResourceRequirements
{
    public ResourceAmounts? Limits { get; init; }
    public ResourceAmounts? Reservations { get; init; }
}

/// <summary>Amounts of a host's or a task's resources; 0 means not set.</summary>
public sealed record ResourceAmounts
{
    /// <summary>Billionths of one CPU.</summary>
    [JsonPropertyName("NanoCPUs")] public long NanoCpus { get; init; }
    public long MemoryBytes { get; init; }
    /// <summary>Processes and threads; only a limit.</summary>
    public long Pids { get; init; }
    public IReadOnlyList<GenericResource> GenericResources { get; init => field = value ?? []; } = [];
}

/// <summary>A user-defined node resource such as a GPU, which the scheduler counts.</summary>
public sealed record GenericResource
{
    public NamedGenericResource? NamedResourceSpec { get; init; }
    public DiscreteGenericResource? DiscreteResourceSpec { get; init; }
}

/// <summary>The form of a <c>GenericResource</c> that identifies one unit by name, such as a GPU's UUID.</summary>
public sealed record NamedGenericResource
{
    public string Kind { get => field ?? ""; init; } = "";
    public string Value { get => field ?? ""; init; } = "";
}

/// <summary>The form of a <c>GenericResource</c> that gives a number of interchangeable units.</summary>
public sealed record DiscreteGenericResource
{
    public string Kind { get => field ?? ""; init; } = "";
    public long Value { get; init; }
}

/// <summary>The outcomes of a task after which its restart policy replaces it.</summary>
[JsonNames]
public enum RestartCondition
{
    [JsonStringEnumMemberName("any")] Any,
    [JsonStringEnumMemberName("none")] None,
    [JsonStringEnumMemberName("on-failure")] OnFailure,
}

/// <summary>The part of a task's spec that decides whether, how soon and how often an ended task is replaced.</summary>
public sealed record RestartPolicy
{
    public RestartCondition Condition { get; init; } = RestartCondition.Any;
    /// <summary>Between restart attempts; absent means 5 s.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Delay { get; init; }
    /// <summary>0 means no limit.</summary>
    public ulong? MaxAttempts { get; init; }
    /// <summary>Attempts are counted in this window; 0 means since the beginning.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Window { get; init; }
}

/// <summary>The part of a task's spec that restricts and ranks the nodes that the scheduler may choose.</summary>
public sealed record Placement
{
    /// <summary>Each <c>key==value</c> or <c>key!=value</c>.</summary>
    public IReadOnlyList<string> Constraints { get; init => field = value ?? []; } = [];
    public IReadOnlyList<PlacementPreference> Preferences { get; init => field = value ?? []; } = [];
    /// <summary>The most tasks of the service on one node; 0 means no limit.</summary>
    public ulong MaxReplicas { get; init; }
    public IReadOnlyList<Platform> Platforms { get; init => field = value ?? []; } = [];
}

/// <summary>A soft placement rule, which spreads a service's tasks over the values of a label.</summary>
public sealed record PlacementPreference
{
    public SpreadOver? Spread { get; init; }
}

/// <summary>Groups the nodes by the value of an attribute and gives each group the same number of tasks.</summary>
public sealed record SpreadOver
{
    /// <summary>One of <see cref="NodeAttributes"/>. Any other text makes no groups, as in Swarm.</summary>
    public string SpreadDescriptor { get => field ?? ""; init; } = "";

    /// <summary>A warning for the user when the descriptor makes no groups; null when it does.</summary>
    public string? Warning() => NodeAttributes.Find(SpreadDescriptor) is null
        ? $"placement preference 'spread={SpreadDescriptor}' has no effect: tasks spread over {NodeAttributes.AllNames}"
        : null;
}

/// <summary>A driver's name and options: a task's log driver, and also the driver of a volume or a secret.</summary>
public sealed record LogDriver
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
}
