using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Shared.ProjectFiles.PathMounts;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>Services that must run on one node, as the spec of one member describes them.</summary>
/// <remarks>A group is stored as an empty owned volume, and a membership as a mount of it that no container gets.</remarks>
public sealed class PlacementGroup
{
    /// <summary>After a stack's name, the names of the groups for its services that use the engine's socket, or their host.</summary>
    public const string EngineSuffix = "_engine-group", HostSuffix = "_host-group";

    private readonly Mount mount;

    private PlacementGroup(Mount mount) => this.mount = mount;

    public string Name => mount.Source ?? "";

    /// <summary>The node's path for which the group was made; null if it has another reason.</summary>
    public string? Path => Label(mount, PathLabel);

    /// <summary>The members stay on the node with <see cref="Path"/>, until an operator abandons it. Others move together.</summary>
    public bool IsPinned => Label(mount, PlacementLabel) == PathPlacement;

    /// <summary>No key has asked for the group: orch has concluded that the file was written for one host.</summary>
    public bool AssumesOneHost =>
        Name.EndsWith(EngineSuffix, StringComparison.Ordinal) || Name.EndsWith(HostSuffix, StringComparison.Ordinal);

    /// <summary>The member has joined the group of another stack.</summary>
    public bool IsExternal => Label(mount, StackSpec.NamespaceLabel) is null;

    /// <summary>Two tasks of the member may write its node's paths at once. A bind mount has no label that could say so.</summary>
    public bool HasSharedPaths => IsShared(mount);

    /// <param name="node">The id of the node on which the group begins; null: any.</param>
    public static PlacementGroup CreateMovable(string name, string stack, string? node = null, string? path = null) =>
        Create(name, GroupPlacement, stack, node, path);

    /// <summary>It has no settings, because those belong to the stack that made the group.</summary>
    public static PlacementGroup CreateExternal(string name) => Create(name, GroupPlacement, stack: null, node: null, path: null);

    public static IEnumerable<PlacementGroup> List(IEnumerable<Mount> mounts) =>
        mounts.Where(mount => Label(mount, PlacementLabel) is not null).Select(mount => new PlacementGroup(mount));

    public static IEnumerable<PlacementGroup> List(TaskSpec member) => List(VolumeMounts.All(member));

    public static IEnumerable<PlacementGroup> ListMovable(ServiceSpec member) => List(member.TaskTemplate).Where(group => !group.IsPinned);

    public static PlacementGroup? Find(TaskSpec member, string name) => List(member).FirstOrDefault(group => group.Name == name);

    public static PlacementGroup? FindPinned(TaskSpec member) => List(member).FirstOrDefault(group => group.IsPinned);

    public ServiceSpec Add(ServiceSpec service) => MountEdits.WithMounts(service, MountEdits.MountsOf(service).Append(mount));

    public ServiceSpec Remove(ServiceSpec service) =>
        MountEdits.WithMounts(service, MountEdits.MountsOf(service).Where(other => other.Source != Name));

    public static PlacementGroup CreatePinned(string name, string stack, string? node, string path) =>
        Create(name, PathPlacement, stack, node, path);

    /// <summary>The same group, without the settings of this member.</summary>
    public PlacementGroup ForNewMember(string stack) => Create(Name, Label(mount, PlacementLabel)!, stack, Label(mount, NodeLabel), Path);

    public PlacementGroup WithSharedPaths() => new(MountEdits.WithLabels(mount, (SharedLabel, "true")));

    /// <summary>The mount is read-only, so it changes no order of an update.</summary>
    private static PlacementGroup Create(string name, string kind, string? stack, string? node, string? path) =>
        new(MountEdits.WithLabels(
            new() { Type = "volume", Source = name, Target = $"/.orch/{name}", ReadOnly = true },
            (PlacementLabel, kind), (StackSpec.NamespaceLabel, stack), (VolumeLabels.Data, stack is null ? null : "follow"),
            (NodeLabel, node), (PathLabel, path)));
}
