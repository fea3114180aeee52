using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.State.Images;

/// <summary>The images from registries of which the cluster keeps copies. A node has such an image only for its own architecture.</summary>
internal static class PulledImages
{
    /// <summary>A name without a digest is left out, because nothing could verify a worker's copy of it.</summary>
    internal static bool Contains(ReplicatedImage image) =>
        !image.IsLocal && image.Name.Contains('@', StringComparison.Ordinal) && !PathMounts.IsImageName(image.Name);

    internal static string ArchitectureOf(Node node) => HostPlatform.ImageArchitecture(node.Description?.Platform.Architecture ?? "");

    /// <summary>The ready holders from which a node of this architecture can get the image.</summary>
    internal static IEnumerable<Node> ListHolders(ClusterState state, ReplicatedImage image, string architecture) =>
        ImageHolders.Ready(state, image).Where(holder => ArchitectureOf(holder) == architecture);
}
