using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>The kind of resource that a registry request addresses (distribution-spec, "Endpoints").</summary>
internal enum RegistryResource
{
    Base,
    Catalog,
    Search,
    Tags,
    Manifest,
    Referrers,
    Blob,

    /// <summary>The collection in which uploads begin.</summary>
    Uploads,
    Upload,
}

/// <summary>The parsed path of a registry request.</summary>
/// <param name="Reference">The tag, the digest or the upload's id; empty: the resource has none.</param>
internal readonly record struct RegistryRoute(RegistryResource Subject, string Repository = "", string Reference = "")
{
    private static readonly (string Between, RegistryResource Subject)[] parts =
    [
        ("/blobs/uploads/", RegistryResource.Upload), ("/blobs/", RegistryResource.Blob), ("/manifests/", RegistryResource.Manifest),
        ("/referrers/", RegistryResource.Referrers),
    ];

    /// <summary>Reads the path. Repositories contain slashes, so the last known part divides it.</summary>
    /// <exception cref="RegistryFault">There is no such path, or a name or digest in it is not valid.</exception>
    internal static RegistryRoute Parse(string path)
    {
        if (path is "/v2" or "/v2/")
            return new(RegistryResource.Base);
        if (path is "/v2/_catalog")
            return new(RegistryResource.Catalog);
        if (path is "/v1/search")
            return new(RegistryResource.Search);
        if (!path.StartsWith("/v2/", StringComparison.Ordinal))
            throw Unknown(path);
        var rest = path[3..];
        if (rest.EndsWith("/tags/list", StringComparison.Ordinal))
            return new(RegistryResource.Tags, NameOf(rest[..^"/tags/list".Length]));
        if (rest.EndsWith("/blobs/uploads", StringComparison.Ordinal))
            return new(RegistryResource.Uploads, NameOf(rest[..^"/blobs/uploads".Length]));
        var (at, between, subject) = parts.Select(p => (rest.LastIndexOf(p.Between, StringComparison.Ordinal), p.Between, p.Subject))
            .MaxBy(p => p.Item1);
        if (at < 0)
            throw Unknown(path);
        var (repository, reference) = (NameOf(rest[..at]), rest[(at + between.Length)..]);
        return subject == RegistryResource.Upload && reference.Length == 0
            ? new(RegistryResource.Uploads, repository)
            : new(subject, repository, Checked(subject, reference));
    }

    /// <exception cref="RegistryFault">The text is not a digest.</exception>
    internal static string Digest(string text) => Digests.IsValid(text) || Digests.IsSha512(text)
        ? text
        : throw RegistryFault.Invalid(
            "DIGEST_INVALID", $"'{text}' is not a digest: expected sha256: and 64 lower-case hexadecimal digits, or sha512: and 128");

    /// <exception cref="RegistryFault">The text is not a tag.</exception>
    internal static string Tag(string text) => ImageReference.IsTag(text)
        ? text
        : throw RegistryFault.Invalid(
            "TAG_INVALID", $"'{text}' is not a tag: expected letters, digits, _ . -, at most 128, not starting with . or -");

    private static string Checked(RegistryResource subject, string reference) => subject switch
    {
        RegistryResource.Upload => reference,
        RegistryResource.Manifest when !reference.Contains(':') => Tag(reference),
        _ => Digest(reference),
    };

    private static string NameOf(string path) => path.Length > 1 && ImageReference.IsRepository(path[1..])
        ? path[1..]
        : throw RegistryFault.Invalid("NAME_INVALID",
            $"'{path.TrimStart('/')}' is not a repository's name: expected lower-case letters and digits, divided by single . _ - or /");

    private static RegistryFault Unknown(string path) => RegistryFault.NotFound("UNSUPPORTED", $"the registry has no path {path}");
}
