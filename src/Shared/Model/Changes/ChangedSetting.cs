using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>A setting that differs between two versions. One without values has only its action.</summary>
/// <param name="Name">The name of a plain setting, such as <c>Image</c>; else the key.</param>
public sealed record ChangedSetting(string Name, StackAction Action)
{
    public const string ImageKey = "image";

    private static readonly KeyValuePair<string, string>[] ReleasedNames =
    [
        new(ImageKey, "Image"), new("deploy.replicas", "Replicas"), new("environment", "Env"), new("deploy.labels", "Labels"),
        new("labels", "ContainerLabels"),
    ];

    /// <summary>Its path in a stack file, such as <c>environment.PORT</c>.</summary>
    public string? Key { get; init; }

    public string? Before { get; init; }
    public string? After { get; init; }

    /// <summary>It is a variable of the container or of a hook. People keep passwords in variables.</summary>
    [JsonIgnore] public bool IsVariable => Key?.Split('.') is ["environment", ..] or [_, "environment"];

    public static ChangedSetting Create(string key, StackAction action)
    {
        var (start, name) = Array.Find(ReleasedNames, row => $"{key}.".StartsWith($"{row.Key}.", StringComparison.Ordinal));
        return new(name is null ? key : name + key[start.Length..], action) { Key = key };
    }

    /// <param name="before">Null if the setting is added.</param>
    /// <param name="after">Null if it is removed.</param>
    public static ChangedSetting Create(string key, string? before, string? after) =>
        Create(key, ActionFor(before, after)) with { Before = before, After = after };

    internal static StackAction ActionFor(object? before, object? after) => (before, after) switch
    {
        (null, _) => StackAction.Created,
        (_, null) => StackAction.Removed,
        _ => StackAction.Updated,
    };
}
