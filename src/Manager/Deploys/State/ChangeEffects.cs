using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>The parts of a <see cref="ChangePlan"/> that outlast the request. They are stored in the same entry as the change.</summary>
public sealed record ChangeEffects
{
    /// <summary>For the audit trail: the keys that change, by <c>service NAME</c> or <c>stack NAME</c>.</summary>
    public IReadOnlyDictionary<string, string>? Keys { get; init; }

    /// <summary>The losses to which nobody has consented.</summary>
    public IReadOnlyList<ClusterProblem> Events { get; init => field = value ?? []; } = [];

    /// <summary>The announcements of those events that are not silenced.</summary>
    public IReadOnlyList<Alert> Alerts { get; init => field = value ?? []; } = [];

    /// <summary>Only in entries before release 0.16.0, which removed standby copies without consent and kept them for a day.</summary>
    public IReadOnlyList<KeptCopies> Copies { get; init => field = value ?? []; } = [];

    /// <summary>The records that change. An empty one is removed.</summary>
    public IReadOnlyList<StoredMounts> Mounts { get; init => field = value ?? []; } = [];

    /// <summary>The record of the stack's inputs; null if it stays.</summary>
    public StackInputs? Inputs { get; init; }

    /// <summary>The stack's pasted file; null if it stays.</summary>
    public KeptText? Text { get; init; }

    /// <summary>The volumes in which the plan has found a write that their nodes have not reported yet.</summary>
    public IReadOnlyList<string> WrittenVolumes { get; init => field = value ?? []; } = [];
}

/// <summary>A volume that gets fewer standby copies.</summary>
/// <param name="Until">Null: the copies go at once.</param>
public sealed record KeptCopies(string Volume, DateTimeOffset? Until);
