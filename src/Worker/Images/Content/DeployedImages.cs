
namespace Orchestrator.Worker.Images.Content;

/// <summary>The marks of one image in <see cref="DeployedImages"/>.</summary>
/// <param name="IsUsed">A service has named the image.</param>
/// <param name="BuiltTags">The canonical tags that deploys gave it when they built it on this host.</param>
internal sealed record DeployMark(string ImageId, bool IsUsed, IReadOnlyList<string> BuiltTags)
{
    /// <summary>Those of the <see cref="BuiltTags"/> that no person has chosen.</summary>
    internal IReadOnlyList<string> DisposableTags { get; init; } = [];
}

/// <summary>
/// Marks the built and loaded images that are on this host for the cluster's services, and not for a person. Only those are removed when no
/// history names them. A lost mark only keeps an image, so marks are not synced, and a mark that cannot be written is no error.
/// </summary>
internal sealed class DeployedImages(string folder)
{
    private const string Used = ".used", Built = ".built", Disposable = ".disposable", ForPreviews = ".previews";

    internal void MarkUsed(string imageId)
    {
        if (!File.Exists(PathOf(imageId, Used)))
            Append(PathOf(imageId, Used), []);
    }

    /// <summary>An image that is built again waits for its deploy again, so it no longer counts as used.</summary>
    internal void MarkBuilt(string imageId, IEnumerable<string> tags)
    {
        if (File.Exists(PathOf(imageId, Used)))
            File.Delete(PathOf(imageId, Used));
        AddTags(imageId, Built, tags);
    }

    internal void MarkDisposable(string imageId, IEnumerable<string> tags) => AddTags(imageId, Disposable, tags);

    /// <summary>The image keeps the build cache of previews. The mark outlasts the image, and <see cref="List"/> omits it.</summary>
    internal void MarkForPreviews(string imageId) => Append(PathOf(imageId, ForPreviews), []);

    internal void UnmarkForPreviews(string imageId) => File.Delete(PathOf(imageId, ForPreviews));

    internal List<string> ListForPreviews() => [.. ListIds(ForPreviews)];

    internal List<DeployMark> List() =>
    [
        .. ListIds(Used).Union(ListIds(Built), StringComparer.Ordinal)
            .Select(id => new DeployMark(id, File.Exists(PathOf(id, Used)), ReadTags(id, Built))
            {
                DisposableTags = ReadTags(id, Disposable),
            }),
    ];

    internal void Remove(string imageId)
    {
        File.Delete(PathOf(imageId, Used));
        File.Delete(PathOf(imageId, Built));
        File.Delete(PathOf(imageId, Disposable));
    }

    internal void Clear() => List().ForEach(mark => Remove(mark.ImageId));

    private IEnumerable<string> ListIds(string kind) => (Directory.Exists(folder) ? Directory.GetFiles(folder, "*" + kind) : [])
        .Select(file => Digests.Sha256 + Path.GetFileNameWithoutExtension(file));

    private void AddTags(string imageId, string kind, IEnumerable<string> tags) =>
        Append(PathOf(imageId, kind), tags.Except(ReadTags(imageId, kind), StringComparer.Ordinal));

    private string[] ReadTags(string imageId, string kind)
    {
        try
        {
            return File.Exists(PathOf(imageId, kind)) ? File.ReadAllLines(PathOf(imageId, kind)) : [];
        }
        catch (FileNotFoundException)
        {
            return []; // the clean-up has removed the mark
        }
    }

    private string PathOf(string imageId, string kind) => Path.Combine(folder, imageId[Digests.Sha256.Length..] + kind);

    private void Append(string path, IEnumerable<string> lines)
    {
        try
        {
            Directory.CreateDirectory(folder);
            File.AppendAllLines(path, lines);
        }
        catch (IOException)
        {
            // The disk is full or read-only. The use of the image must go on.
        }
    }
}
