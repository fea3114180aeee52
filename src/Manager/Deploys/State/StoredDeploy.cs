using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>The newest deploy of a stack, with everything that a new leader needs to finish the deploy or to roll it back.</summary>
/// <param name="Name">The stack's name.</param>
internal sealed record StoredDeploy(string Name, DeployStatus Status)
{
    /// <summary>The number of earlier deploys that are kept, so that a client learns the result although others have followed.</summary>
    internal const int MaxEarlier = 9;

    /// <summary>The time of the client's first attempt, before it waited for other deploys.</summary>
    public DateTimeOffset RequestedAt { get; init; }

    public DeployFailureAction OnFailure { get; init; }

    /// <summary>Replaces the monitor period of every service.</summary>
    public TimeSpan? Monitor { get; init; }

    /// <summary>The request, for as long as some of its specs are held back.</summary>
    public DeployStack? Pending { get; init; }

    /// <summary>The stack before the deploy, or before the failed deploys that preceded it. Dropped when no rollback can follow.</summary>
    public IReadOnlyList<StackItem> Before { get; init => field = value ?? []; } = [];

    /// <summary>The services that this deploy and the failed deploys before it have changed. Migrations are not among them.</summary>
    public IReadOnlyList<DeployedService> Changed { get; init => field = value ?? []; } = [];

    /// <summary>The specs that the migrations of the present step get back if they fail.</summary>
    public IReadOnlyList<StackItem> FormerMigrations { get; init => field = value ?? []; } = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<DeployStatus> Earlier { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The deploy has not succeeded, and no client has changed the stack since. <see cref="DeployStatus.PreviousVersion"/> is then the
    /// last version that is known to work.
    /// </summary>
    internal bool IsUnproven(ClusterState state) => !Status.HasSucceeded
        && state.StackHistories.GetValueOrDefault(Name)?.NewestNumber == NewestVersion;

    /// <summary>The stack's newest version after the deploy's last step.</summary>
    public int NewestVersion { get; init; }

    /// <summary>
    /// The stack runs the specs of a failed deploy, which may still come to work: after a resume, or when a node is back.
    /// </summary>
    internal bool MayRecover(ClusterState state) => Status is { State: DeployState.Failed, Step.IsEarly: false } && IsUnproven(state);

    internal StoredDeploy WithStep(DeployStep step) =>
        this with { Status = Status with { Steps = [.. Status.Steps.Select((old, i) => i == Status.StepIndex ? step : old)] } };
}
