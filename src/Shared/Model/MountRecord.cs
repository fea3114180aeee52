using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

[JsonNames]
public enum MountKind
{
    /// <summary>A path of the project that all its users only read. Its files are a part of the version.</summary>
    [JsonStringEnumMemberName("files")] Files,

    /// <summary>A folder or a file that tasks may write, in a volume.</summary>
    [JsonStringEnumMemberName("folder")] Folder,

    [JsonStringEnumMemberName("path")] NodePath,
    [JsonStringEnumMemberName("volume")] Volume,
    [JsonStringEnumMemberName("anonymous")] Anonymous,
}

/// <summary>The manager's record of one source that a stack mounts. It stays for as long as its data may exist.</summary>
/// <param name="Source">A place in the project, a node's path, a volume's full name, or the target of an anonymous volume.</param>
public sealed record MountRecord(MountKind Kind, string Source)
{
    /// <summary>The volume with its data. The name may be a template.</summary>
    public string? Volume { get; init; }

    /// <summary>The path on the node: the data itself, or that from which the volume is filled once.</summary>
    public string? NodePath { get; init; }

    /// <summary>The id of the node that has <see cref="NodePath"/>, if that is one node.</summary>
    public string? Node { get; init; }

    /// <summary>The name of a single file in its volume or image; null for a folder.</summary>
    public string? FileName { get; init; }

    /// <summary>The image with the present version of its files.</summary>
    public string? Files { get; init; }

    /// <summary>Whether a task has written there. Null counts as true: no node has reported on it.</summary>
    public bool? IsWritten { get; init; }

    /// <inheritdoc cref="StatedSource.Locations"/>
    public IReadOnlyList<string> Locations { get; init => field = value ?? []; } = [];

    /// <summary>Lists the paths whose changes the last deploy did not apply. It is null if that deploy applied all changes.</summary>
    public IReadOnlyList<HeldPath>? HeldBack { get; init; }

    /// <summary>Its mounts, also those of services that were removed.</summary>
    public IReadOnlyList<MountUser> Users { get; init => field = value ?? []; } = [];

    /// <summary>Equal for the records of the same data or files.</summary>
    [JsonIgnore] public string Key => $"{Kind} {Volume ?? NodePath ?? Source}";
}

/// <summary>One service's mount of a source.</summary>
public sealed record MountUser(string Service, string Target)
{
    public string Subpath { get; init => field = value ?? ""; } = "";
    public bool ReadOnly { get; init; }

    /// <summary>The service only reads the volume now, but may have written it before.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool WasWriter { get; init; }

    [JsonIgnore] public bool MayHaveWritten => !ReadOnly || WasWriter;

    /// <summary>The version of the files that the service's spec names.</summary>
    public string? Files { get; init; }
}
