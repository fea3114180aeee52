using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The outputs that a client asks for.</summary>
/// <param name="Pushed">The names to push to their registries afterwards.</param>
/// <param name="Caches">The destinations of the exported cache.</param>
internal sealed record SolveOutputs(
    ImmutableArray<BuildExport> Outputs, ImmutableArray<string> Pushed, ImmutableArray<CacheLocation> Caches)
{
    /// <summary>Attributes that orch follows, or that say what it does anyway.</summary>
    private static readonly HashSet<string> known = new(StringComparer.Ordinal)
    {
        "name", "push", "dest", "context", "mode", "tar", "load", "store", "unpack", "prefer-image-digest", "oci-mediatypes",
        "oci-artifact", "registry.insecure", "buildinfo",
        "buildinfo-attrs", "platform-split", "name-canonical", "compression", "force-compression", "dangling-name-prefix",
    };

    /// <exception cref="ImageException">An output is of an unknown kind, or has an attribute that orch cannot follow.</exception>
    internal static SolveOutputs Read(SolveRequest request)
    {
        var outputs = ImmutableArray.CreateBuilder<BuildExport>();
        var pushed = new List<string>();
        var problems = new List<Problem>();
        IReadOnlyList<TypedAttributes> wanted = request.Outputs.Count > 0 || request.FirstOutput.Length == 0
            ? request.Outputs
            : new[] { new TypedAttributes { Type = request.FirstOutput, Attributes = { request.FirstOutputAttributes } } };
        for (var i = 0; i < wanted.Count; i++)
        {
            var (type, attributes) = (wanted[i].Type, wanted[i].Attributes);
            if (KindOf(type) is not { } kind)
            {
                problems.Add(new("output", $"unknown type '{type}' (image, local, tar, docker or oci)"));
                continue;
            }
            problems.AddRange(attributes.Keys.Where(k => !known.Contains(k))
                .Select(k => new Problem("output", $"'{k}' is not supported for type {type}")));
            if (attributes.TryGetValue("compression", out var compression) && compression != "uncompressed")
                problems.Add(new("output", $"compression={compression}: orch stores layers uncompressed, and compresses them for a push"));
            if (kind == BuildExportKind.Archive && IsOff(attributes, "tar"))
                problems.Add(new("output", $"tar=false: orch writes type {type} as an archive only"));
            ImmutableArray<string> names = attributes.TryGetValue("name", out var all)
                ? [.. all.Split(',', StringSplitOptions.RemoveEmptyEntries)]
                : [];
            bool? split = attributes.TryGetValue("platform-split", out var splitText) ? splitText is "true" or "1" : null;
            outputs.Add(new(kind, i) { Names = names, SplitsPlatforms = split });
            if (kind == BuildExportKind.Image && attributes.TryGetValue("push", out var push) && push is "true" or "1")
                pushed.AddRange(names);
        }
        var caches = (request.Cache?.Exports ?? []).Select(c => CacheLocation.Read(CacheLocation.To, c.Type, c.Attributes, problems))
            .OfType<CacheLocation>().ToList();
        // The response can hold only one manifest, which the client enters into all its folders.
        if (caches.Where(c => c.Kind == CacheKind.Folder).DistinctBy(c => c.HasAllStages).Skip(1).Any())
            problems.Add(new(CacheLocation.To, "all caches of type local need the same mode"));
        if (problems.Count > 0)
            throw ImageException.Invalid(string.Join("; ", problems));
        // Under one of the image's own names, the image itself is the cache.
        var own = outputs.SelectMany(o => o.Names).Select(Canonical).ToHashSet(StringComparer.Ordinal);
        var isImage = caches.ToLookup(c => c is { Kind: CacheKind.Registry, HasAllStages: false } && own.Contains(Canonical(c.Name)));
        return new(outputs.ToImmutable(), [.. pushed.Concat(isImage[true].Select(c => c.Name)).DistinctBy(Canonical)], [.. isImage[false]]);
    }

    /// <summary>Reads the parameter <c>outputs</c> of <c>POST /build</c>; null: an image.</summary>
    /// <exception cref="ImageException">As <see cref="Read"/>, or the text is not the expected JSON.</exception>
    internal static ImmutableArray<BuildExport>? Parse(string? json, ImmutableArray<string> names)
    {
        var wanted = TypedParameter.Read(json);
        var request = new SolveRequest();
        foreach (var output in wanted.Where(o => o.Type != "cacheonly"))
            request.Outputs.Add(new TypedAttributes { Type = output.Type, Attributes = { output.Attributes ?? [] } });
        return wanted.Count == 0 ? null : [.. Read(request).Outputs.Select(o => o with { Names = names })];
    }

    private static string Canonical(string name) => ImageReference.Parse(name).Canonical;

    private static bool IsOff(IDictionary<string, string> attributes, string name) =>
        attributes.TryGetValue(name, out var value) && value is "false" or "0";

    private static BuildExportKind? KindOf(string type) => type switch
    {
        "moby" or "image" => BuildExportKind.Image,
        "local" => BuildExportKind.Files,
        "tar" => BuildExportKind.Tar,
        "docker" or "oci" => BuildExportKind.Archive,
        _ => null,
    };
}
