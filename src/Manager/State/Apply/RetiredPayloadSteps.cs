using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Replaces secrets and configs by new versions, and deletes the retired ones that nothing needs. Each version has a random id of its own,
/// so new data is a change of the task template like any other, and nothing that clients see is derived from the data.
/// </summary>
internal static class RetiredPayloadSteps
{
    internal static StackReply? Replace(Draft draft, ReplacePayload command)
    {
        var wanted = command.ToPayload();
        if (PayloadSteps.FindAtVersion(draft, PayloadSteps.KindOf(draft, wanted), command.Id, command.Version) is not { } stored)
            return null;
        if (wanted.Content.Name != stored.Content.Name)
        {
            draft.Refuse(RefusalKind.Invalid, $"{stored.Noun} {stored.Content.Name} cannot be renamed", "Name");
            return null;
        }

        var change = Put(draft, stored, wanted);

        // Also if the data is the same: a service that was rolled back to an earlier version gets the present one again.
        var successors = VersionsOf(draft, stored).ToDictionary(retired => retired.Id, _ => change.Id, StringComparer.Ordinal);
        return new() { Changes = [change, .. UpdateUsers(draft, successors, command.DeployedStack)] };
    }

    /// <summary>Makes the wanted content the present version. A spec without data keeps the stored data.</summary>
    internal static StackChange Put(Draft draft, StoredPayload stored, StoredPayload wanted)
    {
        var (noun, name, labels) = (stored.Noun, stored.Content.Name, wanted.Content.Labels);
        if (PayloadSteps.HasSameContent(stored.Content, wanted.Content))
            return PayloadSteps.Relabel(draft, stored, labels);

        var next = NextVersion(draft, stored, wanted);
        MakeCurrent(draft, PayloadSteps.With(next, labels, next.Content.Data) with { CreatedAt = stored.CreatedAt });
        return new(noun, name, next.Id, StackAction.Updated);
    }

    /// <summary>Content that comes back gets its former id, so that the tasks that still have it are not replaced.</summary>
    internal static StoredPayload NextVersion(Draft draft, StoredPayload stored, StoredPayload wanted)
    {
        wanted = PayloadSteps.With(wanted, wanted.Content.Labels, wanted.Content.Data ?? stored.Content.Data);
        return VersionsOf(draft, stored).Find(retired => PayloadSteps.HasSameContent(retired.Content, wanted.Content)) ?? wanted;
    }

    /// <summary>Makes the payload's name lead to it, and retires the version that had the name.</summary>
    internal static void MakeCurrent(Draft draft, StoredPayload payload)
    {
        if (PayloadSteps.KindOf(draft, payload).Named(payload.Content.Name) is { } present)
            Retire(draft, present);
        draft.Remove(StoredKinds.RetiredPayloads, payload.Id);
        draft.Put(payload);
    }

    internal static void Retire(Draft draft, StoredPayload payload)
    {
        draft.Remove(payload);
        draft.Put(StoredKinds.RetiredPayloads, RetiredPayload.From(payload));
    }

    /// <summary>The retired versions that have the payload's kind and name.</summary>
    internal static List<StoredPayload> VersionsOf(Draft draft, StoredPayload payload) =>
    [
        .. draft.State.RetiredPayloads.Values.Select(r => r.Payload)
            .Where(p => p.Noun == payload.Noun && p.Content.Name == payload.Content.Name),
    ];

    /// <summary>The ids of the payloads that a stack has updated, each by the ids of its retired versions.</summary>
    internal static Dictionary<string, string> Successors(Draft draft, IEnumerable<StackChange> changes)
    {
        var updated = changes.Where(c => c.Action == StackAction.Updated).DistinctBy(c => (c.Kind, c.Name))
            .ToDictionary(c => (c.Kind, c.Name), c => c.Id);
        return updated.Count == 0 ? [] : draft.State.RetiredPayloads.Values.Select(r => r.Payload)
            .Where(p => updated.ContainsKey((p.Noun, p.Content.Name)))
            .ToDictionary(p => p.Id, p => updated[(p.Noun, p.Content.Name)], StringComparer.Ordinal);
    }

