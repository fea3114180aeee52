using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.SharedFolders;

/// <summary>The mounts with <c>data: shared</c>. Such a mount ties no task to a node, and any number of tasks may write it.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class SharedFolderMounts
{
    /// <summary>The value of <see cref="VolumeLabels.Data"/>.</summary>
    public const string Mode = "shared";

    /// <summary>The distance of the port of shared folders from the cluster port. It passes over those of users and of etcd.</summary>
    public const int PortOffset = 5;

    public const string InstallAdvice = "install it with \"orch node upgrade --all --install glusterfs\"";

    public static bool AreNamedBy(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(VolumeLabels.Data) == Mode;

    /// <summary>A template without mounts costs one comparison.</summary>
    public static bool AreMountedBy(TaskSpec template) =>
        template.ContainerSpec?.Mounts is { Count: > 0 } mounts && mounts.Any(static mount => mount.IsSharedFolder);

    public static IEnumerable<Mount> Mounts(TaskSpec template) => VolumeMounts.All(template).Where(mount => mount.IsSharedFolder);

    public static IEnumerable<string> Names(TaskSpec template) =>
        Mounts(template).Select(mount => mount.Source ?? "").Distinct(StringComparer.Ordinal);

    public static Mount? FindMount(TaskSpec template, string volume) => Mounts(template).FirstOrDefault(mount => mount.Source == volume);

    extension(Mount mount)
    {
        public bool IsSharedFolder => mount is { Type: "volume", VolumeOptions.Labels: var labels } && AreNamedBy(labels);
    }
}
