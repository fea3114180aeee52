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

    /// <summary>The time at which the newest request has begun at its client, before its builds and waits.</summary>
    public DateTimeOffset RequestedAt { get; init; }

    public DeployFailureAction OnFailure { get; init; }

    /// <summary>True: the file has <c>on_failure: pause</c>, so no service goes back unless it says so itself.</summary>
    public bool? StatesPause { get; init; }

    /// <summary>The file's <c>on_failure</c>.</summary>
    internal DeployFailureAction? StatedAction => OnFailure == DeployFailureAction.Rollback || StatesPause == true ? OnFailure : null;

    /// <summary>Replaces the monitor period of every service.</summary>
    public TimeSpan? Monitor { get; init; }

    /// <summary>The request, for as long as some of its specs are held back.</summary>
    public DeployStack? Pending { get; init; }

    /// <summary>The stack before the deploy, or before the failed deploys that preceded it. Dropped when no rollback can follow.</summary>
    public IReadOnlyList<StackItem> Before { get; init => field = value ?? []; } = [];

    /// <summary>The services that this deploy and the failed deploys before it have changed. Migrations are not among them.</summary>
    public IReadOnlyList<DeployedService> Changed { get; init => field = value ?? []; } = [];

    /// <summary>The services that a failed deploy has changed and <c>--only</c> has left out. The next deploy waits for them.</summary>
    public IReadOnlyList<DeployedService> Unawaited { get; init => field = value ?? []; } = [];

    /// <summary>By rules before 10: the specs that the migrations of the present step get back if they fail.</summary>
    public IReadOnlyList<StackItem> FormerMigrations { get; init => field = value ?? []; } = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<DeployStatus> Earlier { get; init => field = value ?? []; } = [];

    /// <summary>The stack's newest version after the deploy's last step, or a scaling or a restart of that version.</summary>
    public int NewestVersion { get; init; }

    /// <summary>See <see cref="StackSpec.IsProtected"/>.</summary>
    public bool? IsProtected { get; init; }

    internal DeployPhase Phase => Status switch
    {
        { HasSucceeded: true } => DeployPhase.Succeeded,
        { State: DeployState.Failed, Step.IsEarly: false } => DeployPhase.Recoverable,
        { HasEnded: true } => DeployPhase.Reverted,
        { AwaitsOperator: true } => DeployPhase.AwaitingOperator,
        { Step.IsEarly: true } => DeployPhase.Holding,
        _ => DeployPhase.Updating,
    };

    /// <summary>The <see cref="Phase"/>, which for a deploy that has failed also depends on later changes of the stack.</summary>
    internal DeployPhase PhaseIn(ClusterState state) =>
        Phase is DeployPhase.Recoverable or DeployPhase.Reverted && !IsNewestChange(state) ? DeployPhase.Superseded : Phase;

    /// <summary>
    /// The stack's deploy if it has not succeeded, and no client has changed the stack since. Its
    /// <see cref="DeployStatus.PreviousVersion"/> is the last version that is known to work.
    /// </summary>
    internal static StoredDeploy? FindUnproven(ClusterState state, string stack) =>
        state.Deploys.GetValueOrDefault(stack) is { Phase: not DeployPhase.Succeeded } deploy && deploy.IsNewestChange(state)
            ? deploy
            : null;

    internal StoredDeploy WithStep(DeployStep step) =>
        this with { Status = Status with { Steps = [.. Status.Steps.Select((old, i) => i == Status.StepIndex ? step : old)] } };

    private bool IsNewestChange(ClusterState state) => state.StackHistories.GetValueOrDefault(Name)?.NewestNumber == NewestVersion;
}
