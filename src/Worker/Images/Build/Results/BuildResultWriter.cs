using System.Collections.Immutable;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Results;

/// <summary>The result of a build for one platform.</summary>
internal readonly record struct BuiltPlatform(BuildSession Session, StageState State);

/// <summary>Writes the result of a build into the store: an image, or an index with the images for several platforms.</summary>
internal sealed class BuildResultWriter(ImageStorage content, BuildRequest request, DateTimeOffset started)
{
    private readonly string invocation = Guid.NewGuid().ToString("N");

    /// <param name="dockerfile">Its text.</param>
    internal async Task<StoredImage> WriteAsync(ImmutableArray<BuiltPlatform> built, string dockerfile, CancellationToken stop)
    {
        var options = request.Provenance is { } given && (!given.IsDefault || built.Length > 1) ? given : null;
        if (built is [var only] && !request.IsIndex && options is null)
            return await Task.Run(() => Write(only, only.State.Layers), stop);
        var (images, statements) = (ImmutableArray.CreateBuilder<StoredImage>(), ImmutableArray.CreateBuilder<StoredImage>());
        foreach (var platform in built)
        {
            // The digests of an index' manifests are in its statements, so a push must not change them: layers are compressed now.
            var layers = await PackedAsync(platform, stop);
            var image = await Task.Run(() => Write(platform, layers), stop);
            var target = platform.Session.Target ?? platform.State.Platform;
            images.Add(image with { Manifest = image.Manifest with { Platform = target } });
            if (options is null)
                continue;
            var facts = new BuildFacts
            {
                Request = request,
                Options = options,
                Materials = platform.Session.Materials,
                Dockerfile = dockerfile,
                Invocation = invocation,
                Started = started,
                Finished = content.Now,
            };
            statements.Add(
                Statement(Provenance.Write(facts, image.Manifest.Digest, target), image.Manifest.Digest, platform.Session.Scope));
        }

        return await Task.Run(() => content.WriteIndex([.. images, .. statements], built[0].Session.Scope), stop);
    }

    private StoredImage Write(BuiltPlatform built, ImmutableArray<BuiltLayer> layers)
    {
        var state = built.State;
        if (!request.Labels.IsEmpty)
            state = state with
            {
                Config = state.Config with
                {
                    Labels = (state.Config.Labels ?? ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal))
                        .SetItems(request.Labels),
                },
            };
        if (state.Created is null)
            state = state with { Created = built.Session.Dated(content.Now) };
        var document = state.ToDocument();
        var bytes = ImageJson.ImageDocument.Write(document);
        return content.Write(bytes, document, [.. layers.Select(l => l.Blob)], built.Session.Scope);
    }

    /// <summary>The layers as registries take them.</summary>
    private async Task<ImmutableArray<BuiltLayer>> PackedAsync(BuiltPlatform built, CancellationToken stop)
    {
        var packed = ImmutableArray.CreateBuilder<BuiltLayer>();
        foreach (var layer in built.State.Layers)
        {
            if (layer.Blob.MediaType is not (MediaTypes.Layer or MediaTypes.DockerLayer))
            {
                packed.Add(layer);
                continue;
            }

            var known = content.Layers.CompressedAs(layer.DiffId);
            if (known is { } blob)
                built.Session.Scope.Add(blob.Digest);
            var compressed = known is { } found && content.Blobs.Has(found.Digest)
                ? found
                : await content.CompressAsync(layer.Blob, layer.DiffId, built.Session.Scope, stop);
            packed.Add(
                layer with { Blob = new() { MediaType = MediaTypes.LayerGzip, Digest = compressed.Digest, Size = compressed.Size } });
        }

        return packed.ToImmutable();
    }

    /// <summary>
    /// Stores a statement about an image as BuildKit does (github.com/moby/buildkit, docs/attestations/attestation-storage.md): as a
    /// manifest for no platform, whose layer is the statement.
    /// </summary>
    private StoredImage Statement(byte[] statement, string about, Pins.Scope scope)
    {
        var layer = content.Blobs.Put(statement, scope);
        var unknown = new OciPlatform { Os = "unknown", Architecture = "unknown" };
        var document = new ImageDocument
        {
            Os = unknown.Os, Architecture = unknown.Architecture, Config = new(), Rootfs = new() { DiffIds = [layer.Digest] },
        };
        var annotations = ImmutableSortedDictionary<string, string>.Empty;
        var written = content.Write(
            ImageJson.ImageDocument.Write(document), document,
            [new()
            {
                MediaType = MediaTypes.Statement, Digest = layer.Digest, Size = layer.Size,
                Annotations = annotations.Add(Annotations.PredicateType, Provenance.PredicateType),
            }],
            scope);
        return written with
        {
            Manifest = written.Manifest with
            {
                Platform = unknown,
                Annotations = annotations.Add(Annotations.ReferenceDigest, about).Add(Annotations.ReferenceType, "attestation-manifest"),
            },
        };
    }
}
