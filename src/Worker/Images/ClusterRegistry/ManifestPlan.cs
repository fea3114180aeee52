using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Reads a pushed manifest into the record that the managers keep.</summary>
internal static class ManifestPlan
{
    /// <summary>The largest manifest (distribution-spec, "Pushing Manifests").</summary>
    internal const int MaxManifestBytes = 4 << 20;

    /// <summary>The maximum number of descriptors in one manifest: the managers keep a record of each in memory.</summary>
    internal const int MaxReferences = 1000;

    private static readonly string[] indexes = [MediaTypes.Index, MediaTypes.DockerList];

    private static readonly string[] known = [MediaTypes.Manifest, MediaTypes.DockerManifest, .. indexes];

    /// <exception cref="RegistryFault">It is not a manifest of a known kind, with everything that is wrong.</exception>
    internal static RegistryManifest Read(byte[] bytes, string digest, string? contentType)
    {
        var text = Parse(bytes);
        var mediaType = contentType?.Split(';')[0].Trim() is { Length: > 0 } sent ? sent : text.MediaType ?? "";
        var problems = new List<string>();
        if (!known.Contains(mediaType))
            problems.Add($"its media type '{mediaType}' is none of {string.Join(", ", known)}");
        if (text.MediaType is { } own && own != mediaType)
            problems.Add($"it says that its media type is '{own}', but it was sent as '{mediaType}'");
        if (text.SchemaVersion != 2)
            problems.Add($"schemaVersion is {text.SchemaVersion}, not 2");
        var isIndex = indexes.Contains(mediaType);
        if (!isIndex && text.Config is null)
            problems.Add("it has no config");
        PushedDescriptor?[] named = isIndex ? [.. text.Manifests ?? []] : [text.Config, .. text.Layers ?? []];
        if (named.Length > MaxReferences)
            problems.Add($"it names {named.Length} pieces of content, but at most {MaxReferences} are possible");
        problems.AddRange(named.Append(text.Subject).OfType<PushedDescriptor>().Where(c => !c.IsValid)
            .Select(c => $"'{c.Digest}' with {c.Size} bytes is not a digest and a size"));
        if (problems.Count > 0)
            throw RegistryFault.Invalid("MANIFEST_INVALID", $"the manifest is not valid: {string.Join("; ", problems.Take(20))}");
        var kept = named.OfType<PushedDescriptor>().Where(c => !c.IsElsewhere).DistinctBy(c => c.Digest, StringComparer.Ordinal).ToList();
        return new()
        {
            Digest = digest,
            MediaType = mediaType,
            Size = bytes.Length,
            Blobs = isIndex ? [] : [.. kept.Select(c => new RegistryBlob { Digest = c.Digest!, Size = c.Size })],
            Manifests = isIndex ? [.. kept.Select(c => c.Digest!)] : [],
            Subject = text.Subject?.Digest,
        };
    }

    /// <summary>Describes a manifest for the list of those about the same subject.</summary>
    internal static ReferrerDescriptor Describe(RegistryManifest manifest, byte[] bytes)
    {
        var text = Parse(bytes);
        return new()
        {
            MediaType = manifest.MediaType,
            Digest = manifest.Digest,
            Size = manifest.Size,
            ArtifactType = text.ArtifactType is { Length: > 0 } type ? type : text.Config?.MediaType,
            Annotations = text.Annotations,
        };
    }

    private static PushedManifest Parse(byte[] bytes)
    {
        try
        {
            return RegistryServerJson.PushedManifest.Read(bytes) ?? throw new JsonException("it is null");
        }
        catch (JsonException wrong)
        {
            throw RegistryFault.Invalid("MANIFEST_INVALID", $"the manifest is not valid: {wrong.Message}");
        }
    }
}
