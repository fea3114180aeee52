using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Results;

/// <summary>The facts about a build that its provenance attestation records.</summary>
internal sealed record BuildFacts
{
    public required BuildRequest Request { get; init; }
    public required ProvenanceOptions Options { get; init; }
    public required BuildMaterials Materials { get; init; }

    public required string Dockerfile { get; init; }

    /// <summary>The same for all platforms of one build.</summary>
    public required string Invocation { get; init; }

    public required DateTimeOffset Started { get; init; }
    public required DateTimeOffset Finished { get; init; }
}

/// <summary>
/// Writes an in-toto statement with SLSA provenance, as BuildKit does (github.com/moby/buildkit, docs/attestations/slsa-definitions.md), so
/// that the tools which read BuildKit's read this one.
/// </summary>
internal static class Provenance
{
    internal const string PredicateType = "https://slsa.dev/provenance/v0.2";

    private const string BuildKit = "https://mobyproject.org/buildkit@v1";

    /// <param name="digest">The digest of the image's manifest.</param>
    internal static byte[] Write(BuildFacts facts, string digest, OciPlatform platform)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            json.WriteString("_type", "https://in-toto.io/Statement/v0.1");
            json.WriteString("predicateType", PredicateType);
            json.WriteStartArray("subject");
            string[] names = [.. facts.Request.Names.Select(n => BuildMaterials.UriOf(ImageReference.Parse(n), platform))
                .DefaultIfEmpty("_")];
            foreach (var name in names)
            {
                json.WriteStartObject();
                json.WriteString("name", name);
                WriteDigest(json, "sha256", Digests.Hex(digest));
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteStartObject("predicate");
            WriteObject(json, "builder", ("id", facts.Options.BuilderId));
            json.WriteString("buildType", BuildKit);
            WriteMaterials(json, facts.Materials.All);
            WriteInvocation(json, facts);
            WriteMetadata(json, facts);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return text.WrittenSpan.ToArray();
    }

    private static void WriteMaterials(Utf8JsonWriter json, ImmutableArray<Material> materials)
    {
        json.WriteStartArray("materials");
        foreach (var material in materials)
        {
            json.WriteStartObject();
            json.WriteString("uri", RemoteSource.Shown(material.Uri));
            WriteDigest(json, material.Algorithm, material.Hex);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteInvocation(Utf8JsonWriter json, BuildFacts facts)
    {
        var request = facts.Request;
        json.WriteStartObject("invocation");
        json.WriteStartObject("configSource");
        if (request.Remote is { } remote)
        {
            json.WriteString("uri", RemoteSource.Shown(remote));
            if (facts.Materials.All.FirstOrDefault(m => m.Uri == remote) is { Uri: not null } source)
                WriteDigest(json, source.Algorithm, source.Hex);
        }

        json.WriteString("entryPoint", request.DockerfilePath);
        json.WriteEndObject();
        json.WriteStartObject("parameters");
        json.WriteString("frontend", "dockerfile.v0");
        WriteObject(json, "args", [.. Arguments(facts)]);
        if (facts.Options.IsMax)
        {
            WriteNames(json, "secrets", "id", facts.Materials.Mounted(RunMountKind.Secret));
            WriteNames(json, "ssh", "id", facts.Materials.Mounted(RunMountKind.Ssh));
        }

        WriteNames(json, "locals", "name", request.Remote is null ? ["context", "dockerfile"] : []);
        json.WriteEndObject();
        WriteObject(json, "environment", ("platform", Platforms.Host.ToString()));
        json.WriteEndObject();
    }

    /// <summary>The arguments as BuildKit's clients name them. Their values and those of labels may be confidential.</summary>
    private static IEnumerable<(string, string)> Arguments(BuildFacts facts)
    {
        if (facts.Request.Target is { } target)
            yield return ("target", target);
        if (!facts.Options.IsMax)
            yield break;
        foreach (var (name, value) in facts.Request.BuildArgs)
            yield return ($"build-arg:{name}", value ?? "");
        foreach (var (name, value) in facts.Request.Labels)
            yield return ($"label:{name}", value);
    }

    private static void WriteMetadata(Utf8JsonWriter json, BuildFacts facts)
    {
        json.WriteStartObject("metadata");
        json.WriteString("buildInvocationID", facts.Invocation);
        json.WriteString("buildStartedOn", facts.Started);
        json.WriteString("buildFinishedOn", facts.Finished);
        json.WriteStartObject("completeness");
        json.WriteBoolean("parameters", facts.Options.IsMax || facts.Request.BuildArgs.Count + facts.Request.Labels.Count == 0);
        json.WriteBoolean("environment", true);
        json.WriteBoolean("materials", facts.Request.Remote is not null && facts.Request.Contexts.IsEmpty);
        json.WriteEndObject();
        json.WriteBoolean("reproducible", facts.Options.IsReproducible);
        json.WriteStartObject($"{BuildKit}#metadata");
        if (facts.Options.IsMax)
        {
            json.WriteStartObject("source");
            json.WriteStartArray("infos");
            json.WriteStartObject();
            json.WriteString("filename", facts.Request.DockerfilePath);
            json.WriteString("language", "Dockerfile");
            json.WriteBase64String("data", Encoding.UTF8.GetBytes(facts.Dockerfile));
            json.WriteEndObject();
            json.WriteEndArray();
            json.WriteEndObject();
        }

        if (!facts.Request.SourceControl.IsEmpty)
            WriteObject(json, "vcs", [.. facts.Request.SourceControl.Select(v => (v.Key, v.Value))]);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteDigest(Utf8JsonWriter json, string algorithm, string hex) => WriteObject(json, "digest", (algorithm, hex));

    private static void WriteObject(Utf8JsonWriter json, string name, params ReadOnlySpan<(string Name, string Value)> members)
    {
        json.WriteStartObject(name);
        foreach (var (member, value) in members)
            json.WriteString(member, value);
        json.WriteEndObject();
    }

    private static void WriteNames(Utf8JsonWriter json, string list, string member, IEnumerable<string> names)
    {
        json.WriteStartArray(list);
        foreach (var name in names)
        {
            json.WriteStartObject();
            json.WriteString(member, name);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
