using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Deploys or removes a whole stack in one step. If anything is wrong, nothing changes and every problem is reported.</summary>
internal static class StackSteps
{
    internal static StackReply? Deploy(Draft draft, DeployStack command)
    {
        var spec = command.Spec;
        if (command.NetworkIds.Count != spec.Networks.Count || command.ServiceIds.Count != spec.Services.Count
            || command.SecretIds.Count != spec.Secrets.Count || command.ConfigIds.Count != spec.Configs.Count
            || command.ClusterVolumeIds.Count != spec.ClusterVolumes.Count)
        {
            draft.Refuse(RefusalKind.Invalid, "a stack needs one id for each network, secret, config and service");
            return null;
        }

        var changes = new List<StackChange>();
        for (var i = 0; i < spec.Networks.Count; i++)
            changes.Add(StackNetworkSteps.Put(draft, command, spec.Networks[i], command.NetworkIds[i]));
        for (var i = 0; i < spec.Secrets.Count; i++)
            changes.Add(StackPayloads.Put(draft, command.Name, new Secret { Id = command.SecretIds[i], Spec = spec.Secrets[i] }));
        for (var i = 0; i < spec.Configs.Count; i++)
            changes.Add(StackPayloads.Put(draft, command.Name, new Config { Id = command.ConfigIds[i], Spec = spec.Configs[i] }));
        foreach (var (volume, id) in spec.ClusterVolumes.Zip(command.ClusterVolumeIds))
            changes.Add(ClusterVolumeSteps.Deploy(draft, command.Name, id, volume));
        if (spec.Prune)
            changes.AddRange(Prune(draft, command.Name, spec.Services.Select(s => s.Name)));
        else if (spec.Removed is { } removed && draft.Has(ClusterCapabilities.Questions))
            changes.AddRange(Prune(draft, command.Name, ListStaying(draft, command, removed)));

        var services = new DeployedServices();
        var successors = RetiredPayloadSteps.Successors(draft, changes);
        foreach (var (service, id) in spec.Services.Zip(command.ServiceIds))
            changes.Add(Service(draft, command, RetiredPayloadSteps.WithSuccessors(service, successors), id, services));

        StackNetworkSteps.FollowDialect(draft, command.Name);

        // Ports are checked when every service has its new ones, so that two services of a stack can exchange theirs.
        var cycle = new Lazy<IReadOnlyList<string>?>(() => DependencySteps.FindCycle(draft));
        foreach (var (id, stored, where) in services.All)
        {
            ServiceSteps.RefuseTakenPorts(draft, id, stored, where);
            DependencySteps.Refuse(draft, stored, where, cycle);
        }

        // Services that the file does not have may use its secrets and configs, too.
        changes.AddRange(RetiredPayloadSteps.UpdateUsers(draft, successors));

        // Last, when no service of the stack needs them any more.
        if (spec.Prune)
        {
            changes.AddRange(StackPayloads.Prune(
                draft, command.Name, spec.Secrets.Select(s => ("secret", s.Name)).Concat(spec.Configs.Select(c => ("config", c.Name)))));
        }

        ChangeSteps.RecordNamed(draft, spec.Services);
        return new() { Changes = changes };
    }

    internal static StackReply Remove(Draft draft, RemoveStack command)
    {
        var before = draft.State;
        if (command.RemovesPreview)
            ExpirySteps.Request(draft, command.Name);
        var changes = Prune(draft, command.Name, []).ToList();
        draft.Remove(StoredKinds.Deploys, command.Name);
        draft.Remove(StoredKinds.Maintenances, command.Name);

        // A cluster volume outlives its stack, and its plugin still needs its secrets.
        foreach (var payload in draft.Secrets.Values.Concat<StoredPayload>(draft.Configs.Values)
            .Where(p => InStack(p.Content.Labels, command.Name) && ClusterVolumeSteps.UsersOf(draft, p).Count == 0))
        {
            PayloadSteps.Remove(draft, PayloadSteps.KindOf(draft, payload), payload.Id);
            changes.Add(new(payload.Noun, payload.Content.Name, payload.Id, StackAction.Removed));
        }

        changes.AddRange(StackNetworkSteps.Remove(draft, before, command.Name));
        return new() { Changes = changes };
    }

