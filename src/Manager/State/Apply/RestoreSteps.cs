using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>The version to which a stack returns.</summary>
/// <param name="ServiceIds">The ids for the services that have to be created again, by their names.</param>
/// <param name="Status">The status with which the rollback of each service begins.</param>
internal sealed record StackTarget(
    string Name, IReadOnlyList<StackItem> Items, IReadOnlyDictionary<string, string> ServiceIds, UpdateStatus Status)
{
    internal RollbackSpecs Specs { get; init; } = new();

    internal KeptValues? KeptValues { get; init; }

    /// <summary>The target with the backups, standby copies and protections of these items.</summary>
    internal StackTarget Keeping(IReadOnlyList<StackItem> today)
    {
        var settings = new KeptSettings(today, Items);
        return this with { Items = settings.ListItems(), Specs = Specs with { Settings = settings } };
    }
}

/// <summary>Rolls a service or a stack back to a version of its history. The old specs are checked as new ones are.</summary>
internal static class RestoreSteps
{
    internal static void Restore(Draft draft, RestoreService command)
    {
        if (!draft.Services.TryGetValue(command.Id, out var service) || service.PendingDelete)
        {
            draft.Refuse(RefusalKind.NotFound, $"service {command.Id} not found");
            return;
        }

        var history = ServiceHistory.Read(draft.State, service);
        if (history.Find(command.Number) is not { } revision)
        {
            RefuseNumber(draft, $"service {service.Spec.Name}", command.Number, [.. history.Revisions.Select(r => r.Stamp.Number)]);
            return;
        }

        var specs = new RollbackSpecs { Constraints = command.Constraints, Settings = FindKeptSettings(draft, service, revision) };
        revision = revision with { Spec = specs.Fit(service, revision.Spec) };
        Put(draft, service, revision, UpdateSteps.ManualRollback(draft), "");
        ServiceSteps.RefuseTakenPorts(draft, service.Id, revision.Spec, "");
        DependencySteps.Refuse(draft, revision.Spec, "");
    }

    internal static StackReply? Restore(Draft draft, RestoreStack command)
    {
        var history = StackHistory.Read(draft.State, command.Name);
        if (history.Revisions.Count == 0)
            draft.Refuse(RefusalKind.NotFound, $"stack {command.Name} not found");
        else if (!history.Has(command.Number))
            RefuseNumber(draft, $"stack {command.Name}", command.Number, [.. history.Revisions.Select(r => r.Stamp.Number)]);
        if (draft.Refused is not null)
            return null;

        var worked = command.KeepsScale ? RollbackTarget.FindLastWorked(VersionVerdicts.Read(draft.Finish(), command.Name)) : null;
        var target = new StackTarget(
            command.Name, [.. history.ItemsAt(command.Number).Values], command.ServiceIds, UpdateSteps.ManualRollback(draft))
        {
            KeptValues = command.KeptValues,
            Specs = new()
            {
                Scales = command.KeepsScale ? history.ItemsAt(worked ?? history.NewestNumber) : null, Constraints = command.Constraints,
            },
        };
        if (command.KeepsScale && draft.Has(ApplyChanges.ServedReleases))
            target = target.Keeping(StackHistory.ReadItems(draft.Finish(), command.Name));
        return new() { Changes = Restore(draft, target) };
    }

    internal static List<StackChange> Restore(Draft draft, StackTarget target)
    {
        foreach (var payload in target.KeptValues?.Payloads ?? [])
            draft.Put(StoredKinds.RetiredPayloads, payload);
        var items = target.Items.Select(item => target.KeptValues?.Find(item) ?? item).ToList();
        var (services, payloads) = (items.Where(m => m.Service is not null).ToList(), items.Where(m => m.Service is null).ToList());
        var changes = payloads.ConvertAll(item => Payload(draft, target.Name, item));
        changes.AddRange(StackSteps.Prune(draft, target.Name, services.Select(m => m.Name)));
        var restored = services.ConvertAll(item => Service(draft, target, item));
        changes.AddRange(restored);
        StackNetworkSteps.FollowDialect(draft, target.Name);

        // As in a deploy, ports and dependencies are checked when every service has its spec.
        var cycle = new Lazy<IReadOnlyList<string>?>(() => DependencySteps.FindCycle(draft));
        foreach (var (item, change) in services.Zip(restored))
        {
            ServiceSteps.RefuseTakenPorts(draft, new(change.Id), item.Service!.Spec, Where(item));
            DependencySteps.Refuse(draft, item.Service.Spec, Where(item), cycle);
        }

        changes.AddRange(RetiredPayloadSteps.UpdateUsers(draft, RetiredPayloadSteps.Successors(draft, changes), target.Name));
        changes.AddRange(StackPayloads.Prune(draft, target.Name, payloads.Select(m => (m.Kind, m.Name))));
        return changes;
    }

