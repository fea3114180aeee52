using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>One deploy or rollback of a stack. <c>GET /orch/stacks/{name}/deploys</c> lists the last ones, newest first.</summary>
public sealed record DeployStatus
{
    /// <summary>The <see cref="Problem.Member"/> of a refusal because another deploy holds the stack.</summary>
    public const string HeldMember = "Deploy";

    /// <summary>The log index at which the cluster accepted the deploy.</summary>
    [JsonPropertyName("ID")] public ulong Id { get; init; }

    public DeployState State { get; init; }

    /// <summary>A client has asked for a rollback, so the state "rolled back" is no failure.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsRollback { get; init; }

    /// <summary>
    /// A service's update waits for <c>service promote</c> or <c>service resume</c>. Another deploy may take over during that wait.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool AwaitsOperator { get; init; }

    public string? By { get; init; }
    public DateTimeOffset StartedAt { get; init; }
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The stack's version that the deploy has made. Null until its migrations have succeeded.</summary>
    public int? Version { get; init; }

    /// <summary>The last version before the deploy that had not failed. Null for a new stack.</summary>
    public int? PreviousVersion { get; init; }

    /// <summary>The services that the automatic rollback has left at the new version, because they have written data.</summary>
    public IReadOnlyList<string>? KeptWriters { get; init; }

    /// <summary>In their order, with the steps that have not begun.</summary>
    public IReadOnlyList<DeployStep> Steps { get; init => field = value ?? []; } = [];

    [JsonIgnore] public bool HasEnded => State is DeployState.Done or DeployState.Failed or DeployState.RolledBack;

    /// <summary>The stack is at the version that the client asked for.</summary>
    [JsonIgnore] public bool HasSucceeded => State == (IsRollback ? DeployState.RolledBack : DeployState.Done);

    /// <summary>The index of the step that runs, or in which the deploy has ended.</summary>
    [JsonIgnore] public int StepIndex => Steps.Count(step => step.StartedAt is not null) - 1;

    [JsonIgnore] public DeployStep Step => Steps[StepIndex];

    /// <summary>The failure that has ended the deploy or begun its rollback.</summary>
    [JsonIgnore] public DeployFailure? Failure => Steps.Select(step => step.Failure).FirstOrDefault(failure => failure is not null);
}

/// <summary>A step of a deploy gives its services their new specs, and ends when they work.</summary>
/// <param name="State">The deploy's state during the step.</param>
public sealed record DeployStep(DeployState State, IReadOnlyList<DeployedService> Services)
{
    public IReadOnlyList<DeployedService> Services { get; init => field = value ?? []; } = Services ?? [];
    public DateTimeOffset? StartedAt { get; init; }
    public DeployFailure? Failure { get; init; }

    /// <summary>The step comes before the stack's services change.</summary>
    [JsonIgnore] public bool IsEarly => State is DeployState.Preparing or DeployState.Migrating;
}

public sealed record DeployedService(string Name, [property: JsonPropertyName("ID")] ServiceId Id)
{
    /// <summary>
    /// Filled in for the response about a failed deploy; never stored. After the failure of an early step, the last step has the services
    /// that do not run the previous version.
    /// </summary>
    public RunningVersions? Running { get; init; }

    /// <summary>The step only waits for the service.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsUnchanged { get; init; }
}

/// <summary>The numbers of a service's serving tasks by their versions.</summary>
/// <param name="Other">Tasks of an earlier deploy that had failed too.</param>
/// <param name="HasNewSpec">The service has not been rolled back.</param>
public sealed record RunningVersions(int New, int Previous, int Other, bool HasNewSpec)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsJob { get; init; }
}

/// <param name="Message">A whole sentence that names the service.</param>
public sealed record DeployFailure(string Message)
{
    /// <summary>The name of the service that has failed.</summary>
    public string? Service { get; init; }

    /// <summary>The task whose log shows the cause.</summary>
    [JsonPropertyName("TaskID")] public TaskId? TaskId { get; init; }

    /// <summary>The message may repeat a value that roles hide.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsConfidential { get; init; }

    /// <summary>Another request has ended the deploy, so nothing is known of its version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsTakenOver { get; init; }
}

[JsonNames]
public enum DeployState
{
    /// <summary>Starts the services that a migration needs.</summary>
    [JsonStringEnumMemberName("preparing")] Preparing,
    [JsonStringEnumMemberName("migrating")] Migrating,
    [JsonStringEnumMemberName("updating")] Updating,
    [JsonStringEnumMemberName("rolling_back")] RollingBack,
    [JsonStringEnumMemberName("done")] Done,
    [JsonStringEnumMemberName("failed")] Failed,
    [JsonStringEnumMemberName("rolled_back")] RolledBack,
}

/// <summary>A deploy's reaction to the failure of one of its services.</summary>
[JsonNames]
public enum DeployFailureAction
{
    /// <summary>The deploy has failed, and each service follows its own <c>failure_action</c>.</summary>
    [JsonStringEnumMemberName("pause")] Pause,

    /// <summary>All services, secrets and configs return to the previous version.</summary>
    [JsonStringEnumMemberName("rollback")] Rollback,
}
