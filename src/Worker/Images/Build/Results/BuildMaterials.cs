using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Results;

/// <summary>A SLSA material: an image, repository or file that a build fetched, with the digest that it had.</summary>
/// <param name="Algorithm"><c>sha256</c>, or <c>sha1</c> for a commit of most repositories.</param>
internal readonly record struct Material(string Uri, string Algorithm, string Hex)
{
    internal static Material OfCommit(string uri, string hash) =>
        new(uri, hash.Length == 2 * SHA256.HashSizeInBytes ? "sha256" : "sha1", hash);

    internal static async Task<Material> OfFileAsync(string uri, string path, CancellationToken stop)
    {
        await using var file = File.OpenRead(path);
        return new(uri, "sha256", Convert.ToHexStringLower(await SHA256.HashDataAsync(file, stop)));
    }
}

/// <summary>Collects the materials that the stages of a build for one platform fetch. The stages run at the same time.</summary>
/// <param name="source">The origin of the build's context, if it was fetched.</param>
internal sealed class BuildMaterials(Material? source = null)
{
    private readonly ConcurrentDictionary<string, Material> all = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(RunMountKind Kind, string Name), bool> mounted = new();

    internal ImmutableArray<Material> All =>
        [.. source is { } given ? [given] : (Material[])[], .. all.Values.OrderBy(m => m.Uri, StringComparer.Ordinal)];

    internal void Add(Material material) => all[material.Uri] = material;

    /// <summary>Records the name of a secret or an SSH agent.</summary>
    internal void Add(RunMount mount)
    {
        if (mount.Kind is RunMountKind.Secret or RunMountKind.Ssh)
            mounted[(mount.Kind, mount.GivenName)] = true;
    }

    /// <summary>The names of the secrets or agents that steps used.</summary>
    internal IEnumerable<string> Mounted(RunMountKind kind) =>
        mounted.Keys.Where(m => m.Kind == kind).Select(m => m.Name).Order(StringComparer.Ordinal);

    internal void Add(string name, StoredImage image)
    {
        if (Digests.IsValid(name) || !ImageReference.TryParse(name, out var reference, out _))
            return; // an image that is named by its ID, such as the result of another build, can be had nowhere else
        Add(new Material(UriOf(reference!, image.Platform), "sha256", Digests.Hex(image.Manifest.Digest)));
    }

    /// <summary>An image's name as a package URL (github.com/package-url/purl-spec), as BuildKit writes it.</summary>
    internal static string UriOf(ImageReference name, OciPlatform platform) =>
        $"pkg:docker/{name.FamiliarRepository}@{Uri.EscapeDataString(name.Digest ?? name.Tag ?? "latest")}?platform={Uri.EscapeDataString(platform.ToString())}";
}
