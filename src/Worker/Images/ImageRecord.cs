using System.Collections.Immutable;

namespace Orchestrator.Worker.Images;

/// <summary>One image of this host, as the store knows it at one moment.</summary>
public sealed record ImageRecord
{
    /// <summary>The config's digest, <c>sha256:…</c>.</summary>
    public required string Id { get; init; }

    /// <summary>Familiar names with tag (<c>busybox:latest</c>), in ordinal order; empty for a dangling image.</summary>
    public ImmutableArray<string> RepoTags { get; init; } = [];

    /// <summary>Familiar names with the manifest digest they were fetched by (<c>busybox@sha256:…</c>).</summary>
    public ImmutableArray<string> RepoDigests { get; init; } = [];

    /// <summary>The digest of the manifest in the content store.</summary>
    public required string ManifestDigest { get; init; }

    public required ImageConfig Config { get; init; }
    public string Architecture { get; init; } = "";
    public string? Variant { get; init; }
    public string Os { get; init; } = "";
    public string Author { get; init; } = "";
    public string Comment { get; init; } = "";
    public DateTimeOffset? Created { get; init; }

    /// <summary>
    /// The time at which the image last got a name on this host; null: its names came with it from a registry or an archive.
    /// </summary>
    public DateTimeOffset? Tagged { get; init; }

    /// <summary>It has been <see cref="Tagged"/> here, but not built.</summary>
    public bool NotBuiltHere { get; init; }

    /// <summary>Bytes of the layers unpacked, as Docker counts: sum of regular files' lengths.</summary>
    public long Size { get; init; }

    /// <summary>Uncompressed layer digests, bottom first.</summary>
    public ImmutableArray<string> DiffIds { get; init; } = [];

    public ImmutableArray<ImageHistoryEntry> History { get; init; } = [];
}

/// <summary>Shortens IDs for display.</summary>
internal static class ImageIds
{
    internal static string Short(string id)
    {
        var hex = id.StartsWith("sha256:", StringComparison.Ordinal) ? id["sha256:".Length..] : id;
        return hex.Length > 12 ? hex[..12] : hex;
    }
}

/// <summary>The unpacked layers of an image, held for one holder.</summary>
/// <param name="LowerDirs">Absolute directories for overlayfs, top layer first; empty for an image without layers.</param>
public sealed record LayerStack(string ImageId, ImmutableArray<string> LowerDirs);

/// <summary>One line of <c>docker history</c>, newest first.</summary>
internal sealed record HistoryLine(
    string Id, DateTimeOffset? Created, string CreatedBy, ImmutableArray<string> Tags, long Size, string Comment);

/// <summary>One effect of <see cref="ImageStore.RemoveAsync"/>: exactly one of the two is set.</summary>
internal sealed record RemovedItem(string? Untagged, string? Deleted);

/// <summary>The result of a prune: the removed items and the freed bytes.</summary>
internal sealed record PruneReport(ImmutableArray<RemovedItem> Removed, long SpaceReclaimed);

/// <summary>The options for removing an image.</summary>
internal sealed record RemoveOptions
{
    /// <summary>Untag although a stopped container uses it, and delete although several names point to it.</summary>
    public bool Force { get; init; }

    /// <summary>Whether a holder (a container ID) is running; force does not override running ones.</summary>
    public Func<string, bool> IsRunning { get; init; } = _ => false;
}

/// <summary>The options that select the images for a prune.</summary>
internal sealed record PruneOptions
{
    /// <summary>False: only dangling images. True: every image that no holder uses.</summary>
    public bool All { get; init; }

    /// <summary>Only images created before this moment.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The images of services, by name, that this host may have to give to other nodes. They are kept.</summary>
    public IReadOnlyCollection<string> Needed { get; init; } = [];

    /// <summary>Lists the images of tasks that are about to start here. Each removal calls it: tasks arrive during a prune.</summary>
    public Func<IEnumerable<string>> Claimed { get; init; } = () => [];

    /// <summary>Only images for which this holds (label filters).</summary>
    public Func<ImageRecord, bool> Matches { get; init; } = _ => true;
}

/// <summary>An event of an image as <c>docker events</c> names it: load, import, tag, untag, delete, prune.</summary>
public sealed record ImageEvent(string Action, string Id, string Name, DateTimeOffset At)
{
    /// <summary>Null if the image has no labels, or has been deleted.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>Set if no user has asked for the action.</summary>
    public string? Reason { get; init; }

    /// <summary>The attributes that <c>docker events</c> shows: the labels, the name and the reason.</summary>
    internal Dictionary<string, string> Attributes()
    {
        var attributes = new Dictionary<string, string>(Labels ?? Enumerable.Empty<KeyValuePair<string, string>>(), StringComparer.Ordinal)
        {
            ["name"] = Name,
        };
        if (Reason is not null)
            attributes["reason"] = Reason;
        return attributes;
    }
}
