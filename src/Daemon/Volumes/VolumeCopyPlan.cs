using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Daemon.Volumes;

/// <summary>The node whose volume a copy of files uses, or the reason why none can. With neither, no node has the volume.</summary>
internal sealed record VolumeHolder(NodeId? Node = null, string? Refusal = null);

/// <summary>Decides which node's volume <c>volume cp</c> means. It never guesses: files in the wrong volume would be missed.</summary>
internal static class VolumeCopyPlan
{
    /// <summary>For a volume that the cluster has a record of.</summary>
    internal static VolumeHolder FindPrimary(ClusterState state, OwnedVolume volume, bool writes)
    {
        if (!state.Nodes.ContainsKey(volume.Primary))
            return new(Refusal: $"the node of volume {volume.Name} has left the cluster: see \"orch volume ls\"");
        var isChanging = volume.Move is not null || volume.Reset is not null || volume.Restore is not null;
        return writes && isChanging
            ? new(Refusal: $"volume {volume.Name} is being moved or replaced: copy the files when that has finished")
            : new(volume.Primary);
    }

    /// <summary>For any other volume, from the nodes' responses.</summary>
    internal static VolumeHolder Search(string name, IReadOnlyList<NodeStorage> nodes)
    {
        var holders = nodes.Where(node => node.Usage?.Volumes.Any(volume => volume.Name == name) == true).ToList();
        var silent = nodes.Where(node => node.Usage is null).ToList();
        return holders switch
        {
            [var only] => new(only.NodeId),
            [] when silent.Count == 0 => new(),
            [] => new(Refusal: $"{Names(silent)} did not respond, and may have volume {name}: name a node with --node"),
            _ => new(Refusal: $"{Names(holders)} each have a volume {name}: name one with --node"),
        };
    }

    private static string Names(List<NodeStorage> nodes) =>
        string.Join(", ", nodes.Select(node => node.Hostname).Order(StringComparer.Ordinal));
}
