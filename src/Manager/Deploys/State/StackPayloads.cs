using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>The secrets and configs of a stack. New data makes a new version (<see cref="RetiredPayloadSteps"/>).</summary>
internal static class StackPayloads
{
    internal static StackChange Put(Draft draft, string stack, StoredPayload wanted)
    {
        var (noun, name) = (wanted.Noun, wanted.Content.Name);
        var where = $"{noun}s.{name}";
        if (PayloadSteps.KindOf(draft, wanted).Named(name) is not { } existing)
        {
            if (wanted.Content.Data is null)
                draft.Refuse(RefusalKind.NotFound, $"{noun} {name} not found, and the stack gives no data to make it from", where);
            else
                PayloadSteps.Create(draft, wanted, where);
            return new(noun, name, wanted.Id, StackAction.Created);
        }

        // An early step of this deploy may have created the payload with the wanted id.
        var hasRepeatedId = existing.Id == wanted.Id && !draft.Has(ApplyChanges.Deploys);
        if (hasRepeatedId || existing.Version == draft.Version)
            draft.Refuse(RefusalKind.Invalid, $"{noun} {name} is named twice in stack {stack}", where);
        else if (!StackSteps.InStack(existing.Content.Labels, stack))
            draft.Refuse(RefusalKind.Conflict, $"{noun} {name} exists and is not part of stack {stack}", where);
        else if (draft.Has(ApplyChanges.PayloadVersions))
            return RetiredPayloadSteps.Put(draft, existing, wanted);
        else if (PayloadSteps.OtherData(existing.Content, wanted.Content))
            draft.Refuse(RefusalKind.Invalid, Changed(noun, name, "data"), where, "Data");
        else if (!PayloadSteps.HasSameContent(existing.Content, wanted.Content))
            draft.Refuse(RefusalKind.Invalid, Changed(noun, name, "template driver"), where, "Templating");
        return PayloadSteps.Relabel(draft, existing, wanted.Content.Labels);
    }

    /// <summary>
    /// Removes the stack's other secrets and configs, unless a service outside of the stack or a backup uses them. They stay as retired
    /// versions while a rollback can bring them back.
    /// </summary>
    internal static IReadOnlyList<StackChange> Prune(Draft draft, string stack, IEnumerable<(string Noun, string Name)> wanted)
    {
        var kept = wanted.ToHashSet();
        List<StoredPayload> gone =
        [
            .. draft.Secrets.Values.Concat<StoredPayload>(draft.Configs.Values)
                .Where(payload => StackSteps.InStack(payload.Content.Labels, stack))
                .Where(payload => !kept.Contains((payload.Noun, payload.Content.Name)) && !IsUsed(draft, payload)),
        ];
        foreach (var payload in gone)
        {
            if (draft.Has(ApplyChanges.PayloadVersions))
                RetiredPayloadSteps.Retire(draft, payload);
            else
                draft.Remove(payload);
        }

        return [.. gone.Select(p => new StackChange(p.Noun, p.Content.Name, p.Id, StackAction.Removed))];
    }

    private static bool IsUsed(Draft draft, StoredPayload payload)
    {
        if (PayloadSteps.Users(draft, payload).Count > 0 || ClusterVolumeSteps.UsersOf(draft, payload).Count > 0)
            return true;
        if (payload is not Secret || !draft.Has(ApplyChanges.BackupChecks))
            return false;
        var name = payload.Content.Name;
        return BackupSecretUsers.List(draft.State, name).Concat(ProxySecrets.ListUsers(draft.State, name)).Any();
    }

    private static string Changed(string noun, string name, string what) =>
        $"{noun} {name} exists with other {what}: only updates to Labels are allowed, so give the new one another name "
        + $"('name: {name}_v2' under {noun}s); the services then move over to it, and --prune removes the old one";
}
