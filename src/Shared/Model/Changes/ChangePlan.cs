using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>The effects of one change of services, as a manager finds them before the change. Clients only render it.</summary>
public sealed record ChangePlan
{
    /// <summary>
    /// The <see cref="Problem.Member"/> of a refusal that asks a <see cref="Question"/>. Its <see cref="Problem.Item"/> is the key.
    /// </summary>
    public const string LossMember = "Loss";

    /// <summary>The <see cref="Problem.Member"/> of the last line of a refusal that the parameter <c>force</c> overrides.</summary>
    public const string ForceMember = "Force";

    /// <summary>The <see cref="Problem.Member"/> of the refusal of a change whose <see cref="Stamp"/> or digest is outdated.</summary>
    public const string OutdatedMember = "Outdated";

    /// <summary>The objects that are added, changed, restarted or removed.</summary>
    public IReadOnlyList<PlannedChange> Changes { get; init => field = value ?? []; } = [];

    /// <summary>The protections and settings that the change takes away, each as the event that it leaves without consent.</summary>
    public IReadOnlyList<ClusterProblem> Losses { get; init => field = value ?? []; } = [];

    /// <summary>The stack's services that have left the file, and stay.</summary>
    public IReadOnlyList<string> Orphans { get; init => field = value ?? []; } = [];

    /// <summary>Sentences about other things that stay as they are, although the request may suggest otherwise.</summary>
    public IReadOnlyList<string> Notices { get; init => field = value ?? []; } = [];

    /// <summary>Sentences about what the new sources of a deploy's mounts become.</summary>
    public IReadOnlyList<string> Mounts { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Only for a person's deploy or rollback of a stack: identifies the stack as the plan has found it. A request with this parameter
    /// <c>stamp</c> is refused if the stack has changed since.
    /// </summary>
    public string? Stamp { get; init; }

    /// <summary>Comes with <see cref="Stamp"/>. A request with this parameter <c>digest</c> is refused if its plan is another.</summary>
    public string? Digest { get; init; }
}

/// <summary>An object that a change or a version affects.</summary>
/// <param name="Kind">
/// <c>stack</c>, <c>service</c>, <c>network</c>, <c>volume</c>, <c>secret</c>, <c>config</c> or <c>variable</c>.
/// </param>
public sealed record PlannedChange(string Kind, string Name, StackAction Action)
{
    /// <summary>The settings that differ, for an object that is updated; the image, for a service that is created.</summary>
    public IReadOnlyList<ChangedSetting> Settings { get; init => field = value ?? []; } = [];

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool ReplacesTasks { get; init; }

    /// <summary>The service has ended, and the deploy starts it with the tasks' present settings.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool StartsAgain { get; init; }
}
