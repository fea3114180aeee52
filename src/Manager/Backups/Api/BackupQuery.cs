using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Backups.Api;

/// <summary>The snapshots that a request wants to read, after the check of its user's rights.</summary>
/// <param name="Volume">The name under which they were saved.</param>
/// <param name="Node">The node that can reach the repository; null if it is lost.</param>
/// <param name="IsNodeNamed">No other node may stand in for it.</param>
public sealed record BackupQuery(string Volume, VolumeBackupPolicy Policy, NodeId? Node, bool IsNodeNamed)
{
    /// <summary>
    /// A folder is on the primary's disk, so the primary reads it. No other node gets the secrets unless the caller names it.
    /// </summary>
    /// <exception cref="ApiException">The request is invalid or denied, or names no repository.</exception>
    public static BackupQuery Parse(ClusterState state, ApiRequest request)
    {
        var name = request.Argument("name");
        var source = request.Query("of") is { Length: > 0 } other ? other : name;
        if (OwnedVolumeApi.CheckName("name", name).Concat(source == name ? [] : OwnedVolumeApi.CheckName("of", source))
            .ToList() is [_, ..] bad)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, bad));
        var given = request.Query("from") is { } repository
            ? new VolumeBackupPolicy { To = repository, Password = request.Query("password") ?? "", Env = request.Query("env") }
            : null;
        var named = request.Query("node") is { Length: > 0 } reference ? reference : null;
        if (request.Deployer is not null && (given is not null || named is not null))
            throw new ApiException(403, BackupRights.OnlyAdmin);
        if (source != name && request.Deployer is { } deployer && BackupRights.RefuseChange(state, deployer.Spec, name) is { } foreign)
            throw new ApiException(403, foreign);
        RequireRight(state, request, source);
        var isOfPreview = StackLifetime.IsOfPreview(state, state.Volumes.GetValueOrDefault(source)?.Options?.Labels);
        var advice = isOfPreview ? "it is of a preview. An admin can " : "set 'backup' in its x-orch, or ";
        var policy = BackupSources.Find(state, name, source, given) ?? throw (state.Volumes.ContainsKey(source)
            ? new ApiException(400, $"volume {source} has no backups: {advice}name a repository with --from")
            : new ApiException(404, $"the cluster knows no volume {source}: name its repository with --from and --password"));
        var primary = (state.Volumes.GetValueOrDefault(name) ?? state.Volumes.GetValueOrDefault(source))?.Primary;
        var isReady = primary is { } id
            && state.Nodes.GetValueOrDefault(id)?.Status is { State: NodeState.Ready, DataRootFailedAt: null };
        return new(source, policy, named is not null ? FindNode(state, named) : isReady ? primary : null, IsNodeNamed: named is not null);
    }

    /// <inheritdoc cref="SwarmRestoreReply.RestoredWith"/>
    public static Dictionary<string, string> ListRestoredWith(ClusterState state) => (
        from volume in state.Volumes.Values
        where HasSnapshots(volume)
        let first = new VolumeGroup(state, volume).Volumes.Where(HasSnapshots).OrderBy(IsKnownToBeEmpty)
            .ThenBy(one => one.IsUnwritten || one.Status.SizeBytes == 0).First()
        where first.Name != volume.Name
        select KeyValuePair.Create(volume.Name, first.Name)).ToDictionary(StringComparer.Ordinal);

    /// <inheritdoc cref="SwarmRestoreReply.Stacks"/>
    public static List<string> ListStacks(ClusterState state)
    {
        var restoredWith = ListRestoredWith(state);
        return
        [
            .. from volume in state.Volumes.Values
               where volume is { IsUsed: true, Policy.Backup: not null } && !restoredWith.ContainsKey(volume.Name)
               group volume by volume.Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) into stack
               where stack.Key is { Length: > 0 } && !state.Volumes.ContainsKey(stack.Key) && stack.Count() > 1 && stack.All(HasSnapshots)
               select stack.Key!,
        ];
    }

    /// <summary>Null if the cluster does not know the volume.</summary>
    public static BackupLineage? FindLineage(ClusterState state, string name) => state.Volumes.GetValueOrDefault(name) is { } volume
        ? BackupLineage.From(volume.Id, volume.Status.Backup) with
        {
            IsLive = volume.HasLivePrimary(state) && volume.Status.Backup?.History?.Epoch == volume.Epoch,
        }
        : null;

    /// <exception cref="ApiException">The request is a deployer's, which may not read that volume.</exception>
    public static void RequireRight(ClusterState state, ApiRequest request, string volume)
    {
        if (request.Deployer is { } deployer && BackupRights.RefuseRead(state, deployer.Spec, volume) is { } refusal)
            throw new ApiException(403, refusal);
    }

    private static bool HasSnapshots(OwnedVolume volume) => volume.Policy.Backup is { Dump: null };

    /// <summary>Such a volume, saved by a release before 0.16.0, has no snapshot to match those of its group.</summary>
    private static bool IsKnownToBeEmpty(OwnedVolume volume) => volume.Status.Backup?.Snapshot is null
        && (volume.IsUnwritten || volume.Status.Backup?.SnapshotTime is not null);

    private static NodeId FindNode(ClusterState state, string reference) => state.Nodes.ContainsKey(new(reference)) ? new(reference)
        : state.Nodes.Values.Where(node => node.Description?.Hostname == reference)
            .OrderByDescending(node => node.Status.State == NodeState.Ready).FirstOrDefault()?.Id
        ?? throw new ApiException(404, $"node {reference} not found");
}
