using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Records a deploy that changes nothing, so that an older one which is still being built does not follow it.</summary>
/// <param name="Waited">See <see cref="DeployStack.Waited"/>.</param>
internal sealed record RepeatDeploy(string Stack, TimeSpan Waited) : Command;

/// <summary>Changes the verdict of a release whose deploy has succeeded: of its versions from the first to the last.</summary>
/// <param name="FailedBy">The code of its problem; null: it has worked after all.</param>
internal sealed record JudgeRelease(string Stack, int First, int Last, string? FailedBy) : LeaderCommand;

/// <summary>Fails a migration's run, unless this task of it has ended.</summary>
internal sealed record StopMigration(TaskId Task, string Reason) : LeaderCommand;

/// <summary>Runs a migration that is <see cref="MigrationStatus.Due"/>.</summary>
internal sealed record RepeatMigration(ServiceId Id) : LeaderCommand;

/// <summary>Stops or starts a stack's services. Their specs stay, so it makes no version.</summary>
internal sealed record SetStackStopped(string Stack, bool IsStopped) : Command
{
    /// <summary>The names of the services; empty for all.</summary>
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];
}
