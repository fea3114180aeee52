using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The difference between a checkout and the cluster that a deploy has left as it is.</summary>
[JsonNames]
public enum HeldChange
{
    /// <summary>The checkout has added or changed a file that may be data.</summary>
    [JsonStringEnumMemberName("edit")] Edit,

    /// <summary>The checkout lacks a file that may be data.</summary>
    [JsonStringEnumMemberName("deletion")] Deletion,

    /// <summary>The checkout lacks the whole folder, and no commit proves that its files were deleted.</summary>
    [JsonStringEnumMemberName("absence")] Absence,

    [JsonStringEnumMemberName("owner")] Owner,
}

/// <summary>A file or a directory with changes that a deploy has held back. It only decides whether the next deploy warns again.</summary>
/// <param name="Name">Its path below the source, whose own name is empty.</param>
public sealed record HeldPath(HeldChange Change, string Name)
{
    /// <summary>The limits for one source, which keep its record small.</summary>
    public const int MaxPerChange = 32, MaxNameLength = 255, DigestLength = 16;

    /// <summary>It changes with every further change of the path in the checkout.</summary>
    public string? Digest { get; init; }
}

/// <summary>The changes of one <see cref="PlannedFolder"/> that a deploy holds back.</summary>
public sealed record HeldFolder(string Place)
{
    public IReadOnlyList<HeldPath> Paths { get; init => field = value ?? []; } = [];

    public bool IsWithinLimits() => Paths.CountBy(path => path.Change).All(count => count.Value <= HeldPath.MaxPerChange)
        && Paths.All(path => path is { Name.Length: <= HeldPath.MaxNameLength, Digest.Length: HeldPath.DigestLength });
}
