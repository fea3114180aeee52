using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Commands;

/// <summary>A manager's report of the calls that it has served and that wrote no entry themselves, such as an exec or a refusal.</summary>
internal sealed record RecordCalls : Command
{
    /// <summary>Their <see cref="AuditRecord.Index"/> is that of this entry, whatever they say.</summary>
    public IReadOnlyList<AuditRecord> Calls { get; init => field = value ?? []; } = [];

    public IReadOnlyList<UserUse> Uses { get; init => field = value ?? []; } = [];
}
