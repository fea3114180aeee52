using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Files;

/// <summary>The status of a path in a container, as the header X-Docker-Container-Path-Stat contains it.</summary>
public sealed record PathStat
{
    /// <summary>Set in the mode of a directory.</summary>
    public const uint DirectoryBit = 1u << 31;

    [JsonPropertyName("name")] public required string Name { get; init; }
    [JsonPropertyName("size")] public required long Size { get; init; }

    /// <summary>In the format of Go's os.FileMode: permission bits, and the file's type in the high bits.</summary>
    [JsonPropertyName("mode")] public required uint Mode { get; init; }

    [JsonPropertyName("mtime")] public required DateTimeOffset Modified { get; init; }

    /// <summary>The final target of a symbolic link; empty for all other files.</summary>
    [JsonPropertyName("linkTarget")] public required string LinkTarget { get; init; }
}

[JsonTypes(typeof(PathStat), typeof(IReadOnlyList<PathStat>))]
public static partial class PathStatJson;
