using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Api;

/// <summary>Turns changes of the cluster's state into the events that <c>GET /events</c> shows (scope <c>swarm</c>).</summary>
public static class ClusterEvents
{
    /// <summary>Publishes every change after the call until cancelled, but not the history that a new manager receives.</summary>
    /// <param name="isAdmitted">Whether a state records this manager's admission. Changes up to the first such state are history.</param>
    /// <param name="failures">Takes the same changes.</param>
    public static async Task RunAsync(
        ICluster cluster, Func<ClusterState, bool> isAdmitted, TaskFailures failures, Action<EventMessage> publish, CancellationToken stop)
    {
        var changes = cluster.WatchAsync(stop);
        ulong? historyEnd = cluster.Current is var first && isAdmitted(first) ? first.Index : null;
        await foreach (var change in changes)
        {
            historyEnd ??= isAdmitted(change.State) ? change.State.Index : null;
            if (historyEnd is null || change.State.Index <= historyEnd)
                continue;
            failures.Follow(change);
            if (FromChange(change) is { } message)
                publish(message);
            if (change is { Before: Node before, After: Node after })
            {
                foreach (var condition in ConditionChanges(before, after))
                    publish(condition);
            }

            if (change.After is Service { ScheduleStatus: { } runs } job)
            {
                foreach (var (action, attributes) in RunEventPlan.List((change.Before as Service)?.ScheduleStatus, runs))
                    publish(Message("service", action, job.Id.Value, job.Spec.Name, attributes));
            }

            if (change.After is RebalanceRun run)
            {
                foreach (var move in MoveChanges(change.Before as RebalanceRun, run))
                    publish(move);
            }

            if (change.After is OwnedVolume volume)
            {
                foreach (var (action, attributes) in VolumeEventPlan.List(change.State, change.Before as OwnedVolume, volume))
                    publish(Message("volume", action, volume.Name, volume.Name, attributes));
            }
        }
    }

    /// <summary>One event for each move that has begun or ended. A move that was skipped before it began makes none.</summary>
    internal static IEnumerable<EventMessage> MoveChanges(RebalanceRun? before, RebalanceRun after)
    {
        foreach (var (number, move) in after.Moves.Index())
        {
            if (move.StartedAt is null || (before?.Id == after.Id && before.Moves[number].State == move.State))
                continue;
            yield return Message("service", "rebalance", move.ServiceId.Value, move.ServiceName, new(StringComparer.Ordinal)
            {
                ["slot"] = $"{move.Slot}", ["from"] = move.FromName, ["to"] = move.ToName, ["state"] = move.State.ToWireName(),
                ["reason"] = move.Error ?? move.Reason,
            });
        }
    }

    /// <summary>One event for each condition that was raised or cleared. Another message of the same condition makes none.</summary>
    internal static IEnumerable<EventMessage> ConditionChanges(Node before, Node after)
    {
        return Only(before, after, "condition.cleared").Concat(Only(after, before, "condition.raised"));

        IEnumerable<EventMessage> Only(Node having, Node lacking, string attribute) => having.Status.Conditions
            .Where(c => !lacking.Status.Conditions.Any(other => other.Type == c.Type && other.Subject == c.Subject))
            .Select(c => Message("node", "update", after.Id.Value, after.Description?.Hostname ?? "", new(StringComparer.Ordinal)
            {
                [attribute] = c.Type, ["condition.subject"] = c.Subject, ["condition.message"] = c.Message,
            }));
    }

    /// <summary>Returns null for changes that Docker has no event for (tasks) and for those that an operator does not see.</summary>
    internal static EventMessage? FromChange(StateChange change)
    {
        if (change.Lagged)
            return EventMessage.Dropped("swarm", "this manager has skipped log entries: the next events show only their net effect");
        return (change.Kind, change.Before, change.After) switch
        {
            (ChangeKind.Created, _, Service s) => Message("service", "create", s.Id.Value, s.Spec.Name),
            (ChangeKind.Updated, Service { PendingDelete: false }, Service { PendingDelete: true } s) =>
                Message("service", "remove", s.Id.Value, s.Spec.Name),
            (ChangeKind.Updated, Service { PendingDelete: true }, Service) => null,
            (ChangeKind.Updated, Service before, Service after) => Updated(before, after),
            (ChangeKind.Removed, Service { PendingDelete: false } s, _) => Message("service", "remove", s.Id.Value, s.Spec.Name),
            (ChangeKind.Created, _, Node n) => Message("node", "create", n.Id.Value, n.Description?.Hostname ?? ""),
            (ChangeKind.Updated, Node before, Node after) => Updated(before, after),
            (ChangeKind.Removed, Node n, _) => Message("node", "remove", n.Id.Value, n.Description?.Hostname ?? ""),
            (ChangeKind.Created, _, Network n) => Message("network", "create", n.Id.Value, n.Name),
            (ChangeKind.Removed, Network n, _) => Message("network", "remove", n.Id.Value, n.Name),
            (ChangeKind.Created, _, StoredClusterVolume v) => Message("volume", "create", v.Name, v.Name),
            (ChangeKind.Removed, StoredClusterVolume v, _) => Message("volume", "destroy", v.Name, v.Name),
            (ChangeKind.Created, _, StoredPayload p) => Message(p.Noun, "create", p.Id, p.Content.Name),
            (ChangeKind.Updated, _, StoredPayload p) => Message(p.Noun, "update", p.Id, p.Content.Name),
            (ChangeKind.Removed, StoredPayload p, _) => Message(p.Noun, "remove", p.Id, p.Content.Name),
            (_, _, CertificateEvent happened) => Certificate(happened),
            (_, _, ExpiryEvent happened) => Message("stack", happened.Action, happened.Stack, happened.Stack, DescribeKept(happened)),
            (_, _, Alert firing) => FromAlert(firing, "fire"),
            (_, Alert resolved, _) => FromAlert(resolved, "resolve"),
            _ => null,
        };
    }