    /// <summary>Removes the stack's services that do not have one of these names.</summary>
    internal static IEnumerable<StackChange> Prune(Draft draft, string stack, IEnumerable<string> wanted)
    {
        var kept = wanted.ToHashSet(StringComparer.Ordinal);
        var gone = draft.ServiceIndex.InStack(stack).Where(s => !kept.Contains(s.Spec.Name)).ToList();
        foreach (var service in gone)
        {
            draft.Put(service with { PendingDelete = true });
            yield return new("service", service.Spec.Name, service.Id.Value, StackAction.Removed);
        }
    }

    private static IEnumerable<string> ListStaying(Draft draft, DeployStack command, IReadOnlyList<string> removed) =>
        draft.ServiceIndex.InStack(command.Name).Select(service => service.Spec.Name).Except(removed, StringComparer.Ordinal)
            .Concat(command.Spec.Services.Select(service => service.Name));

    private static StackChange Service(Draft draft, DeployStack command, ServiceSpec wanted, ServiceId id, DeployedServices services)
    {
        var where = $"services.{wanted.Name}";
        var stored = SpecReferences.Resolve(draft, wanted, where);
        if (draft.ServiceIndex.Named(wanted.Name) is not { } existing)
        {
            ServiceSteps.Put(draft, id, stored);
            LoginSteps.Set(draft, id, command.Registries.GetValueOrDefault(wanted.Name));
            services.Add(id, stored, where);
            return new("service", wanted.Name, id.Value, StackAction.Created);
        }

        if (!services.Add(existing.Id, stored, where))
            draft.Refuse(RefusalKind.Invalid, $"service {wanted.Name} is named twice in stack {command.Name}", where);
        else if (!InStack(existing.Spec.Labels, command.Name))
            draft.Refuse(RefusalKind.Conflict, $"service {wanted.Name} exists and is not part of stack {command.Name}", where);
        if (draft.Has(ApplyChanges.EquivalentSpecs))
            stored = SpecEquivalence.Complete(stored, existing.Spec);

        // A drain distinguishes the stated order stop-first from the default one.
        var isSameOrder = !draft.Has(ApplyChanges.ExplicitUpdateOrder)
            || (existing.Spec.UpdateConfig?.Order ?? "") == (stored.UpdateConfig?.Order ?? "");
        var isSame = draft.Has(ApplyChanges.EquivalentSpecs)
            ? isSameOrder && SpecEquivalence.IsSame(existing.Spec, stored)
            : StateJson.Same(existing.Spec, stored, StateJson.ServiceSpec);
        if (!isSame)
            LoginSteps.Update(draft, existing, stored);
        LoginSteps.Set(draft, existing.Id, command.Registries.GetValueOrDefault(wanted.Name));
        if (isSame)
            return new("service", wanted.Name, existing.Id.Value, existing.IsStopped ? StackAction.Updated : StackAction.Unchanged);
        ServiceSteps.RefuseChangedIdentity(draft, existing, stored, where);
        ServiceSteps.Replace(draft, existing, stored, status: null);
        return new("service", wanted.Name, existing.Id.Value, StackAction.Updated);
    }

    internal static bool InStack(IReadOnlyDictionary<string, string> labels, string stack) =>
        labels.TryGetValue(StackSpec.NamespaceLabel, out var name) && name == stack;

    /// <summary>The services of the stack with their stored specs, in the order of the stack.</summary>
    private sealed class DeployedServices
    {
        private readonly HashSet<ServiceId> ids = [];

        internal List<(ServiceId Id, ServiceSpec Spec, string Where)> All { get; } = [];

        /// <summary>Returns false if the stack has named the service before.</summary>
        internal bool Add(ServiceId id, ServiceSpec spec, string where)
        {
            All.Add((id, spec, where));
            return ids.Add(id);
        }
    }
}
