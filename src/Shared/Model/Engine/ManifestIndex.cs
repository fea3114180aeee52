using System.Text.Encodings.Web;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>A list of manifests as registries store it.</summary>
public static class ManifestIndex
{
    private const string DockerManifest = "application/vnd.docker.distribution.manifest.v2+json";

    /// <summary>The list's media type and its text.</summary>
    public static (string MediaType, byte[] Text) Build(ManifestList list)
    {
        // An index of the earlier scheme may only contain manifests of that scheme.
        var kind = list.Manifests.All(m => m.MediaType == DockerManifest)
            ? "application/vnd.docker.distribution.manifest.list.v2+json" : "application/vnd.oci.image.index.v1+json";
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteNumber("schemaVersion", 2);
            json.WriteString("mediaType", kind);
            json.WriteStartArray("manifests");
            foreach (var manifest in list.Manifests)
                Write(json, manifest);
            json.WriteEndArray();
            json.WriteEndObject();
        }

        return (kind, text.ToArray());
    }

    /// <summary>Writes the descriptor of one manifest.</summary>
    public static void Write(Utf8JsonWriter json, ListedManifest manifest)
    {
        json.WriteStartObject();
        json.WriteString("mediaType", manifest.MediaType);
        json.WriteString("digest", manifest.Digest);
        json.WriteNumber("size", manifest.Size);
        json.WriteStartObject("platform");
        json.WriteString("architecture", manifest.Architecture);
        json.WriteString("os", manifest.Os);
        if (manifest.OsVersion.Length > 0)
            json.WriteString("os.version", manifest.OsVersion);
        if (manifest.OsFeatures.Count > 0)
        {
            json.WriteStartArray("os.features");
            foreach (var feature in manifest.OsFeatures)
                json.WriteStringValue(feature);
            json.WriteEndArray();
        }

        if (manifest.Variant.Length > 0)
            json.WriteString("variant", manifest.Variant);
        json.WriteEndObject();
        json.WriteEndObject();
    }
}
