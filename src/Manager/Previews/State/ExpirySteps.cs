using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Previews.State;

/// <summary>A step of a preview's removal, for events and the audit trail.</summary>
/// <param name="Kept">The volumes that stay, because other services have mounted them.</param>
internal sealed record ExpiryEvent(string Action, string Stack, IReadOnlyList<string> Kept);

/// <summary>Removes a preview with its data. Each step follows from the state alone, so any leader can go on with the next one.</summary>
internal static class ExpirySteps
{
    /// <summary>A deploy that has come first has changed the revision. Nothing else stops an expiry.</summary>
    internal static void Expire(Draft draft, ExpireStack command)
    {
        if (draft.State.Lifetimes.GetValueOrDefault(command.Stack) is not { Deadline: not null } lifetime
            || lifetime.Revision != command.Revision)
            return;
        Begin(draft, lifetime);
        foreach (var service in draft.ServiceIndex.InStack(command.Stack).ToList())
            draft.Put(service with { PendingDelete = true });
        draft.RecordChange(new ExpiryEvent("expire", command.Stack, lifetime.SharedVolumes));
    }

    /// <summary>Comes before the stack's objects are removed.</summary>
    internal static void Request(Draft draft, string stack)
    {
        if (draft.State.Lifetimes.GetValueOrDefault(stack) is not { } lifetime)
            draft.Refuse(RefusalKind.NotFound, $"stack {stack} is no preview");
        else if (lifetime.Removal is null)
            Begin(draft, lifetime);
    }

    internal static void Advance(Draft draft, AdvanceRemoval command)
    {
        if (draft.State.Lifetimes.GetValueOrDefault(command.Stack) is not { Removal: { } removal } lifetime
            || lifetime.Revision != command.Revision)
            return;
        if (RemoveUnused(draft, command, lifetime).Count == 0 && command.NodesAreEmpty)
            Finish(draft, lifetime);
        else
            draft.Put(StoredKinds.Lifetimes, lifetime with { Removal = removal with { Status = command.Status } });
    }

    /// <summary>Removes the objects that nothing uses any more, and returns the reasons why the others stay.</summary>
    internal static List<string> RemoveUnused(Draft draft, Command command, StackLifetime lifetime)
    {
        var (volumes, reasons) = (new ExpiringVolumes(lifetime), new List<string>());

        // Without its record, no node copies, moves or backs up a volume, and its data becomes local volumes.
        if (FindStoppingTask(draft.State, lifetime.Stack) is { } task)
            reasons.Add($"a task of service {task.ServiceName} has not ended");
        else
            volumes.ListRecords(draft.State).ToList().ForEach(volume => draft.Remove(StoredKinds.Volumes, volume.Name));
        foreach (var volume in volumes.ListClusterVolumes(draft.State))
        {
            if (!volume.PendingDelete)
                Try(on => ClusterVolumeSteps.Remove(on, new(volume.Id, Force: false) { At = draft.At }));
            reasons.Add($"the plugin has not deleted cluster volume {volume.Name}");
        }

        var payloads = draft.Secrets.Values.Concat<StoredPayload>(draft.Configs.Values);
        foreach (var payload in payloads.Where(one => StackSteps.InStack(one.Content.Labels, lifetime.Stack)))
            Try(on => RemovePayload(on, payload));
        foreach (var network in draft.Networks.Values.Where(one => StackSteps.InStack(one.Labels, lifetime.Stack)))
            Try(on => NetworkSteps.Remove(on, new(network.Id) { At = draft.At }));
        return reasons;

        void Try(Action<Draft> step)
        {
            var trial = new Draft(draft.State, draft.Version.Index, command);
            step(trial);
            if (trial.Problems is [var first, ..])
                reasons.Add(first.Message);
            else
                step(draft);
        }
    }

    /// <summary>
    /// A node that is down stops its tasks when it returns. No index has the services that are being removed, so this passes over all.
    /// </summary>
    internal static ServiceTask? FindStoppingTask(ClusterState state, string stack) => state.Services.Values
        .Where(service => service.PendingDelete && StackSteps.InStack(service.Spec.Labels, stack))
        .SelectMany(service => state.Tasks.OfService(service.Id))
        .FirstOrDefault(task => task.OccupiesNode && state.Nodes.GetValueOrDefault(task.NodeId) is { Status.State: not NodeState.Down });

    /// <summary>The variables go at once, because those that are set during the removal are meant for the next stack of the name.</summary>
    private static void Begin(Draft draft, StackLifetime lifetime)
    {
        var removal = new StoredRemoval { Nodes = new ExpiringVolumes(lifetime).ListNodes(draft.State) };
        draft.Put(StoredKinds.Lifetimes, lifetime with { Removal = removal, Revision = draft.Version.Index, IsSuspended = false });
        draft.Remove(StoredKinds.Deploys, lifetime.Stack);
        draft.Remove(StoredKinds.StackEnvs, lifetime.Stack);
    }

    private static void RemovePayload(Draft draft, StoredPayload payload)
    {
        var name = payload.Content.Name;
        if (payload is Secret && BackupSecretUsers.List(draft.State, name).Concat(ProxySecrets.ListUsers(draft.State, name))
            .FirstOrDefault() is { } user)
            draft.Refuse(RefusalKind.Conflict, $"secret '{name}' is in use by {user}");
        else
            PayloadSteps.Remove(draft, PayloadSteps.KindOf(draft, payload), payload.Id);
    }

    /// <summary>Nodes delete the images, the sent files and the logs by themselves when the state no longer names them.</summary>
    private static void Finish(Draft draft, StackLifetime lifetime)
    {
        var (state, stack) = (draft.State, lifetime.Stack);
        foreach (var owner in state.Owners.Values.Where(owner => owner.Stack == stack))
            draft.Remove(StoredKinds.Owners, owner.Key);
        foreach (var record in state.ProblemRecords.Values.Where(record => record.Problem?.Stack == stack))
            draft.Remove(StoredKinds.ProblemRecords, record.Key);
        foreach (var host in lifetime.Hosts.Where(host => !state.RouteIndex.OfHost(host).Any()))
        {
            // The certificates' loop ends an empty record after it has cleaned up its challenge.
            if (state.SiteCertificates.GetValueOrDefault(host)?.Challenge is { } open)
                draft.Put(StoredKinds.SiteCertificates, new() { Host = host, Revision = draft.Version.Index, Challenge = open });
            else
                draft.Remove(StoredKinds.SiteCertificates, host);
        }

        draft.Remove(StoredKinds.Maintenances, stack);
        draft.Remove(StoredKinds.StackHistories, stack);
        draft.Remove(StoredKinds.Mounts, stack);
        draft.Remove(StoredKinds.Lifetimes, stack);
        draft.RecordChange(new ExpiryEvent("destroy", stack, lifetime.SharedVolumes));
    }
}
