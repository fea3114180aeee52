using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Stores the permit of a one-off command, and deletes the permits that have expired or are too many.</summary>
internal static class OneOffSteps
{
    internal static void Permit(Draft draft, PermitOneOff command)
    {
        if (draft.Services.GetValueOrDefault(command.Permit.ServiceId) is not { PendingDelete: false } service)
        {
            draft.Refuse(RefusalKind.NotFound, $"service {command.Permit.ServiceId} not found");
            return;
        }

        foreach (var old in draft.State.OneOffPermits.Values)
        {
            if (old.Until <= draft.At || draft.State.OneOffPermits.Count >= OneOffPermit.MaxCount)
                draft.Remove(StoredKinds.OneOffPermits, old.Index);
        }

        draft.Put(StoredKinds.OneOffPermits, command.Permit with { Index = draft.Version.Index });
        if (command.Lease is { } lease && draft.State.Users.GetValueOrDefault(command.UserId ?? "") is { } user)
            UserSteps.PutLease(draft, user, lease);
        var action = new ClientAction("service", "run-command", service.Id.Value, service.Spec.Name);
        var hasWords = draft.Has(ClusterCapabilities.AuditWords);
        draft.RecordChange(hasWords ? action with { Stack = StackNames.FromLabels(service.Spec.Labels), Command = command.Text } : action);
    }
}
