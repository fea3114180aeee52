using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Previews.State;

/// <summary>Decides which volumes go with a preview. A name or a label alone never makes a volume the preview's.</summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal sealed class ExpiringVolumes(StackLifetime lifetime)
{
    /// <summary>Whether two results of <see cref="NameTemplates.Expand"/> can mean one volume.</summary>
    internal static bool Overlap(string a, string b) =>
        NameTemplates.Generalize(a) == NameTemplates.Generalize(b) && NameTemplates.Overlap(a, b);

    /// <summary>The expanded names of the service's volumes, cluster volumes included.</summary>
    internal static IEnumerable<string> ListMounted(ServiceSpec spec) =>
        from mount in spec.TaskTemplate.ContainerSpec?.Mounts ?? []
        where mount is { Type: "volume" or "cluster", Source.Length: > 0 }
        select NameTemplates.Expand(mount.Source!, spec.Name);

    /// <summary>The names of the volumes that the service's stack declares. An external volume lacks the stack's label.</summary>
    internal static IEnumerable<string> ListDeclared(ServiceSpec spec) =>
        OwnershipSteps.Volumes(spec).Where(use => use.IsLabelled).Select(use => use.Name);

    /// <summary>The name of a volume that the cluster knows of, and that the name can mean. It passes over all volumes.</summary>
    internal static string? FindExisting(ClusterState state, string name) => state.Volumes.Keys
        .Concat(state.ClusterVolumes.Values.Select(volume => volume.Name))
        .Concat(state.NodeIndex.WithPlainVolumes.Values.SelectMany(ListPlain))
        .FirstOrDefault(existing => Overlap(name, existing));

    /// <summary>Whether the preview has declared a volume of this name, and no other service has mounted it.</summary>
    internal bool HasName(string name) => lifetime.Volumes.Any(own => Overlap(own, name)) && !IsShared(name);

    /// <summary>Whether a mount of this expanded name can reach a volume that the preview has declared.</summary>
    internal bool MayBeMountedAs(string name) => lifetime.Volumes.Any(own => Overlap(own, name) || NameTemplates.MayYield(own, name));

    /// <param name="volume">A volume on a node's disk. A copy has no label of its stack.</param>
    internal bool Includes(Volume volume) =>
        VolumeCopyNames.FindOriginal(volume) is { } original ? HasName(original) : Includes(volume.Name, volume.Labels);

    /// <summary>It passes over the owned volumes.</summary>
    internal IEnumerable<OwnedVolume> ListRecords(ClusterState state) => state.Volumes.Values
        .Where(volume => HasName(volume.Name) || (volume.Options is { } options && Includes(volume.Name, options.Labels)));

    internal IEnumerable<StoredClusterVolume> ListClusterVolumes(ClusterState state) =>
        state.ClusterVolumes.Values.Where(volume => Includes(volume.Name, volume.Request.Labels));

    /// <summary>The nodes that have data by their records, their descriptions or their tasks.</summary>
    internal List<NodeId> ListNodes(ClusterState state) =>
    [
        .. ListRecords(state).SelectMany(volume => volume.Nodes)
            .Concat(state.NodeIndex.WithPlainVolumes.Values.Where(node => ListPlain(node).Any(HasName)).Select(node => node.Id))
            .Concat(state.ServiceIndex.InStack(lifetime.Stack).Where(service => ListDeclared(service.Spec).Any())
                .SelectMany(service => state.Tasks.OfService(service.Id)).Select(task => task.NodeId))
            .Where(state.Nodes.ContainsKey).Distinct().OrderBy(node => node.Value, StringComparer.Ordinal),
    ];

    private static IEnumerable<string> ListPlain(Node node) =>
        node.Description!.Volumes!.Plain.Select(plain => plain?.Name).OfType<string>();

    /// <summary>A placeholder may stand for an id or a host name, so the label decides together with the text before it.</summary>
    private bool Includes(string name, IReadOnlyDictionary<string, string> labels) =>
        StackSteps.InStack(labels, lifetime.Stack) && !IsShared(name) && lifetime.Volumes.Any(own => NameTemplates.MayYield(own, name));

    private bool IsShared(string name) => lifetime.SharedVolumes.Any(shared => NameTemplates.MayYield(shared, name));
}
