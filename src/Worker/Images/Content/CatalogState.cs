using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Content;

/// <summary>A stored image: its manifest and its parsed config.</summary>
/// <param name="Id">The digest of the config; for an index, its own digest.</param>
internal sealed record StoredImage(string Id, Descriptor Manifest, ImmutableArray<Descriptor> Layers, ImageDocument Document)
{
    /// <summary>
    /// The time at which the image last got a name on this host, by a build, import, commit or tag; null: its names came with it from a
    /// registry or an archive.
    /// </summary>
    internal DateTimeOffset? Tagged { get; init; }

    /// <summary>It has been <see cref="Tagged"/> here, but comes from a registry, an archive or a container.</summary>
    internal bool NotBuiltHere { get; init; }

    /// <summary>
    /// The images of an index, each for its platform, and the statements about them. Empty: this is one image. In everything else, an index
    /// equals the one of its images that this host runs, or the first if it runs none.
    /// </summary>
    internal ImmutableArray<StoredImage> Members { get; init; } = [];

    internal OciPlatform Platform =>
        Manifest.Platform ?? new() { Os = Document.Os, Architecture = Document.Architecture, Variant = Document.Variant };

    /// <summary>Whether this member of an index is an attestation about an image, such as its provenance.</summary>
    internal bool IsStatement => Manifest.Platform is { Os: "unknown" };

    /// <summary>The image for each platform; one, if this is no index.</summary>
    internal IEnumerable<StoredImage> Images => Members.IsEmpty ? [this] : Members.Where(m => !m.IsStatement);

    internal IEnumerable<OciPlatform> AllPlatforms => Images.Select(i => i.Platform);

    /// <param name="index">The descriptor of the index.</param>
    internal static StoredImage OfIndex(Descriptor index, ImmutableArray<StoredImage> members)
    {
        var here = PlatformPlan.Best(members, m => m.Platform, Platforms.Host) ?? members.FirstOrDefault(m => !m.IsStatement)
            ?? throw ImageException.Bad($"the index {index.Digest} contains no image");
        return here with { Id = index.Digest, Manifest = index, Members = members };
    }

    /// <summary>The image for a platform, which this is or contains; null: there is none.</summary>
    internal StoredImage? For(OciPlatform platform) =>
        Members.IsEmpty && Document.Architecture.Length == 0 ? this : PlatformPlan.Best(Images, i => i.Platform, platform);

    /// <summary>As <see cref="For"/>, but a missing image is an error.</summary>
    /// <param name="platform">Null: the image or index itself.</param>
    internal StoredImage Demand(OciPlatform? platform, string name) => platform is null ? this : For(platform) ?? throw new ImageException(
        ImageFault.NotFound, $"{name} is available for {string.Join(", ", AllPlatforms)}, not for {platform}");

    /// <summary>The image that this host runs, which this is or contains.</summary>
    internal StoredImage Here => Members.IsEmpty ? this : For(Platforms.Host) ?? Images.First();

    /// <summary>Whether this is the other image or was built on it, directly or through further images.</summary>
    internal bool IsBuiltOn(StoredImage ancestor)
    {
        // An image records no parent. But it begins with all layers and steps of the images below it.
        var (layers, steps) = (Document.Rootfs.DiffIds, Document.History ?? []);
        var (below, done) = (ancestor.Document.Rootfs.DiffIds, ancestor.Document.History ?? []);
        return Id == ancestor.Id
            || (below.Length + done.Length > 0 && layers.Length + steps.Length > below.Length + done.Length
                && layers.Take(below.Length).SequenceEqual(below) && steps.Take(done.Length).SequenceEqual(done));
    }

    /// <summary>Every blob that the image needs.</summary>
    internal IEnumerable<string> Blobs => Members.IsEmpty
        ? [Manifest.Digest, Id, .. Layers.Select(l => l.Digest)]
        : [Manifest.Digest, .. Members.SelectMany(m => m.Blobs)];
}

