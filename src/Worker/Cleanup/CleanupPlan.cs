using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Cleanup;

/// <summary>The reason why the clean-up keeps something. Content that several images share counts for the first of their reasons.</summary>
internal enum KeepReason
{
    InUse,
    Needed,
    ManagersUnknown,
    NoRegistry,
    RegistryUnreachable,
    Recent,
    CacheSettings,
}

/// <summary>An image, or an entry of the build cache.</summary>
/// <param name="Parts">Its files with their sizes, by a key that is equal where items share them.</param>
internal sealed record CleanupItem(DateTimeOffset LastUsed, IReadOnlyList<(string Key, long Bytes)> Parts)
{
    /// <summary>Null for an entry of the build cache.</summary>
    internal ImageSnapshot? Image { get; init; }

    /// <summary>Null: it may be removed.</summary>
    internal KeepReason? Kept { get; init; }
}

/// <summary>Decides what a host removes from a disk that is filling, and explains what stays.</summary>
internal static class CleanupPlan
{
    internal const string InodesStay = "the clean-up cannot bring the inodes of the data root's disk below its high mark: "
        + "find the directories with the most files by \"du --inodes -x\"";

    /// <summary>The items that may be removed, least recently used first. The loop stops among them when the low mark is reached.</summary>
    internal static IReadOnlyList<CleanupItem> Order(IEnumerable<CleanupItem> items) =>
        [.. items.Where(item => item.Kept is null).OrderBy(item => item.LastUsed).ThenBy(item => item.Image?.Id, StringComparer.Ordinal)];

    /// <summary>Judges an image by what this host knows. One that is not kept must still be confirmed by its registry.</summary>
    /// <param name="needed">The IDs of the images of services and their rollbacks; null: no manager has listed them.</param>
    /// <param name="usedSince">An image that was used after this time stays.</param>
    internal static KeepReason? Judge(
        ImageSnapshot image, IReadOnlySet<string> inUse, IReadOnlySet<string>? needed, DateTimeOffset usedSince) =>
        inUse.Contains(image.Id) ? KeepReason.InUse
        : needed?.Contains(image.Id) == true ? KeepReason.Needed
        : Sources(image).Count == 0 ? KeepReason.NoRegistry
        : needed is null ? KeepReason.ManagersUnknown
        : image.LastUsed > usedSince ? KeepReason.Recent
        : null;

    /// <summary>
    /// The names with a digest by which the image can be pulled again, one for each repository. Empty if it has a tag in a repository
    /// that it was neither pulled from nor pushed to: that name would be lost, or the image was built or loaded here.
    /// </summary>
    internal static IReadOnlyList<ImageReference> Sources(ImageSnapshot image)
    {
        var byRepository = image.Names.Select(ImageReference.Parse).GroupBy(name => name.Repository, StringComparer.Ordinal)
            .Select(names => names.FirstOrDefault(name => name.Digest is not null)).ToList();
        return byRepository.Contains(null) ? [] : [.. byRepository.OfType<ImageReference>()];
    }

    /// <summary>The condition's message. Its percentages are rounded, because each new text is an entry in the cluster's log.</summary>
    /// <param name="others">The bytes of what the clean-up never removes, each with its description.</param>
    internal static string Explain(IEnumerable<CleanupItem> items, IEnumerable<(string Subject, long Bytes)> others, long size, long free)
    {
        var shares = items.Where(item => item.Kept is not null).OrderBy(item => item.Kept)
            .SelectMany(item => item.Parts.Select(part => (Reason: item.Kept!.Value, part.Key, part.Bytes)))
            .DistinctBy(part => part.Key, StringComparer.Ordinal).GroupBy(part => part.Reason)
            .Select(parts => (Subject: Describe(parts.Key), Bytes: parts.Sum(part => part.Bytes))).Concat(others).ToList();
        shares.Add(("containers' own files and other data on the disk", size - free - shares.Sum(share => share.Bytes)));
        return "the clean-up cannot bring the disk of the data root below its high mark. These stay: " + string.Join(
            "; ",
            shares.Select(share => (share.Subject, Percent: share.Bytes * 100 / size)).Where(share => share.Percent > 0)
                .OrderByDescending(share => share.Percent)
                .Select(share => string.Create(CultureInfo.InvariantCulture, $"{share.Percent}% {share.Subject}")));
    }

    private static string Describe(KeepReason reason) => reason switch
    {
        KeepReason.InUse => "images and build cache in use",
        KeepReason.Needed => "images that services or their rollbacks need",
        KeepReason.ManagersUnknown => "images that services may need (no manager has listed those)",
        KeepReason.NoRegistry => "images that no registry has (push or remove them)",
        KeepReason.RegistryUnreachable => "images whose registry does not respond",
        KeepReason.Recent => "images and build cache that were used a moment ago",
        KeepReason.CacheSettings => "build cache that builder.gc keeps",
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
