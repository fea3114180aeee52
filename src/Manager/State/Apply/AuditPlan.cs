using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Records which client changed which object. Tasks are left out: the cluster itself creates and ends them.</summary>
internal static class AuditPlan
{
    internal static ClusterState Record(ClusterState state, Command command, IEnumerable<ObjectChange> changes)
    {
        if (command.By is not { Length: > 0 } by || !ApplyRules.Includes(command.Rules, ClusterCapabilities.AuditTrail))
            return state;
        var trail = state.Audit;
        var verb = command switch { RunJob => "run", CancelRun => "cancel", _ => null };
        foreach (var change in changes)
        {
            if (Describe(change) is var (type, action, id, name))
                trail = trail.Add(new(state.Index, command.At, by, type, verb ?? action, id, name));
        }

        return state with { Audit = trail };
    }

    private static (string Type, string Action, string Id, string Name)? Describe(ObjectChange change) =>
        (change.After ?? change.Before) switch
    {
        // A removed service stays until its tasks have ended.
        Service { PendingDelete: true } s when change is { Before: Service { PendingDelete: true } } => null,
        Service { PendingDelete: true } s => ("service", "remove", s.Id.Value, s.Spec.Name),
        Service s => ("service", Action(change), s.Id.Value, s.Spec.Name),
        Node n => ("node", Action(change), n.Id.Value, n.Description?.Hostname ?? ""),
        Network n => ("network", Action(change), n.Id.Value, n.Name),
        StoredClusterVolume v => ("volume", v.PendingDelete ? "remove" : Action(change), v.Id, v.Name),
        StoredPayload p => (p.Noun, Action(change), p.Id, p.Content.Name),
        RegistryChange a => (a.Type, Action(change), a.Id, a.Name),
        RebalanceRun r => ("swarm", change.Before is RebalanceRun { IsActive: true } ? "rebalance-cancel" : "rebalance", r.Id, ""),
        VolumeAction v => ("volume", v.Action, v.Name, v.Name),
        ClientAction a => (a.Type, a.Action, a.Id, a.Name),
        ClusterUser u => ("user", Action(change), u.Id, u.Spec.Name),
        ProblemRecord r => ("problem", r.IsAcknowledged ? "ack" : "silence", r.Key, r.Problem?.Subject ?? ""),
        Swarm s => ("swarm", Action(change), s.Id, s.Spec.Name),
        _ => null,
    };

    private static string Action(ObjectChange change) => change.Kind switch
    {
        ChangeKind.Created => "create",
        ChangeKind.Removed => "remove",
        _ => "update",
    };
}