    /// <summary>A version of the release that runs can only be meant for its settings.</summary>
    private static KeptSettings? FindKeptSettings(Draft draft, Service service, ServiceRevision revision)
    {
        var present = StackItem.From(draft.State, service);
        List<StackItem> today = [present], earlier = [present with { Service = revision }];
        return draft.Has(ApplyChanges.ServedReleases) && !ReleaseContent.DifferOnlyInSettings(earlier, today)
            ? new(today, earlier)
            : null;
    }

    private static StackChange Payload(Draft draft, string stack, StackItem item)
    {
        var (noun, name) = (item.Kind, item.Name);
        if (draft.State.FindPayload(item.Id) is not { } wanted)
        {
            draft.Refuse(RefusalKind.Invalid, $"{noun} {name} was removed, and its data is gone: deploy the stack's file", Where(item));
            return new(noun, name, item.Id, StackAction.Unchanged);
        }

        var present = PayloadSteps.KindOf(draft, wanted).Named(name);
        if (present?.Id == wanted.Id)
            return new(noun, name, wanted.Id, StackAction.Unchanged);
        if (present is not null && !StackSteps.InStack(present.Content.Labels, stack))
            draft.Refuse(RefusalKind.Conflict, $"{noun} {name} exists and is not part of stack {stack}", Where(item));
        RetiredPayloadSteps.MakeCurrent(draft, wanted);
        return new(noun, name, wanted.Id, present is null ? StackAction.Created : StackAction.Updated);
    }

    private static StackChange Service(Draft draft, StackTarget target, StackItem item)
    {
        // The service's own history has a login that was renewed after the stack's version was recorded.
        var revision = draft.State.ServiceHistories.GetValueOrDefault(new(item.Id))?.Find(item.Service!.Stamp.Number)
            ?? item.Service!;
        revision = revision with { Spec = target.KeptValues?.Find(item)?.Service?.Spec ?? revision.Spec };
        var (name, where) = (item.Name, Where(item));
        var existing = draft.ServiceIndex.Named(name);
        revision = revision with { Spec = target.Specs.Fit(existing, revision.Spec) };
        if (existing is null)
        {
            var id = target.ServiceIds.GetValueOrDefault(name) ?? item.Id;
            if (!target.ServiceIds.ContainsKey(name))
                draft.Refuse(RefusalKind.Conflict, $"service {name} was removed during the rollback: try again", where);
            SpecReferences.Resolve(draft, revision.Spec, where);
            ServiceSteps.Put(draft, new(id), revision.Spec);
            LoginSteps.Set(draft, new(id), revision.Login);
            return new(item.Kind, name, id, StackAction.Created);
        }

        if (!StackSteps.InStack(existing.Spec.Labels, target.Name))
            draft.Refuse(RefusalKind.Conflict, $"service {name} exists and is not part of stack {target.Name}", where);
        if (existing.IsPruned)
            draft.Record(existing = existing with { IsPruned = false });
        if (SpecEquivalence.IsSame(existing.Spec, revision.Spec))
            return new(item.Kind, name, existing.Id.Value, StackAction.Unchanged);
        Put(draft, existing, revision, target.Status, where);
        return new(item.Kind, name, existing.Id.Value, StackAction.Updated);
    }

    private static void Put(Draft draft, Service service, ServiceRevision revision, UpdateStatus status, string where)
    {
        SpecReferences.Resolve(draft, revision.Spec, where); // refuses networks, secrets and configs that are gone
        ServiceSteps.RefuseChangedIdentity(draft, service, revision.Spec, where);
        ServiceSteps.Replace(draft, service, revision.Spec, status);
        LoginSteps.Update(draft, service, revision.Spec, isRollback: true);
        LoginSteps.Set(draft, service.Id, revision.Login);
    }

    private static void RefuseNumber(Draft draft, string subject, int number, List<int> kept)
    {
        var range = kept switch
        {
            [var only] => FormattableString.Invariant($"only version {only}"),
            _ when kept[^1] - kept[0] == kept.Count - 1 => FormattableString.Invariant($"the versions {kept[0]} to {kept[^1]}"),
            _ => $"the versions {string.Join(", ", kept)}",
        };
        draft.Refuse(RefusalKind.Invalid, FormattableString.Invariant($"{subject} has no version {number}: its history has {range}"));
    }

    private static string Where(StackItem item) => $"{item.Kind}s.{item.Name}";
}
