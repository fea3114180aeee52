using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Records which client changed which object. Tasks are left out: the cluster itself creates and ends them.</summary>
internal static class AuditPlan
{
    /// <summary>More objects of one type than this become one record, so that the size of a deploy costs no history.</summary>
    private const int MaxOfType = 20;

    internal static ClusterState Record(ClusterState state, Command command, IEnumerable<ObjectChange> changes)
    {
        if (command.By is not { Length: > 0 } by || !ApplyChanges.AuditTrail.IsIn(command.Rules))
            return state;
        var isCurrent = ApplyChanges.CallAudit.IsIn(command.Rules);
        var verb = command switch
        {
            RunJob => "run",
            CancelRun => "cancel",
            SetStackStopped set => set.IsStopped ? "stop" : "start",
            _ => null,
        };
        if (command is AdvanceRemoval)
            changes = changes.Where(change => change.Before is not ProblemRecord);
        var actions = changes.Select(Describe).OfType<ClientAction>().Select(one => one with { Action = verb ?? one.Action }).ToList();
        if (isCurrent && actions.Count > MaxOfType)
            actions = [.. actions.GroupBy(one => $"{one.Type} {one.Action}", StringComparer.Ordinal).SelectMany(same => Merge([.. same]))];
        if (isCurrent && Describe(command) is { } own)
            actions.Add(own);
        if (command is DeployStack { Fills: [var fill, ..] } && ApplyChanges.NameOwners.IsIn(command.Rules))
            actions.Add(new("stack", "data-from", fill.SourceStack, fill.SourceStack));
        var (trail, address) = (state.Audit, isCurrent ? command.ClientAddress : null);
        foreach (var (type, action, id, name) in actions)
        {
            var keys = type is "service" or "stack" ? command.Effects?.Keys?.GetValueOrDefault($"{type} {name}") : null;
            trail = trail.Add(new(state.Index, command.At, by, type, action, id, name) { ClientAddress = address, Keys = keys }, isCurrent);
        }

        return state with { Audit = trail };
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
