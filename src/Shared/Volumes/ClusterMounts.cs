using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Volumes;

/// <summary>Reads the mounts of type <c>cluster</c>.</summary>
public static class ClusterMounts
{
    public const string Type = "cluster";
    public const string GroupPrefix = "group:";

    /// <summary>In the order of the spec, which is also that of a task's <see cref="ServiceTask.Volumes"/>.</summary>
    public static IEnumerable<Mount> In(TaskSpec spec) => (spec.ContainerSpec?.Mounts ?? []).Where(mount => mount.Type == Type);

    public static bool AreIn(TaskSpec spec) => spec.ContainerSpec is { Mounts.Count: > 0 } && In(spec).Any();

    /// <summary>The group that a mount's source names; null if it names one volume.</summary>
    public static string? GroupOf(string? source) =>
        source?.StartsWith(GroupPrefix, StringComparison.Ordinal) == true ? source[GroupPrefix.Length..] : null;

    /// <summary>Whether two names mean the same plugin. That of a managed plugin can be written without the tag <c>latest</c>.</summary>
    public static bool IsSamePlugin(string a, string b) => WithoutDefaultTag(a).SequenceEqual(WithoutDefaultTag(b));

    private static ReadOnlySpan<char> WithoutDefaultTag(string name) =>
        name.EndsWith(":latest", StringComparison.Ordinal) ? name.AsSpan(0, name.LastIndexOf(':')) : name;
}
