using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Disks;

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

    /// <summary>
    /// A tag that a stack file names counts as a person's, until a later image has a tag in the same repository: a stack whose tags are
    /// commits would otherwise keep all its images.
    /// </summary>
    internal static DeployMark WithoutKeptTags(CatalogState state, DeployMark mark) => mark with
    {
        BuiltTags =
        [
            .. mark.BuiltTags.Where(tag => mark.DisposableTags.Contains(tag, StringComparer.Ordinal) || IsSuperseded(state, mark, tag)),
        ],
    };

    private static bool IsSuperseded(CatalogState state, DeployMark mark, string tag)
    {
        var (prefix, tagged) = ($"{ImageReference.Parse(tag).Repository}:", state.Images.GetValueOrDefault(mark.ImageId)?.Tagged);
        return state.Names
            .Any(other => other.Key.StartsWith(prefix, StringComparison.Ordinal) && state.Images[other.Value].Tagged > tagged);
    }
}
