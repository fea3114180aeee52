using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Questions;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// The parsed model of a stack file: short forms expanded, compose's defaults applied, names still without the stack's prefix.
/// </summary>
internal sealed record ComposeFile
{
    public string? Name { get; init; }
    public DeployFailureAction? OnFailure { get; init; }

    public bool IsProtected { get; init; }

    /// <summary>Null unless the file was read as a preview.</summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>Each says how the preview differs from what the file states.</summary>
    public IReadOnlyList<string> PreviewChanges { get; init; } = [];

    /// <summary>The file has <c>x-orch: {images: pinned}</c>.</summary>
    public bool PinsImages { get; init; }

    /// <summary>Null if the file is not read for a deploy.</summary>
    public DialectChoice? Dialect { get; init; }

    /// <summary>The effects of the variables that other deployers have stored; null if the files use none.</summary>
    public IReadOnlyList<VariableUse>? VariableUses { get; init; }

    /// <summary>The stored variables that the files use, which the output of their builds hides.</summary>
    public IReadOnlyDictionary<string, string> StoredValues { get; init; } = new Dictionary<string, string>();

    /// <summary>Null unless the cluster records them.</summary>
    public StackInputs? Inputs { get; init; }

    internal InputUsage Usage { get; init; } = new();

    /// <summary>The files that a preview's builds and mounted folders go without. Null for any other stack.</summary>
    internal Previews.UntrackedEnvFiles? Withheld { get; init; }

    /// <summary>Those that the files raise by themselves, before any other stage of the deploy.</summary>
    public IReadOnlyList<FileQuestion> Questions { get; init; } = [];

    /// <summary>The warnings of a deploy's reading, also those that were known and not printed.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The stack's record of <see cref="StackInputs.Supplied"/>.</summary>
    public IReadOnlyList<string> FormerlySupplied { get; init; } = [];

    /// <summary>The services that an earlier deploy of these files has created, and that they no longer have.</summary>
    public IReadOnlyList<string> LostServices { get; init; } = [];
    public IReadOnlyList<ComposeService> Services { get; init; } = [];

    /// <summary>The keys of the services whose profiles are not enabled.</summary>
    public IReadOnlyList<string> Disabled { get; init; } = [];
    public IReadOnlyList<ComposeNetwork> Networks { get; init; } = [];
    public IReadOnlyList<ComposePayload> Secrets { get; init; } = [];
    public IReadOnlyList<ComposePayload> Configs { get; init; } = [];
    public IReadOnlyList<ComposeVolume> Volumes { get; init; } = [];

    /// <summary>The settings for every volume of the stack that has none of its own.</summary>
    public IReadOnlyDictionary<string, ComposeSetting> VolumeDefaults { get; init; } = new Dictionary<string, ComposeSetting>();

    /// <summary>The sources of bind mounts, and the anonymous volumes that are written in the long form.</summary>
    public IReadOnlyDictionary<string, ComposePath> Paths { get; init; } = new Dictionary<string, ComposePath>();

    /// <summary>The mounts that new services would have in place of their own if <c>COMPOSE_PROJECT_NAME</c> were not set.</summary>
    public IReadOnlyList<Mount> MountsWithoutProjectName { get; init; } = [];

    /// <summary>The commit of the file's checkout. Only a deploy looks for it.</summary>
    public GitCommit? Commit { get; init; }

    /// <summary>The merged file for <c>stack config</c>. It does not depend on the folder or the variables where it is read.</summary>
    public required MappingNode Source { get; init; }

    /// <summary>The volumes that a mount of type <c>cluster</c> names, or whose group it names.</summary>
    internal IReadOnlyList<ComposeVolume> ClusterVolumes()
    {
        var sources = Services.SelectMany(s => s.Container.Mounts).Where(m => m.Type == ClusterMounts.Type).Select(m => m.Source)
            .ToHashSet(StringComparer.Ordinal);
        return [.. Volumes.Where(IsMounted)];

        bool IsMounted(ComposeVolume volume) =>
            sources.Contains(volume.Key) || (volume.ClusterSpec is { } spec && sources.Contains(ClusterMounts.GroupPrefix + spec.Group));
    }
}

/// <summary>One entry of <c>services</c>. It uses the Engine API's types where both mean the same.</summary>
internal sealed record ComposeService
{
    public required string Name { get; init; }
    public required SourceLocation At { get; init; }
    public string? Image { get; init; }
    public ComposeBuild? Build { get; init; }
    public PullPolicy Pull { get; init; }

    /// <summary>The container as compose describes it. The conversion adds image, labels and environment.</summary>
    public ContainerSpec Container { get; init; } = new();

    /// <summary>The variables. One without a value is removed from those of the image.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = new Dictionary<string, string?>();