    internal static ServiceSpec WithSuccessors(ServiceSpec spec, Dictionary<string, string> successors)
    {
        if (successors.Count == 0 || spec.TaskTemplate.ContainerSpec is not { } container)
            return spec;
        container = container with
        {
            Secrets = [.. container.Secrets.Select(r => r with { SecretId = successors.GetValueOrDefault(r.SecretId, r.SecretId) })],
            Configs = [.. container.Configs.Select(r => r with { ConfigId = successors.GetValueOrDefault(r.ConfigId, r.ConfigId) })],
        };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    /// <summary>Updates each service whose spec has one of the retired versions, once for all of them.</summary>
    /// <param name="skippedStack">The services of this stack are left as they are.</param>
    internal static List<StackChange> UpdateUsers(Draft draft, Dictionary<string, string> successors, string? skippedStack = null)
    {
        var users = successors.Keys.SelectMany(draft.ServiceIndex.References.Using).Distinct().Order().Select(id => draft.Services[id])
            .Where(s => skippedStack is null || !StackSteps.InStack(s.Spec.Labels, skippedStack)).ToList();
        foreach (var service in users)
        {
            var spec = WithSuccessors(service.Spec, successors);
            LoginSteps.Update(draft, service, spec);
            ServiceSteps.Replace(draft, service, spec, status: null);
        }

        return users.ConvertAll(s => new StackChange("service", s.Spec.Name, s.Id.Value, StackAction.Updated));
    }

    /// <summary>
    /// Deletes the retired versions that have lost their last use in this entry. Only an entry in which a service or a stack gives up such
    /// a version passes over the other services and stacks.
    /// </summary>
    internal static void Collect(Draft draft, ClusterState before)
    {
        if (draft.State.RetiredPayloads.Count == 0)
            return;
        var now = draft.Finish();
        var services = now.Services.ChangesSince(before.Services).Select(c => c.Key)
            .Union(now.Tasks.ByService.ChangesSince(before.Tasks.ByService).Select(c => c.Key));
        var unused = services.SelectMany(id => UsedBy(before, id).Where(now.RetiredPayloads.ContainsKey).Except(UsedBy(now, id)))
            .Concat(now.StackHistories.ChangesSince(before.StackHistories).SelectMany(c => UsedBy(c.Before).Except(UsedBy(c.After))))
            .Concat(now.RetiredPayloads.ChangesSince(before.RetiredPayloads).Select(c => c.Key))
            .Where(now.RetiredPayloads.ContainsKey).ToHashSet(StringComparer.Ordinal);
        var uses = now.Services.Keys.SelectMany(id => UsedBy(now, id)).Concat(now.StackHistories.Values.SelectMany(UsedBy));
        using (var use = uses.GetEnumerator())
        {
            while (unused.Count > 0 && use.MoveNext())
                unused.Remove(use.Current);
        }

        foreach (var id in unused)
            draft.Remove(StoredKinds.RetiredPayloads, id);
    }

    /// <summary>The payloads of the service's specs, of its history, and of its tasks that run or are going to.</summary>
    private static IEnumerable<string> UsedBy(ClusterState state, ServiceId id)
    {
        var service = state.Services.GetValueOrDefault(id);
        var history = state.ServiceHistories.GetValueOrDefault(id)?.Revisions ?? [];
        return history.Select(r => r.Spec).Append(service?.Spec).Append(service?.PreviousSpec).Select(spec => spec?.TaskTemplate)
            .Concat(state.Tasks.IndexFor(id).Templates.Where(t => t.Tasks.Unfinished + t.Tasks.Running > 0).Select(t => t.Template))
            .SelectMany(ServiceReferences.PayloadsOf);
    }

    private static IEnumerable<string> UsedBy(StackHistory? history) => (history?.KeptItems() ?? [])
        .SelectMany(member => member.Service is { } service ? ServiceReferences.PayloadsOf(service.Spec.TaskTemplate) : [member.Id]);
}
