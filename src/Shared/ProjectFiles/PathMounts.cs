using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>
/// The mounts that a deploy makes of the paths in a stack file. Their labels repeat a part of their <see cref="MountRecord"/>: for the
/// nodes, and for a rollback.
/// </summary>
public static class PathMounts
{
    /// <summary>The type of a read-only mount whose source is an image of <see cref="Registry"/>.</summary>
    public const string FilesType = "files";

    /// <summary>
    /// The domain of the images that hold a path's files. It never resolves (RFC 6761), so no registry learns their names.
    /// </summary>
    public const string Registry = "files.invalid";

    /// <summary>The path that the mount stands for, as <see cref="ProjectPath"/> writes it.</summary>
    public const string PathLabel = "orch.path";

    /// <summary>The image whose files the volume gets.</summary>
    public const string FilesLabel = "orch.files";

    /// <summary>The node's path from which the volume is filled once.</summary>
    public const string SourceLabel = "orch.source";

    /// <summary>The id of the node on which the volume begins.</summary>
    public const string NodeLabel = "orch.node";

    /// <summary>The volume stands for an anonymous one.</summary>
    public const string AnonymousLabel = "orch.anonymous";

    /// <summary>Two tasks of a slot may write the volume at once.</summary>
    public const string SharedLabel = "orch.shared";

    /// <summary>Marks the volume that stores a <see cref="PlacementGroup"/>.</summary>
    public const string PlacementLabel = "orch.placement";

    /// <summary>The values of <see cref="PlacementLabel"/>: the group is movable, or pinned to a path of its node.</summary>
    public const string GroupPlacement = "group", PathPlacement = "path";

    public static string? Label(Mount mount, string name) => VolumeMounts.Labels(mount).GetValueOrDefault(name);

    /// <summary>Whether a deployer's mounts may have the label.</summary>
    public static bool IsDeployerLabel(string name) =>
        name is PathLabel or FilesLabel or NodeLabel or AnonymousLabel or PlacementLabel or SharedLabel;

    public static bool IsShared(Mount mount) => Label(mount, SharedLabel) == "true";

    public static bool IsAnonymous(Mount mount) => Label(mount, AnonymousLabel) is not null;

    public static bool IsMadeByDeploy(Mount mount) =>
        VolumeMounts.Labels(mount).Keys.Any(name => name is PathLabel or PlacementLabel or AnonymousLabel);

    /// <summary>The image with the mount's files; null if it has none.</summary>
    public static string? ImageOf(Mount mount) => mount.Type == FilesType ? mount.Source : Label(mount, FilesLabel);

    public static IEnumerable<string> Images(TaskSpec template) =>
        (template.ContainerSpec?.Mounts ?? []).Select(ImageOf).OfType<string>().Distinct(StringComparer.Ordinal);

    /// <summary>A stack's name can have signs that a repository's cannot. The image's label says exactly whose it is.</summary>
    public static string ImageName(string stack, string digest) =>
        $"{Registry}/{string.Concat(stack.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant()}@{digest}";

    public static bool IsImageName(string? text) =>
        ImageReference.TryParse(text ?? "", out var name, out _) && name is { Domain: Registry, Digest: not null };
}
