using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Chooses the manifest for a platform among those of an index.</summary>
internal static class PlatformPlan
{
    /// <summary>The variants of 32-bit ARM, the newest first. A manifest without a variant comes before the one for the oldest.</summary>
    private static readonly ImmutableArray<string> ofArm = ["v8", "v7", "v6", "", "v5"];

    /// <summary>The maximum number of manifests without a platform that are examined.</summary>
    private const int MaxWithoutPlatform = 8;

    /// <summary>Null: the index names no manifest for this platform.</summary>
    internal static Descriptor? Find(OciIndex index, OciPlatform wanted) =>
        Best(index.Manifests.Where(IsManifest), m => m.Platform, wanted);

    /// <summary>The one whose platform fits best; null: none fits.</summary>
    internal static T? Best<T>(IEnumerable<T> all, Func<T, OciPlatform?> platform, OciPlatform wanted) where T : class => all
        .Select(one => (One: one, Rank: platform(one) is { } its ? Rank(wanted, its) : -1))
        .Where(r => r.Rank >= 0)
        .OrderBy(r => r.Rank)
        .FirstOrDefault().One;

    /// <summary>The manifests whose platform only their images' configs say.</summary>
    internal static IEnumerable<Descriptor> WithoutPlatform(OciIndex index) =>
        index.Manifests.Where(m => IsManifest(m) && m.Platform is null).Take(MaxWithoutPlatform);

    /// <summary>The error for an index without a manifest for a platform. It lists the platforms that the index has.</summary>
    internal static ImageException Missing(OciIndex index, OciPlatform wanted, string what)
    {
        var has = index.Manifests.Where(m => m.Platform is { Os: not ("" or "unknown") }).Select(m => m.Platform!.ToString())
            .Distinct(StringComparer.Ordinal).ToList();
        return new(
            ImageFault.NotFound,
            $"no matching manifest for {wanted} in the manifest list entries of {what}: it is available for {(has.Count == 0 ? "no platform" : string.Join(", ", has))}");
    }

    /// <summary>The rank of an image for a platform: 0 is the best match, and -1 means no match.</summary>
    internal static int Rank(OciPlatform wanted, OciPlatform image) =>
        wanted.Os == image.Os && Platforms.GoName(wanted.Architecture) is var name && name == Platforms.GoName(image.Architecture)
            ? Fitting(name, wanted.Variant ?? "").IndexOf(image.Variant ?? "")
            : -1;

    /// <summary>The variants that a CPU runs, best first: its own, the older ones, and those that every CPU runs.</summary>
    private static ImmutableArray<string> Fitting(string architecture, string variant)
    {
        if (architecture == "arm")
        {
            var newest = variant.Length == 0 ? "v7" : variant;
            return [newest, .. ofArm.SkipWhile(v => v != newest)];
        }
        var first = architecture == "arm64" ? 8 : 1;
        var own = int.TryParse(variant.AsSpan(Math.Min(1, variant.Length)), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? Math.Min(number, 99)
            : first;
        return [variant, .. Enumerable.Range(first + 1, Math.Max(0, own - first)).Reverse().Select(n => $"v{n}"), "", $"v{first}"];
    }

    private static bool IsManifest(Descriptor entry) => entry.MediaType is MediaTypes.Manifest or MediaTypes.DockerManifest;
}
