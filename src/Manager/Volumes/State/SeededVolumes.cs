using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The node whose volume a slot begins with.</summary>
/// <param name="Refusal">The reason why the slot waits instead, with what to do.</param>
internal sealed record VolumeSeed(NodeId Node, string Volume, string? Refusal = null);

/// <summary>Finds the data that nodes have under a volume's name although the cluster has not put it there.</summary>
internal static class SeededVolumes
{
    /// <summary>
    /// For a volume without a record. Of several nodes with files it takes the one whose volume was created last, and
    /// <see cref="ListPassedOver"/> names the others. Null: the slot has run before, or any node will do.
    /// </summary>
    internal static VolumeSeed? Find(ClusterState state, ServiceTask task, SlotVolume mounted)
    {
        if (PathMounts.Label(mounted.Mount, PathMounts.NodeLabel) is { } named && state.Nodes.ContainsKey(new(named)))
            return new(new(named), mounted.Name);
        var holders = Holders(state, mounted.Name).ToList();
        if (holders.Count == 0 || VolumeClaims.FindFormerNode(state, task, mounted) is not null)
            return null;
        var filled = holders.Where(holder => holder.Volume.HasFiles)
            .OrderBy(holder => !NodeFit.TakesVolumes(holder.Node) && WasUsedByTasks(state, holder.Node, mounted.Name))
            .ThenByDescending(holder => holder.Volume.CreatedAt).Select(holder => holder.Node).ToList();
        if (filled.Find(node => NodeFit.Allows(node, task.Spec)) is { } allowed)
            return new(allowed.Id, mounted.Name);
        if (VolumeMounts.Policy(mounted.Mount).Follows(state.Swarm?.Spec.Orchestration.VolumeData)
            && filled.Find(node => !WasUsedByTasks(state, node, mounted.Name)) is { } excluded)
        {
            // A constraint may be there to keep a worker from a service. As the primary it would supply the data and get backup secrets.
            return new(excluded.Id, mounted.Name, ClusterCapability.CountsAsManager(excluded) ? null : Exclusion(state, excluded, mounted));
        }

        // Files that were put into its folder without a container are reported some seconds later.
        return holders is [var (only, _)] && !task.OccupiesNode && NodeFit.TakesVolumes(only) && NodeFit.Allows(only, task.Spec)
            ? new(only.Id, mounted.Name)
            : null;
    }

    /// <summary>As <see cref="Find"/>, for a shared folder. A node that may not serve it gives it up by a move.</summary>
    internal static NodeId? FindNodeWithFiles(ClusterState state, Mount mount)
    {
        if (PathMounts.Label(mount, PathMounts.NodeLabel) is { } named && state.Nodes.ContainsKey(new(named)))
            return new(named);
        return Holders(state, mount.Source!).Where(holder => holder.Volume.HasFiles)
            .OrderByDescending(holder => holder.Volume.CreatedAt).FirstOrDefault().Node?.Id;
    }

    /// <summary>A problem for each node with files under the volume's name that no task has seen.</summary>
    internal static IEnumerable<ClusterProblem> ListPassedOver(ClusterState state, OwnedVolume volume) =>
        from holder in volume.IsUsed ? Holders(state, volume.Name) : []
        let id = holder.Node.Id
        where holder.Volume.HasFiles && holder.Volume.FormerOwner != volume.Id && id != volume.Primary
            && (volume.Share is not null || !WasUsedByTasks(state, holder.Node, volume.Name))
        select ProblemTypes.VolumeFilesPassedOver.On(
            VolumeReasons.Subject(volume), ("part", id.Value), ("node", VolumeReasons.Hostname(state, id)),
            ("primary", VolumeReasons.Hostname(state, volume.Primary)), ("tie", VolumeReasons.FindPinnedPath(state, volume)?.Name));

    private static IEnumerable<(Node Node, PlainVolume Volume)> Holders(ClusterState state, string name) =>
        from node in state.NodeIndex.WithPlainVolumes.Values
        let volume = node.Description!.Volumes!.Plain.FirstOrDefault(plain => plain?.Name == name)
        where volume is not null
        select (node, volume);

    /// <summary>The volume is the node's own under "volume-data local", as for a global service or for one of several replicas.</summary>
    private static bool WasUsedByTasks(ClusterState state, Node node, string name) =>
        state.Tasks.OnNode(node.Id).Any(task => LocalVolumes.Names(task.Spec).Contains(name, StringComparer.Ordinal))
        || state.ServiceIndex.References.Mounting(name)
            .Any(use => state.Services[use.Service].VolumeLocations.Any(location => location.NodeId == node.Id));

    private static string Exclusion(ClusterState state, Node holder, SlotVolume mounted)
    {
        var node = VolumeReasons.Hostname(state, holder.Id);
        return $"volume {mounted.Name} has files on node {node}, which the service's placement excludes: switch to them with "
            + $"\"orch volume promote {mounted.Name} --from {node}\", or delete them with \"orch volume rm --node {node} {mounted.Name}\"";
    }
}
