using Orchestrator.Manager.Backups.Dispatch;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.Dispatch;

/// <summary>Makes a node's list of volumes, and finds the nodes whose list a change concerns.</summary>
internal static class VolumeAssignments
{
    internal static List<VolumeAssignment> For(ClusterState state, NodeId node) => For(state, node, new(state));

    private static List<VolumeAssignment> For(ClusterState state, NodeId node, DatabaseOrderPlan order) =>
    [
        .. from name in state.VolumeIndex.OnNode(node)
           let stored = state.Volumes[name]
           let volume = stored with { FormerCopies = [.. stored.FormerCopies.Where(copy => !stored.IsLeftInPlace(copy))] }
           where volume.Nodes.Contains(node)
           let assignment = volume.Primary == node ? ForPrimary(state, volume, order) : new VolumeAssignment { Volume = volume }
           select assignment with { Addresses = Addresses(state, volume, node), RestoreAccess = RestoreAccess(state, volume, node) },
    ];

    /// <returns>A node may be listed more than once.</returns>
    internal static IEnumerable<NodeId> ConcernedNodes(ClusterState before, ClusterState after)
    {
        if (before.Volumes.Count + after.Volumes.Count == 0)
            return [];
        if (before.IsPaused != after.IsPaused)
            return after.Nodes.Keys;
        var edited = after.Volumes.ChangesSince(before.Volumes).Where(change => !IsSameForNodes(change.Before, change.After))
            .SelectMany(change => (change.Before?.Nodes ?? []).Concat(change.After?.Nodes ?? []));
        var readdressed = after.Nodes.ChangesSince(before.Nodes)
            .Where(change => Address(before, change.Before) != Address(after, change.After))
            .SelectMany(change => after.VolumeIndex.OnNode(change.Key)).SelectMany(name => after.Volumes[name].Nodes);

        // Secrets seldom change, so this pass over the volumes needs no index.
        var secrets = after.Secrets.ChangesSince(before.Secrets).Select(change => (change.After ?? change.Before)!.Spec.Name).ToHashSet();
        var withSecrets = secrets.Count == 0 ? [] : after.Volumes.Values
            .Where(volume => secrets.Any(name => volume.Policy.Backup?.UsesSecret(name) == true
                || volume.Restore?.From.UsesSecret(name) == true));
        return edited.Concat(readdressed).Concat(withSecrets.SelectMany(volume => volume.Nodes))
            .Concat(FollowersOfDatabases(before, after)).Concat(ServersOfPreviews(before, after));
    }

    /// <summary>Stacks seldom become previews or cease to be, so this pass over the volumes needs no index.</summary>
    private static IEnumerable<NodeId> ServersOfPreviews(ClusterState before, ClusterState after) =>
        from change in after.Lifetimes.ChangesSince(before.Lifetimes)
        where StackLifetime.IsPreview(before, change.Key) != StackLifetime.IsPreview(after, change.Key)
        from volume in after.Volumes.Values
        where volume.Share is not null && volume.Stack == change.Key
        select volume.Primary;

    private static IEnumerable<NodeId> FollowersOfDatabases(ClusterState before, ClusterState after)
    {
        var edited = after.Volumes.ChangesSince(before.Volumes)
            .Where(change => (change.Before?.Policy.Backup ?? change.After?.Policy.Backup) is not null)
            .Where(change => DatabaseOrderPlan.Describe(change.Before) != DatabaseOrderPlan.Describe(change.After)
                || !IsSameForNodes(change.Before, change.After))
            .SelectMany(change => new[] { change.Before, change.After });
        var onNodes = after.Nodes.ChangesSince(before.Nodes).Where(change => change.Before?.Status.State != change.After?.Status.State)
            .SelectMany(change => after.VolumeIndex.OnNode(change.Key)).Select(name => after.Volumes[name]);
        return edited.Concat(onNodes).SelectMany(new DatabaseOrderPlan(after).ListFollowers);
    }

    /// <summary>Of the status, nodes need a folder's growth, and the active epoch, from which a move's source expires.</summary>
    private static bool IsSameForNodes(OwnedVolume? before, OwnedVolume? after) => before is not null && after is not null
        && (before.Status.ActiveEpoch, before.Status.OvergrownAt) == (after.Status.ActiveEpoch, after.Status.OvergrownAt)
        && StateJson.Same(before with { Status = after.Status, Revision = after.Revision }, after, StateJson.OwnedVolume);

    private static VolumeAssignment ForPrimary(ClusterState state, OwnedVolume volume, DatabaseOrderPlan order) => new()
    {
        Volume = state.IsPaused ? WithoutBackups(volume) : volume,
        IsOfPreview = volume.Share is not null && StackLifetime.IsOfPreview(state, volume.Options?.Labels),
        EarlierBackups = order.ListEarlier(volume),
        BackupPassword = Payload(state, volume.Policy.Backup?.Password),
        BackupEnv = Payload(state, volume.Policy.Backup?.Env),
    };

    /// <summary>A paused cluster only reads its repositories, and only on request.</summary>
    private static OwnedVolume WithoutBackups(OwnedVolume volume) => volume.Policy.Backup is not { } backup ? volume : volume with
    {
        Policy = volume.Policy with { Backup = backup with { Schedule = null, Verify = null } }, BackupRequest = 0,
    };

    /// <summary>The primary sends copies. Any node calls the holder of a copy's writes before it deletes that copy.</summary>
    private static Dictionary<string, string> Addresses(ClusterState state, OwnedVolume volume, NodeId node) =>
        (from id in volume.Nodes.Distinct()
         where id != node
         let address = Address(state, state.Nodes.GetValueOrDefault(id))
         where address is not null
         select KeyValuePair.Create(id.Value, address)).ToDictionary(StringComparer.Ordinal);

    private static BackupAccess? RestoreAccess(ClusterState state, OwnedVolume volume, NodeId node) =>
        volume.Restore is { Error: null, From: var from } restore && (restore.Node ?? volume.Primary) == node
        && state.SecretData(from.Password) is { } password
            ? new() { Repository = from.To, Password = password, Env = state.SecretData(from.Env) ?? [] }
            : null;

    private static string? Address(ClusterState state, Node? node) =>
        node is not null && PauseSteps.MayCall(state, node) ? WireGuardNodes.DialAddress(node) : null;

    private static AssignedPayload? Payload(ClusterState state, string? name) => name is not null && state.SecretNamed(name) is { } secret
        ? new() { Id = secret.Id, Name = name, Data = secret.Spec.Data ?? [] }
        : null;
}
