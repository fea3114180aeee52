using System.Text.Json.Serialization;
using Orchestrator.Linux;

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

    public static PathStat From(string name, FileStatus status, string linkTarget) => new()
    {
        Name = name,
        Size = status.Size,
        Mode = GoMode(status),
        Modified = DateTimeOffset.FromUnixTimeSeconds(status.ModifiedSeconds).AddTicks(status.ModifiedNanoseconds / 100),
        LinkTarget = linkTarget,
    };

    private static uint GoMode(FileStatus status) =>
        (status.Permissions & 0x1ff)
        | ((status.Permissions & 0x800) != 0 ? 1u << 23 : 0)
        | ((status.Permissions & 0x400) != 0 ? 1u << 22 : 0)
        | ((status.Permissions & 0x200) != 0 ? 1u << 20 : 0)
        | status.Kind switch
        {
            FileKind.Directory => DirectoryBit,
            FileKind.Symlink => 1u << 27,
            FileKind.Block => 1u << 26,
            FileKind.Character => (1u << 26) | (1u << 21),
            FileKind.Fifo => 1u << 25,
            FileKind.Socket => 1u << 24,
            _ => 0,
        };
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PathStat))]
[JsonSerializable(typeof(IReadOnlyList<PathStat>))]
public sealed partial class PathStatJson : JsonSerializerContext;
