using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Cleanup;

/// <summary>Decides which images of deploys go unless the cluster names them.</summary>
internal static class ObsoleteImagePlan
{
    /// <summary>The time for a deploy to reach the manager after it has built an image: it may have further images to build.</summary>
    internal static readonly TimeSpan BuildGrace = TimeSpan.FromHours(1);

    /// <summary>
    /// A tag keeps an image, unless a deploy gave it and a later build has a tag in the same repository: a stack whose tags are commits
    /// would otherwise keep all its images.
    /// </summary>
    /// <param name="idle">The time since the image was last used.</param>
    internal static bool MayRemove(CatalogState state, ImageSnapshot image, DeployMark mark, TimeSpan idle, TimeSpan minAge) =>
        idle >= minAge && (mark.IsUsed || idle >= BuildGrace)
        && image.Names.Select(ImageReference.Parse).Where(name => name.Tag is not null)
            .All(tag => mark.BuiltTags.Contains(tag.Canonical, StringComparer.Ordinal) && IsSuperseded(state, image.Id, tag));

    private static bool IsSuperseded(CatalogState state, string id, ImageReference tag) => state.Names.Any(other =>
        other.Key.StartsWith($"{tag.Repository}:", StringComparison.Ordinal) && state.Images[other.Value].Tagged > state.Images[id].Tagged);
}
