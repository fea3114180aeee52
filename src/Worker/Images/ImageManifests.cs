using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images;

/// <summary>Describes the manifests of images for clients that ask for them.</summary>
internal static class ImageManifests
{
    /// <param name="image">The image or index that has a name.</param>
    /// <param name="member">The image itself, or one of its index.</param>
    internal static ImageManifestSummary Describe(ImageStorage content, StoredImage image, StoredImage member)
    {
        var unpacked = member.IsStatement ? 0 : member.Document.Rootfs.DiffIds.Sum(content.Layers.SizeOf);
        var stored = member.Manifest.Size + member.Layers.Sum(l => l.Size);
        var platform = new DistributionPlatform
        {
            Architecture = member.Platform.Architecture, Os = member.Platform.Os, Variant = member.Platform.Variant,
        };
        return new()
        {
            Id = member.Manifest.Digest,
            Descriptor = new()
            {
                MediaType = member.Manifest.MediaType, Digest = member.Manifest.Digest, Size = member.Manifest.Size, Platform = platform,
            },
            Size = new() { Content = stored, Total = stored + unpacked },
            Kind = member.IsStatement ? "attestation" : "image",
            ImageData = member.IsStatement ? null : new()
            {
                Platform = platform,
                Size = new() { Unpacked = unpacked },
                Containers = member.Id == image.Here.Id ? content.HoldersOf(image.Id) : [],
            },
            AttestationData = member.IsStatement
                ? new() { For = member.Manifest.Annotations?.GetValueOrDefault(Annotations.ReferenceDigest) ?? "" }
                : null,
        };
    }
}
