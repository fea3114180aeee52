using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Moves a stack's deploy on. The command does nothing unless that deploy is still at the step that the leader has judged.
/// </summary>
/// <param name="Id">See <see cref="DeployStatus.Id"/>.</param>
internal sealed record AdvanceDeploy(string Name, ulong Id, int Step, DeployAction Action) : LeaderCommand
{
    public DeployFailure? Failure { get; init; }

    /// <summary>For a rollback: the volumes and paths that no task has written, as <see cref="WrittenData"/> names them.</summary>
    public IReadOnlyList<string> UnwrittenData { get; init => field = value ?? []; } = [];

    /// <summary>For a rollback: the services that have written a source which their former version does not mount there.</summary>
    public IReadOnlyList<string> MovedWriters { get; init => field = value ?? []; } = [];

    /// <summary>The ids for the services that a rollback has to create again, by their names.</summary>
    public IReadOnlyDictionary<string, string> ServiceIds
    {
        get;
        init => field = value ?? FrozenDictionary<string, string>.Empty;
    } = FrozenDictionary<string, string>.Empty;
}

[JsonNames]
internal enum DeployAction
{
    /// <summary>The step has succeeded: the next step begins, or the deploy ends.</summary>
    [JsonStringEnumMemberName("continue")] Continue,
    [JsonStringEnumMemberName("fail")] Fail,
    [JsonStringEnumMemberName("rollback")] RollBack,
    [JsonStringEnumMemberName("await-operator")] AwaitOperator,
    [JsonStringEnumMemberName("resume")] Resume,
}
