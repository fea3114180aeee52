using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A volume, or a copy of one, on a node's disk.</summary>
internal sealed record VolumeOnNode(NodeId Node, string Hostname, string Name, string Original);

/// <summary>Finds the volumes that belong to a stack: those with its label, which an external volume lacks.</summary>
internal static class StackDataPlan
{
    internal static HashSet<string> ListNames(string stack, IEnumerable<NodeStorage> nodes, IEnumerable<VolumeOverview> owned) =>
    [
        .. from volume in nodes.SelectMany(node => node.Usage?.Volumes ?? [])
           where IsOf(stack, volume.Labels)
           select VolumeCopyNames.FindOriginal(volume) ?? volume.Name,
        .. from overview in owned
           where IsOf(stack, overview.Volume.Options?.Labels)
           select overview.Volume.Name,
    ];

    internal static HashSet<string> ListUnlisted(IEnumerable<NodeStorage> nodes, IEnumerable<VolumeOverview> owned) =>
    [
        .. nodes.SelectMany(node => node.Usage?.Volumes ?? []).Where(volume => !DataVolumes.IsListed(volume.Labels)).Select(v => v.Name),
        .. owned.Where(overview => !overview.Volume.IsListed).Select(overview => overview.Volume.Name),
    ];

    /// <summary>The volumes that a service of another stack, or of none, mounts too, with the name of such a service.</summary>
    internal static Dictionary<string, string> FindShared(string stack, HashSet<string> names, IEnumerable<Service> services) => (
        from service in services
        where !IsOf(stack, service.Spec.Labels)
        from mount in VolumeMounts.All(service.Spec.TaskTemplate)
        where mount.Source is not null && names.Contains(mount.Source)
        select KeyValuePair.Create(mount.Source!, service.Spec.Name)).DistinctBy(pair => pair.Key).ToDictionary(StringComparer.Ordinal);

    /// <summary>Each volume comes before its copies. A volume of that name with another stack's label is not among them.</summary>
    internal static List<VolumeOnNode> ListStored(string stack, HashSet<string> names, IEnumerable<NodeStorage> nodes) =>
    [
        .. from node in nodes
           from volume in node.Usage?.Volumes ?? []
           let original = VolumeCopyNames.FindOriginal(volume) ?? volume.Name
           where volume.ClusterVolume is null && names.Contains(original)
           where volume.Labels.GetValueOrDefault(StackSpec.NamespaceLabel, stack) == stack
           orderby original != volume.Name, volume.Name
           select new VolumeOnNode(node.NodeId, node.Hostname, volume.Name, original),
    ];

    internal static bool IsOf(string stack, IReadOnlyDictionary<string, string>? labels) =>
        labels?.GetValueOrDefault(StackSpec.NamespaceLabel) == stack;
}