    /// <summary>The variables that the service sets after it has taken all stored ones by <c>env_file</c>; null if it does not.</summary>
    public IReadOnlyList<string>? OwnVariables { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
    public IReadOnlyDictionary<string, string> ServiceLabels { get; init; } = new Dictionary<string, string>();
    public IReadOnlyList<PortConfig> Ports { get; init; } = [];
    public IReadOnlyList<ComposeAttachment> Networks { get; init; } = [];

    /// <summary><c>host</c> or <c>none</c>, or null if the service is attached to networks.</summary>
    public string? NetworkMode { get; init; }

    /// <summary>The namespaces of others that the file asks for. <see cref="JoinedNamespaces"/> applies those that can work.</summary>
    public IReadOnlyList<ComposeJoin> Joins { get; init; } = [];
    public string? ContainerName { get; init; }
    public ComposeNode? MacAddress { get; init; }

    /// <summary>A reading without a deploy chooses no dialect, and leaves no key out.</summary>
    public Dialect Dialect => Dialect.FromLabels(ServiceLabels) ?? Dialect.Compose;
    public IReadOnlyList<ComposePreStart> PreStart { get; init; } = [];
    public IReadOnlyList<ComposeReference> Secrets { get; init; } = [];
    public IReadOnlyList<ComposeReference> Configs { get; init; } = [];
    public ServiceMode Mode { get; init; } = new();
    public ResourceRequirements? Resources { get; init; }
    public IReadOnlyList<DeviceRequest> DeviceRequests { get; init; } = [];
    public RestartPolicy? RestartPolicy { get; init; }
    public Placement? Placement { get; init; }
    public UpdateConfig? UpdateConfig { get; init; }
    public UpdateConfig? RollbackConfig { get; init; }
    public string? EndpointMode { get; init; }
    public LogDriver? Logging { get; init; }
    public IReadOnlyList<ComposeDependency> DependsOn { get; init; } = [];
    public CanaryConfig? Canary { get; init; }
    public bool StableAddresses { get; init; }
    public ServicePriority? Priority { get; init; }
    public Parsing.ComposeAllow? Allow { get; init; }

    /// <summary>For the job of a <c>pre_start</c> hook: the key of its service.</summary>
    public string? HookOf { get; init; }
    public bool RunsBeforeDeploy { get; init; }
    public bool? RunsAtEveryDeploy { get; init; }
    public TimeSpan Timeout { get; init; }
    public JobSchedule? Schedule { get; init; }
    public AutoscaleConfig? Autoscale { get; init; }
    public IReadOnlyList<Parsing.PeerReference> Peers { get; init; } = [];
    public IReadOnlyList<ComposeRoute> Routes { get; init; } = [];

    /// <summary>The part of the service's spec that says where its tasks can run.</summary>
    internal ServiceSpec ToPlacementSpec(IReadOnlyList<ComposeVolume> volumes) => new()
    {
        Mode = Mode,
        Labels = ServiceLabels,
        Orch = new() { Autoscale = Autoscale },
        EndpointSpec = new() { Ports = Ports },
        TaskTemplate = new()
        {
            Placement = Placement,
            Networks = NetworkMode is { } mode ? [new() { Target = mode }] : [],
            ContainerSpec = Container with
            {
                Mounts =
                [
                    .. from mount in Container.Mounts
                       select mount with { Source = volumes.FirstOrDefault(volume => volume.Key == mount.Source)?.Name },
                ],
            },
        },
    };
}

/// <summary>One entry of <c>depends_on</c>: the other service by its key in the file.</summary>
internal sealed record ComposeDependency(string Service, SourceLocation At, DependencyCondition Condition, bool Restart, bool Required)
{
    /// <summary>Written as a name only, without conditions.</summary>
    public bool IsNameAlone { get; init; }

    /// <summary>The file does not state it.</summary>
    public bool IsImplied { get; init; }
}

/// <summary>A value <c>service:NAME</c> or <c>container:NAME</c>.</summary>
/// <param name="Key"><c>network_mode</c>, <c>pid</c> or <c>ipc</c>.</param>
internal sealed record ComposeJoin(string Key, SourceLocation At, string Name, bool NamesContainer)
{
    internal bool IsNetwork => Key == "network_mode";
}

/// <summary>An entry of <c>pre_start</c>.</summary>
/// <param name="Image">Null: that of the service.</param>
internal sealed record ComposePreStart(SourceLocation At, string? Image, LifecycleHook Hook);

/// <summary>An entry of a Compose service's <c>networks</c>: the network that the service joins, with its aliases there.</summary>
internal sealed record ComposeAttachment(
    string Network, SourceLocation At, IReadOnlyList<string> Aliases, IReadOnlyDictionary<string, string> DriverOpts)
{
    public ComposeNode? MacAddress { get; init; }
}

/// <summary>An entry of the top-level <c>networks</c> section of a Compose file.</summary>
internal sealed record ComposeNetwork
{
    public required string Key { get; init; }
    public required SourceLocation At { get; init; }

    /// <summary>The name from the file, used without the stack's prefix.</summary>
    public string? Name { get; init; }
    public bool External { get; init; }
    public string? Driver { get; init; }
    public IReadOnlyDictionary<string, string> DriverOpts { get; init; } = new Dictionary<string, string>();
    public Ipam? Ipam { get; init; }
    public bool Internal { get; init; }
    public bool Attachable { get; init; }
    public bool? EnableIpv4 { get; init; }
    public bool? EnableIpv6 { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
}

/// <summary>One entry of the top-level <c>secrets</c> or <c>configs</c>.</summary>
internal sealed record ComposePayload
{
    public required string Key { get; init; }
    public required SourceLocation At { get; init; }

    /// <summary>The name from the file, used without the stack's prefix.</summary>
    public string? Name { get; init; }
    public bool External { get; init; }

    /// <summary>The data from its file, its variable or the stack file itself; null if it is external.</summary>
    public byte[]? Data { get; init; }

    /// <summary>The permission bits of its file; null without one.</summary>
    public UnixFileMode? SourceMode { get; init; }
    public string? TemplateDriver { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public override string ToString() => Key;
}

/// <summary>A service's use of a secret or config, which appears in the container as <paramref name="File"/>.</summary>
internal sealed record ComposeReference(string Source, SourceLocation At, ReferenceFile File)
{
    /// <summary>The stack file states the mode.</summary>
    public bool HasMode { get; init; }
}
