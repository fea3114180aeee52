using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Reads and writes lists of manifests in a registry, without their images on this host.</summary>
internal sealed class ManifestLists(RegistrySession session, ImageReference name, RegistryClientSettings host, BlobStore blobs)
{
    internal static async Task<ListedManifest> DescribeAsync(RegistrySession session, ImageReference name, CancellationToken stop)
    {
        var manifests = new Manifests(session, name);
        var head = await manifests.HeadAsync(stop);
        var found = new ListedManifest
        {
            Source = name.Canonical, MediaType = head.Descriptor.MediaType, Digest = head.Descriptor.Digest, Size = head.Descriptor.Size,
            Content = head.Bytes,
        };
        if (head.IsIndex)
            return found;
        var platform = await manifests.PlatformAsync(head, stop);
        return found with { Os = platform.Os, Architecture = platform.Architecture, Variant = platform.Variant ?? "" };
    }

    /// <summary>Returns the digest of the list.</summary>
    internal async Task<string> PushAsync(ManifestList list, CancellationToken stop)
    {
        if (list.Manifests.Count == 0)
            throw ImageException.Invalid("a manifest list needs at least one manifest");
        foreach (var manifest in list.Manifests)
            await BringAsync(manifest, stop);
        var (kind, bytes) = ManifestIndex.Build(list);
        await new Manifests(session, name).PutAsync(name.Digest ?? name.Tag!, kind, bytes, stop);
        return Digests.Compute(SHA256.HashData(bytes));
    }

    /// <summary>A list can only refer to manifests of its own repository, so those of another one are mounted.</summary>
    private async Task BringAsync(ListedManifest manifest, CancellationToken stop)
    {
        var source = ImageReference.Parse(manifest.Source);
        if (source.Domain != name.Domain)
            throw ImageException.Invalid($"{source.Familiar} is in another registry than {name.Familiar}: push it there first");
        if (source.Path == name.Path)
            return;
        if (manifest.Content is not { } content || Digests.Compute(SHA256.HashData(content)) != manifest.Digest)
            throw ImageException.Invalid($"the content of manifest {manifest.Digest} does not match its digest: create the list again");
        session.AddScopes([$"repository:{source.Path}:pull"]);
        var upload = new BlobUpload(session, name.Path, host, blobs);
        var document = RegistryResponseReader.Parse(content, $"the manifest of {source.Familiar}", OciContentJson.OciManifest);
        foreach (var digest in document.Layers.Select(l => l.Digest).Append(document.Config.Digest).Distinct(StringComparer.Ordinal))
        {
            if (!await upload.HasAsync(digest, stop) && !await upload.MountAsync(digest, source.Path, stop))
                throw new ImageException(ImageFault.Refused, $"registry {name.Domain} does not mount layers of {source.Familiar} in {name.Familiar}: tag and push the image as {name.FamiliarRepository} first");
        }

        await new Manifests(session, name).PutAsync(manifest.Digest, manifest.MediaType, content, stop);
    }
}