/// <summary>
/// Names and images at one moment. Names are canonical (<c>docker.io/library/busybox:latest</c> or with <c>@sha256:…</c>).
/// </summary>
internal sealed record CatalogState(
    ImmutableSortedDictionary<string, string> Names, ImmutableSortedDictionary<string, StoredImage> Images)
{
    private static readonly SearchValues<char> hexDigits = SearchValues.Create("0123456789abcdef");

    internal static CatalogState Empty { get; } = new(
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, StoredImage>(StringComparer.Ordinal));

    /// <summary>The names of an image, in ordinal order.</summary>
    internal ImmutableArray<string> NamesOf(string id) => [.. Names.Where(n => n.Value == id).Select(n => n.Key)];

    /// <summary>Whether both states have the same images under the same names.</summary>
    internal bool HasSameImages(CatalogState other) => ReferenceEquals(Names, other.Names) && Images.Count == other.Images.Count
        && Images.All(i => other.Images.TryGetValue(i.Key, out var image) && image.Manifest == i.Value.Manifest);

    /// <summary>The state as index.json holds it: one descriptor for each name, one without name for a dangling image.</summary>
    internal OciIndex ToIndex()
    {
        var named = Names.Select(n => Images[n.Value].Manifest with
        {
            Annotations = Images[n.Value].Tagged is { } tagged
                ? Name(n.Key).Add(Annotations.Tagged, tagged.ToString("O", CultureInfo.InvariantCulture))
                    .AddRange(Images[n.Value].NotBuiltHere ? [new(Annotations.NotBuiltHere, "true")] : [])
                : Name(n.Key),
        });
        var used = Names.Values.ToHashSet(StringComparer.Ordinal);
        var dangling = Images.Values.Where(i => !used.Contains(i.Id)).Select(i => i.Manifest);
        return new() { MediaType = MediaTypes.Index, Manifests = [.. named, .. dangling] };

        static ImmutableSortedDictionary<string, string> Name(string name) =>
            ImmutableSortedDictionary<string, string>.Empty.Add(Annotations.RefName, name);
    }

    /// <summary>Finds an image by full ID, then by name, then by ID prefix. The name is null if it was found by ID.</summary>
    /// <exception cref="ImageException">A prefix matches several images, or the text is neither an ID nor a name.</exception>
    internal (string Id, string? Name)? Find(string written)
    {
        if (Images.ContainsKey(written))
            return (written, null);
        if (ImageReference.TryParse(written, out var name, out var problem))
        {
            if (FindName(name!) is { } found)
                return found;
        }
        var prefix = written.StartsWith(Digests.Sha256, StringComparison.Ordinal) ? written : Digests.Sha256 + written;
        if (prefix.Length > Digests.Sha256.Length && prefix.AsSpan(Digests.Sha256.Length).IndexOfAnyExcept(hexDigits) < 0)
        {
            var fits = Images.Keys.Where(id => id.StartsWith(prefix, StringComparison.Ordinal)).Take(2).ToList();
            return fits.Count switch
            {
                0 => null,
                1 => (fits[0], null),
                _ => throw ImageException.Invalid($"ambiguous image id: {written} matches several images"),
            };
        }
        return problem is null ? null : throw ImageException.Invalid(problem);
    }

    /// <summary>As <see cref="Find"/>, but returns the image; null if this host does not have it.</summary>
    internal StoredImage? ImageOf(string written) => Find(written) is { } found ? Images[found.Id] : null;

    /// <summary>
    /// As <see cref="ImageOf"/>, but an image with the digest in the name is found under any name and under none. The digest says what is
    /// wanted, and the tag may have moved to another image since a service was given that digest.
    /// </summary>
    internal StoredImage? ContentOf(string written)
    {
        if (ImageOf(written) is { } found)
            return found;
        if (!ImageReference.TryParse(written, out var name, out _) || name!.Digest is not { } digest)
            return null;
        return Images.Values.FirstOrDefault(i => i.Manifest.Digest == digest)
            ?? (Names.Keys.FirstOrDefault(n => n.EndsWith($"@{digest}", StringComparison.Ordinal)) is { } other
                ? Images[Names[other]]
                : null);
    }

    private (string Id, string? Name)? FindName(ImageReference name)
    {
        if (name.Digest is null)
            return Names.TryGetValue(name.Canonical, out var id) ? (id, name.Canonical) : null;
        var byDigest = name.WithDigest(name.Digest).Canonical;
        if (Names.TryGetValue(byDigest, out var fetched))
            return (fetched, byDigest);
        // An image that was loaded from an archive has no name with a digest. Its manifest's digest is compared instead.
        foreach (var (other, image) in Names)
        {
            if (Images[image].Manifest.Digest == name.Digest && ImageReference.Parse(other).Repository == name.Repository)
                return (image, other);
        }
        return null;
    }
}
