using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Cleanup;

/// <summary>Decides which images of deploys go unless the cluster names them.</summary>
internal static class ObsoleteImagePlan
{
    /// <summary>The time for a deploy to reach the manager after it has built an image: it may have further images to build.</summary>
    internal static readonly TimeSpan BuildGrace = TimeSpan.FromHours(1);

    /// <param name="idle">The time since the image was last used.</param>
    internal static bool MayRemove(ImageSnapshot image, DeployMark mark, TimeSpan idle, TimeSpan minAge) =>
        idle >= minAge && (mark.IsUsed || idle >= BuildGrace) && IsOnlyForDeploys(image, mark);

    /// <summary>A tag keeps an image, unless a deploy gave it.</summary>
    internal static bool IsOnlyForDeploys(ImageSnapshot image, DeployMark mark) =>
        image.Names.Select(ImageReference.Parse).Where(name => name.Tag is not null)
            .All(tag => mark.BuiltTags.Contains(tag.Canonical, StringComparer.Ordinal));
}
