using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the managers' reports of calls.</summary>
internal static class AuditSteps
{
    internal static void Record(Draft draft, RecordCalls command)
    {
        foreach (var call in command.Calls)
        {
            var kept = draft.Has(ClusterCapabilities.AuditWords) ? call : call with { Stack = null, Command = null, Detail = null };
            draft.Audit = draft.Audit.Add(kept with { Index = draft.Version.Index });
        }

        foreach (var use in command.Uses)
        {
            if (draft.State.Users.ContainsKey(use.UserId) && !(draft.State.UserUses.GetValueOrDefault(use.UserId)?.At > use.At))
                draft.Put(StoredKinds.UserUses, use);
        }
    }
}