    private static EventMessage FromAlert(Alert alert, string action) => Message(
        "alert", action, alert.Key, alert.Name, new(StringComparer.Ordinal) { ["severity"] = alert.Severity, ["summary"] = alert.Summary });

    private static Dictionary<string, string>? DescribeKept(ExpiryEvent happened) =>
        happened.Kept.Count == 0 ? null : new(StringComparer.Ordinal) { ["volumes.kept"] = string.Join(',', happened.Kept) };

    private static EventMessage Certificate(CertificateEvent happened)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        if (happened.NotAfter is { } end)
            attributes["notafter"] = FormattableString.Invariant($"{end.UtcDateTime:s}Z");
        if (happened.Error is { } error)
            attributes["error"] = error;
        return Message("certificate", happened.Action, happened.Name, happened.Name, attributes);
    }

    private static EventMessage? Updated(Service before, Service after)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        if (before.UpdateStatus?.State != after.UpdateStatus?.State && after.UpdateStatus?.State is { } state)
        {
            attributes["updatestate.new"] = state.ToWireName();
            if (before.UpdateStatus?.State is { } former)
                attributes["updatestate.old"] = former.ToWireName();
        }

        var (old, now) = (ReplicaCount.For(before), ReplicaCount.For(after));
        if (old != now)
        {
            attributes["replicas.old"] = $"{old}";
            attributes["replicas.new"] = $"{now}";
            if (after.AutoscaleStatus?.Decisions is [.., var decision])
                attributes["autoscale.reason"] = decision.Reason;
        }

        var (ended, begun) = (before.AutoscaleStatus?.Problem, after.AutoscaleStatus?.Problem);
        if (ended != begun)
            attributes[begun is null ? "autoscale.problem.cleared" : "autoscale.problem.raised"] = begun ?? ended!;

        var image = after.Spec.TaskTemplate.ContainerSpec?.Image;
        if (before.Spec.TaskTemplate.ContainerSpec?.Image is { } oldImage && image is not null && oldImage != image)
        {
            attributes["image.old"] = oldImage;
            attributes["image.new"] = image;
        }

        return attributes.Count == 0 && ReferenceEquals(before.Spec, after.Spec)
            ? null
            : Message("service", "update", after.Id.Value, after.Spec.Name, attributes);
    }

    private static EventMessage? Updated(Node before, Node after)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        Change("availability", before.Spec.Availability, after.Spec.Availability);
        Change("state", before.Status.State, after.Status.State);
        Change("role", before.Spec.Role, after.Spec.Role);
        return attributes.Count == 0 && ReferenceEquals(before.Spec, after.Spec)
            ? null
            : Message("node", "update", after.Id.Value, after.Description?.Hostname ?? "", attributes);

        void Change<T>(string name, T old, T now) where T : struct, Enum
        {
            if (EqualityComparer<T>.Default.Equals(old, now))
                return;
            attributes[$"{name}.old"] = $"{old}".ToLowerInvariant();
            attributes[$"{name}.new"] = $"{now}".ToLowerInvariant();
        }
    }

    private static EventMessage Message(
        string type, string action, string id, string name, Dictionary<string, string>? attributes = null) => new()
    {
        Type = type,
        Action = action,
        Scope = "swarm",
        Actor = new EventActor { Id = id, Attributes = WithName(attributes ?? new(1, StringComparer.Ordinal), name) },
    };

    private static Dictionary<string, string> WithName(Dictionary<string, string> attributes, string name)
    {
        attributes["name"] = name;
        return attributes;
    }
}
