using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Shared.Volumes;

/// <summary>Selects the volumes and mounts that a user knows as such. The others each store a <see cref="PlacementGroup"/>.</summary>
public static class DataVolumes
{
    public static IEnumerable<Mount> InContainer(this IEnumerable<Mount> mounts) => mounts.Where(one => IsListed(VolumeMounts.Labels(one)));

    public static IEnumerable<Mount> MountedBy(TaskSpec task) => VolumeMounts.All(task).InContainer();

    public static IEnumerable<OwnedVolume> WithData(this IEnumerable<OwnedVolume> volumes) => volumes.Where(one => one.IsListed);

    public static IEnumerable<VolumeOverview> WithData(this IEnumerable<VolumeOverview> all) => all.Where(one => one.Volume.IsListed);

    /// <summary>Also the records that stand for a path of their node.</summary>
    public static IEnumerable<OwnedVolume> WithDataOrPath(this IEnumerable<OwnedVolume> all) => all.Where(one => !one.IsMovableGroup);

    public static IEnumerable<VolumeOverview> WithDataOrPath(this IEnumerable<VolumeOverview> all) =>
        all.Where(one => !one.Volume.IsMovableGroup);

    /// <summary>Whether lists of volumes show one with these labels.</summary>
    public static bool IsListed(IReadOnlyDictionary<string, string>? labels) => labels?.Any(HidesFromLists) != true;

    public static bool HidesFromLists(KeyValuePair<string, string> label) => label.Key == PathMounts.PlacementLabel;

    extension(OwnedVolume volume)
    {
        public bool IsListed => !volume.IsPlacementGroup;

        public bool IsPlacementGroup => volume.Options?.Labels.ContainsKey(PathMounts.PlacementLabel) == true;

        /// <summary>Several replicas of a service use its data, so <see cref="ReplicaSharing.Advice"/> applies to it.</summary>
        public bool KeepsReplicasOnOneNode => volume.IsListed && volume.Users.CountBy(user => user.ServiceId).Any(slots => slots.Value > 1);

        /// <summary>A group that is not pinned has no data to lose, so it can begin again on any node.</summary>
        public bool IsMovableGroup => volume.Options?.Labels.GetValueOrDefault(PathMounts.PlacementLabel) == PathMounts.GroupPlacement;

        /// <summary>The path of the primary to which its users are pinned; null if it stands for none.</summary>
        public string? NodePath => volume.Options?.Labels.GetValueOrDefault(PathMounts.PlacementLabel) == PathMounts.PathPlacement
            ? volume.Options.Labels.GetValueOrDefault(PathMounts.PathLabel)
            : null;

        /// <summary>The words for it in a sentence. Only a command has the name of a placement group.</summary>
        public string Title => volume switch
        {
            { NodePath: { } path } => $"the path {path}",
            { IsPlacementGroup: false } => $"volume {volume.Name}",
            _ when volume.StackName() is { } stack => $"a group of services of stack {stack}",
            _ => "a group of services",
        };
    }
}
