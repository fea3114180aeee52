using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Trust;

/// <summary>Finds an image's signatures in its repository, where cosign puts them, and demands one by a key of the operator.</summary>
internal sealed class SignatureCheck(RegistrySession session, string root, SignedDigests signed)
{
    /// <summary>The maximum number of an image's signatures that are examined, and the maximum size of each.</summary>
    private const int MaxSignatures = 32;
    private const int MaxSignatureBytes = 1 << 20;

    private const string BundleType = "application/vnd.dev.sigstore.bundle";
    private const string SignatureKey = "dev.cosignproject.cosign/signature";

    /// <param name="digest">The manifest that the name leads to.</param>
    /// <exception cref="ImageException">The operator demands a signature, and there is none by a trusted key.</exception>
    internal async Task DemandAsync(ImageReference name, string digest, CancellationToken stop)
    {
        var keys = TrustKey.For(name, root);
        if (keys.IsEmpty || signed.Has(digest, keys))
            return;
        var signer = await OfPayloadsAsync(name, digest, keys, stop) ?? await OfBundlesAsync(name, digest, keys, stop) ?? throw Missing(
            name.Familiar, digest, root);
        signed.Add(digest, signer);
    }

    /// <summary>An error if the operator demands a signature for an image of this host, and none was checked when it was pulled.</summary>
    /// <param name="reference">
    /// The image's reference as the user wrote it. A name needs the keys of its own repository, whichever repository the image came from.
    /// An ID needs those of all names of the image.
    /// </param>
    internal static ImageException? Problem(CatalogState state, StoredImage image, string reference, string root, SignedDigests signed)
    {
        if (!Directory.Exists(root))
            return null;
        ImmutableArray<ImageReference> names = [.. state.NamesOf(image.Id).Select(ImageReference.Parse)];
        var digests = names.Select(n => n.Digest).OfType<string>().Append(image.Manifest.Digest).ToList();
        if (state.Find(reference) is { Name: null })
        {
            return names.IsEmpty && IsRefused(TrustKey.ForAll(root))
                ? Missing($"the image {image.Id}, which has no name,", null, root)
                : Refusal(names);
        }

        return Refusal([ImageReference.Parse(reference)]);

        bool IsRefused(ImmutableArray<TrustKey> keys) => !keys.IsEmpty && !digests.Exists(digest => signed.Has(digest, keys));

        ImageException? Refusal(ImmutableArray<ImageReference> asked) =>
            asked.FirstOrDefault(name => IsRefused(TrustKey.For(name, root))) is { } refused
                ? Missing(refused.Familiar, refused.Digest, root)
                : null;
    }

    private static ImageException Missing(string image, string? digest, string root) => new(
        ImageFault.Refused,
        $"{image} is not signed by a key in {root}{(digest is null ? ": push it, sign it and pull it" : $": sign {digest} with cosign")}, or remove the key if the image needs no signature");

    private async Task<TrustKey?> OfPayloadsAsync(ImageReference name, string digest, ImmutableArray<TrustKey> keys, CancellationToken stop)
    {
        if (await ReadAsync($"v2/{name.Path}/manifests/{digest.Replace(':', '-')}.sig", stop) is not { } found)
            return null;
        foreach (var layer in Manifest(found).Layers.Take(MaxSignatures))
        {
            if (layer.Annotations?.GetValueOrDefault(SignatureKey) is { } signature && await BlobAsync(name, layer, stop) is { } payload
                && SignaturePlan.OfPayload(payload, signature, digest, keys) is { } signer)
                return signer;
        }

        return null;
    }

    private async Task<TrustKey?> OfBundlesAsync(ImageReference name, string digest, ImmutableArray<TrustKey> keys, CancellationToken stop)
    {
        if (await Referrers.ReadAsync(session, name, digest, stop) is not { } list)
            return null;
        foreach (var entry in RegistryResponseReader.Parse(list, "the list of signatures", OciContentJson.OciIndex)
            .Manifests.Take(MaxSignatures))
        {
            if (!Digests.IsValid(entry.Digest) || await ReadAsync($"v2/{name.Path}/manifests/{entry.Digest}", stop) is not { } manifest)
                continue;
            foreach (var layer in Manifest(manifest).Layers.Where(l => l.MediaType.StartsWith(BundleType, StringComparison.Ordinal))
                .Take(MaxSignatures))
            {
                if (await BlobAsync(name, layer, stop) is { } bundle && SignaturePlan.OfBundle(bundle, digest, keys) is { } signer)
                    return signer;
            }
        }

        return null;
    }

    private Task<byte[]?> BlobAsync(ImageReference name, Descriptor layer, CancellationToken stop) =>
        layer.Size <= MaxSignatureBytes && Digests.IsValid(layer.Digest)
            ? ReadAsync($"v2/{name.Path}/blobs/{layer.Digest}", stop)
            : Task.FromResult<byte[]?>(null);

    /// <summary>Null: the registry does not have it. Its digest is not compared, because the signature proves the content.</summary>
    private Task<byte[]?> ReadAsync(string path, CancellationToken stop) =>
        Referrers.FindAsync(session, path, "the image's signature", stop);

    private static OciManifest Manifest(byte[] text) =>
        RegistryResponseReader.Parse(text, "the image's signature", OciContentJson.OciManifest);
}
