using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Model;

/// <summary>Body of <c>PUT /orch/stacks/{name}</c>: the whole stack, accepted in one log entry or refused with every problem.</summary>
/// <remarks>Names are already scoped (<c>NAME_web</c>), and every object has the label <see cref="NamespaceLabel"/>.</remarks>
public sealed record StackSpec
{
    /// <summary>The label by which stock tools find a stack's objects.</summary>
    public const string NamespaceLabel = "com.docker.stack.namespace";

    /// <summary>The label that keeps the image reference as the user wrote it.</summary>
    public const string ImageLabel = "com.docker.stack.image";

    /// <summary>The label of a built service: <c>SOURCE@DIGEST</c>, the digests of the build's sources and of the image.</summary>
    public const string BuildLabel = "orch.build";

    public IReadOnlyList<NetworkCreateRequest> Networks { get; init => field = value ?? []; } = [];
    /// <summary>A secret without data must already exist. Services refer to secrets by name.</summary>
    public IReadOnlyList<SecretSpec> Secrets { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ConfigSpec> Configs { get; init => field = value ?? []; } = [];
    /// <summary>Created if they do not exist. They outlive the stack, like all volumes.</summary>
    public IReadOnlyList<VolumeCreateRequest> ClusterVolumes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ServiceSpec> Services { get; init => field = value ?? []; } = [];
    /// <summary>Removes services, secrets and configs of the stack that the file no longer has.</summary>
    public bool Prune { get; init; }
    /// <summary>Without <see cref="Prune"/>: the services that have left the file, and are to be removed.</summary>
    public IReadOnlyList<string>? Removed { get; init; }

    /// <summary>Whether the deploy removes this service of its stack, if <see cref="Services"/> lacks it.</summary>
    public bool Removes(string service) => Prune || Removed?.Contains(service, StringComparer.Ordinal) == true;

    /// <summary>Recorded in the versions that the deploy makes. It changes no spec, so it makes no version by itself.</summary>
    public GitCommit? Commit { get; init; }
    /// <summary>
    /// Null is <see cref="DeployFailureAction.Pause"/>, except that a service without data goes back if none of its replicas serves. A
    /// request without the flag <c>steps</c> keeps the stack's setting.
    /// </summary>
    public DeployFailureAction? OnFailure { get; init; }

    /// <summary>
    /// True: a change that takes something away is refused unless it is forced. Without the query parameter <c>plan</c>, null keeps the
    /// stack's setting.
    /// </summary>
    public bool? IsProtected { get; init; }

    /// <summary>
    /// Makes a new stack a preview, which is removed with its data this long after its last deploy. Refused for a stack that was made
    /// without it.
    /// </summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>Only in a request: the stack from whose latest backups the new volumes are filled.</summary>
    public string? DataFrom { get; init; }

    /// <summary>Only in a request: variables as <c>NAME=VALUE</c>, which are stored with the deploy or not at all.</summary>
    public IReadOnlyList<string>? Variables { get; init; }

    /// <summary>Only in a request, and only if the stack's variables have <see cref="StackEnv.Authors"/>.</summary>
    public IReadOnlyList<VariableUse>? VariableUses { get; init; }

    /// <summary>Only in a request, and only to a manager that has sent <see cref="StackEnv.Inputs"/>.</summary>
    public StackInputs? Inputs { get; init; }

    /// <summary>Only in a request. Null: the services' mounts are to be stored as they are.</summary>
    public StackPaths? Paths { get; init; }
}

/// <summary>The changes that a stack deploy made, by object name.</summary>
public sealed record StackReply
{
    public IReadOnlyList<StackChange> Changes { get; init => field = value ?? []; } = [];

    /// <summary>Settings that were ignored or changed.</summary>
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    /// <summary>The deploy that makes the changes. Null if the stack is at this version already.</summary>
    [System.Text.Json.Serialization.JsonPropertyName("DeployID")] public ulong? DeployId { get; init; }

    public ChangePlan? Plan { get; init; }

    /// <summary>The version to which a rollback goes. Only in a response.</summary>
    public int? RestoredVersion { get; init; }

    /// <summary>Only in the response to the deploy of a preview that has a route.</summary>
    [System.Text.Json.Serialization.JsonPropertyName("PreviewURL")] public string? PreviewUrl { get; init; }
}

/// <summary>Response of <c>POST /orch/stacks/{name}/preview</c>: what a deploy would do, and the stack before and after it.</summary>
public sealed record StackDryRun
{
    public IReadOnlyList<StackChange> Changes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    /// <summary>Null if there is no such stack yet.</summary>
    public StackSpec? Before { get; init; }

    public StackSpec? After { get; init; }

    public ChangePlan? Plan { get; init; }

    /// <summary>Only for a browser: the questions that the deploy's files raise, besides the plan's losses.</summary>
    public IReadOnlyList<Question>? Questions { get; init; }
}

/// <summary>The action taken or planned for one object of a stack, as an entry of a stack's response or dry run.</summary>
/// <param name="Kind"><c>network</c>, <c>secret</c>, <c>config</c> or <c>service</c>.</param>
public sealed record StackChange(string Kind, string Name, string Id, StackAction Action);

/// <summary>The error response that lists every problem of a refused request. Stock clients print only its <c>message</c>.</summary>
public sealed record ProblemsReply
{
    [System.Text.Json.Serialization.JsonPropertyName("message")]
    public required string Message { get; init; }
    public IReadOnlyList<Problem> Problems { get; init => field = value ?? []; } = [];
}

/// <summary>A row of <c>GET /orch/stacks</c>.</summary>
public sealed record StackSummary
{
    public required string Name { get; init; }
    public int Services { get; init; }
    public int Networks { get; init; }
    public int Secrets { get; init; }
    public int Configs { get; init; }

    /// <summary>The state of the stack's newest deploy; null if the cluster has recorded none.</summary>
    public DeployState? DeployState { get; init; }

    /// <summary>Null unless the stack is a preview.</summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>
    /// The time at which a preview is removed, unless it is deployed again. Null during its removal, and after a restore of the cluster.
    /// </summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Set while a preview is being removed with its data.</summary>
    public PreviewRemoval? Removal { get; init; }

    /// <summary>True if the caller is a deployer that may only view the stack; else null.</summary>
    public bool? IsViewOnly { get; init; }
}

/// <summary>The state of a preview's removal.</summary>
public sealed record PreviewRemoval
{
    /// <summary>The reason why it does not go on; null while it does.</summary>
    public string? Error { get; init; }

    /// <summary>Only the data on nodes that are down is left.</summary>
    public bool AwaitsNodes { get; init; }
}
