using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Records which client changed which object. Tasks are left out: the cluster itself creates and ends them.</summary>
internal static class AuditPlan
{
    /// <summary>More objects of one type than this become one record, so that the size of a deploy costs no history.</summary>
    private const int MaxOfType = 20;

    /// <param name="before">The state before the entry with this index.</param>
    internal static List<AuditRecord> Plan(ClusterState before, ulong index, Command command, IEnumerable<ObjectChange> changes)
    {
        if (command.By is not { Length: > 0 } by || !ApplyChanges.AuditTrail.IsIn(command.Rules))
            return [];
        var isCurrent = ApplyChanges.CallAudit.IsIn(command.Rules);
        var hasWords = ApplyRules.Includes(command.Rules, ClusterCapabilities.AuditWords);
        var verb = command switch
        {
            RunJob => "run",
            CancelRun => "cancel",
            SetStackStopped set => set.IsStopped ? "stop" : "start",
            _ => null,
        };
        if (command is AdvanceRemoval)
            changes = changes.Where(change => change.Before is not ProblemRecord);
        var actions = (
            from change in changes
            let action = Describe(change)
            where action is not null
            select Reword(action with { Action = verb ?? action.Action }, change)).ToList();
        if (isCurrent && actions.Count > MaxOfType)
            actions = [.. actions.GroupBy(one => $"{one.Type} {one.Action}", StringComparer.Ordinal).SelectMany(same => Merge([.. same]))];
        var own = Describe(command) ?? (hasWords ? AuditWords.Describe(before, command) : null);
        if (isCurrent && own is not null)
            actions.Add(Reword(own, null));
        if (command is DeployStack { Fills: [var fill, ..] } && ApplyChanges.NameOwners.IsIn(command.Rules))
            actions.Add(Reword(new("stack", "data-from", fill.SourceStack, fill.SourceStack), null));
        return actions.ConvertAll(one => new AuditRecord(index, command.At, by, one.Type, one.Action, one.Id, one.Name)
        {
            ClientAddress = isCurrent ? command.ClientAddress : null,
            Keys = one.Type is "service" or "stack" ? command.Effects?.Keys?.GetValueOrDefault($"{one.Type} {one.Name}") : null,
            Stack = one.Stack, Command = one.Command, Detail = one.Detail,
        });

        ClientAction Reword(ClientAction action, ObjectChange? change) =>
            hasWords ? AuditWords.Reword(action, before, command, change) : action;
    }

    internal static ClusterState Record(ClusterState state, Command command, List<AuditRecord> records)
    {
        var isFair = ApplyChanges.CallAudit.IsIn(command.Rules);
        return records.Count == 0 ? state : state with { Audit = records.Aggregate(state.Audit, (trail, one) => trail.Add(one, isFair)) };
    }

    private static List<ClientAction> Merge(List<ClientAction> same) => same.Count <= MaxOfType
        ? same
        : [same[0] with { Id = "", Name = FormattableString.Invariant($"{same[0].Name} and {same.Count - 1} more") }];

    /// <summary>The commands whose own entry may change no watched object.</summary>
    private static ClientAction? Describe(Command command) => command switch
    {
        DeployStack deploy => new("stack", "deploy", deploy.Name, deploy.Name),
        RestoreStack restore => new("stack", "rollback", restore.Name, restore.Name),
        RemoveStack { RemovesPreview: true } remove => new("stack", "remove", remove.Name, remove.Name),
        PutManifest put => new(
            "registry-image", "push", put.Manifest.Digest, put.Tags.Count > 0 ? $"{put.Repository}:{put.Tags[0]}" : put.Repository),
        _ => null,
    };

    private static ClientAction? Describe(ObjectChange change) => (change.After ?? change.Before) switch
    {
        // A removed service stays until its tasks have ended.
        Service { PendingDelete: true } s when change is { Before: Service { PendingDelete: true } } => null,
        Service { PendingDelete: true } s => new("service", "remove", s.Id.Value, s.Spec.Name),
        Service { IsPruned: true } s when change.Before is Service { IsPruned: false } => new("service", "remove", s.Id.Value, s.Spec.Name),
        Service s => new("service", Action(change), s.Id.Value, s.Spec.Name),
        Node n => new("node", Action(change), n.Id.Value, n.Description?.Hostname ?? ""),
        Network n => new("network", Action(change), n.Id.Value, n.Name),
        StoredClusterVolume v => new("volume", v.PendingDelete ? "remove" : Action(change), v.Id, v.Name),
        StoredPayload p => new(p.Noun, Action(change), p.Id, p.Content.Name),
        RegistryChange a => new(a.Type, Action(change), a.Id, a.Name),
        RebalanceRun r => new("swarm", change.Before is RebalanceRun { IsActive: true } ? "rebalance-cancel" : "rebalance", r.Id, ""),
        VolumeAction v => new("volume", v.Action, v.Name, v.Name),
        ExpiryEvent e => new("stack", e.Action, e.Stack, e.Stack),
        ClientAction a => a,
        ClusterUser u => new("user", Action(change), u.Id, u.Spec.Name),
        ProblemRecord { IsAcknowledged: false, Problem: { } loss } => new("problem", "create", loss.Key, loss.Subject),
        ProblemRecord r => new("problem", r.IsAcknowledged ? "ack" : "silence", r.Key, r.Problem?.Subject ?? ""),
        Swarm s => new("swarm", Action(change), s.Id, s.Spec.Name),
        _ => null,
    };

    private static string Action(ObjectChange change) => change.Kind switch
    {
        ChangeKind.Created => "create",
        ChangeKind.Removed => "remove",
        _ => "update",
    };
}
