using System.Text.Json.Serialization;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Records a deploy that changes nothing, so that an older one which is still being built does not follow it.</summary>
/// <param name="Waited">See <see cref="DeployStack.Waited"/>.</param>
internal sealed record RepeatDeploy(string Stack, TimeSpan Waited) : Command
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RenewsPreview { get; init; }

    /// <summary>The lifetime that the deploy states. Null keeps the stored one.</summary>
    public TimeSpan? ExpireAfter { get; init; }
}

/// <summary>Creates a watch, or replaces the one of that name.</summary>
/// <param name="Id">Of the new config.</param>
internal sealed record PutWatch(string Id, ConfigSpec Spec) : Command;

/// <summary>Begins the removal of a preview whose lifetime has passed since this <see cref="StackLifetime.Revision"/>.</summary>
internal sealed record ExpireStack(string Stack, ulong Revision) : LeaderCommand;

/// <summary>Removes those objects of a preview that nothing uses any more, and stores what the removal waits for.</summary>
internal sealed record AdvanceRemoval(string Stack, ulong Revision) : LeaderCommand
{
    public PreviewRemoval Status { get; init => field = value ?? new(); } = new();

    /// <summary>No node has data of the stack, so the removal ends unless an object is left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool NodesAreEmpty { get; init; }
}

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
