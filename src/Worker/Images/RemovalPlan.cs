using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images;

/// <summary>The image that a user's reference means.</summary>
/// <param name="Written">The reference as written, for error messages.</param>
/// <param name="Name">The canonical name by which it was found; null when it was an id.</param>
internal sealed record FoundImage(string Written, string Id, string? Name);

/// <summary>Decides which names and which image a removal deletes.</summary>
/// <param name="Untag">Canonical names to remove.</param>
/// <param name="Delete">Whether the image is deleted, too.</param>
internal sealed record RemovalPlan(string ImageId, ImmutableArray<string> Untag, bool Delete)
{
    /// <summary>
    /// Decides by Docker's rules (moby daemon/images/image_delete.go): removing a name untags the image, and removing the last name deletes
    /// it.
    /// </summary>
    /// <param name="holders">Ids of containers that use the image.</param>
    internal static RemovalPlan For(CatalogState state, FoundImage image, ImmutableArray<string> holders, RemoveOptions how)
    {
        var (written, id, name) = image;
        var names = state.NamesOf(id);
        var running = holders.FirstOrDefault(how.IsRunning);
        var user = holders.FirstOrDefault();
        if (name is not null)
        {
            if (!how.Force && user is not null && names.Length == 1)
            {
                throw ImageException.Conflict(
                    $"conflict: unable to remove repository reference \"{written}\" (must force) - container {ImageIds.Short(user)} is using its referenced image {ImageIds.Short(id)}");
            }
            var gone = WithDigestsOfSameRepository(names, name);
            // Removing the last name deletes the image. Under a running container, which needs force, the image stays without a name.
            return new(id, gone, Delete: gone.Length == names.Length && running is null);
        }
        if (running is not null)
        {
            throw ImageException.Conflict(
                $"conflict: unable to delete {ImageIds.Short(id)} (cannot be forced) - image is being used by running container {ImageIds.Short(running)}");
        }
        if (!how.Force && user is not null)
        {
            throw ImageException.Conflict(
                $"conflict: unable to delete {ImageIds.Short(id)} (must be forced) - image is being used by stopped container {ImageIds.Short(user)}");
        }
        if (!how.Force
            && names.Select(n => ImageReference.Parse(n).Repository).Distinct(StringComparer.Ordinal).Count() > 1 | TagsOf(names) > 1)
        {
            throw ImageException.Conflict(
                $"conflict: unable to delete {ImageIds.Short(id)} (must be forced) - image is referenced in multiple repositories");
        }
        return new(id, names, Delete: true);
    }

    // With the last tag of a repository, its names with digests are removed, too.
    private static ImmutableArray<string> WithDigestsOfSameRepository(ImmutableArray<string> names, string name)
    {
        var repository = ImageReference.Parse(name).Repository;
        var left = names.Remove(name).Select(ImageReference.Parse).Where(n => n.Repository == repository).ToList();
        return left.Exists(n => n.Tag is not null) ? [name] : [name, .. left.Select(n => n.Canonical)];
    }

    private static int TagsOf(ImmutableArray<string> names) => names.Count(n => ImageReference.Parse(n).Tag is not null);
}
