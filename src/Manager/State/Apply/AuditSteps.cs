using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the managers' reports of calls.</summary>
internal static class AuditSteps
{
    internal static void Record(Draft draft, RecordCalls command)
    {
        foreach (var call in command.Calls)
            draft.Audit = draft.Audit.Add(call with { Index = draft.Version.Index });
        foreach (var use in command.Uses)
        {
            if (draft.State.Users.ContainsKey(use.UserId) && !(draft.State.UserUses.GetValueOrDefault(use.UserId)?.At > use.At))
                draft.Put(StoredKinds.UserUses, use);
        }
    }
}
