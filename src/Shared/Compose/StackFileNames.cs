namespace Orchestrator.Shared.Compose;

/// <summary>The names of the files that a deploy reads if it is given none.</summary>
public static class StackFileNames
{
    private static readonly string[] Overrides =
        ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"];

    private static readonly string[] OrchFiles = ["compose.orch.yml", "compose.orch.yaml"];

    /// <summary>In the order in which they are looked for.</summary>
    public static IReadOnlyList<string> Defaults { get; } =
        ["compose.yaml", "compose.yml", "stack.yml", "stack.yaml", "docker-compose.yml", "docker-compose.yaml"];

    /// <summary>Whether Compose too looks for this name. An override file beside a <c>stack.yml</c> is not meant for it.</summary>
    public static bool IsOfCompose(string name) =>
        Defaults.Contains(name, StringComparer.Ordinal) && name.Contains("compose", StringComparison.Ordinal);

    /// <summary>The override file that belongs to a file, in Compose's order; null if there is none.</summary>
    /// <param name="exists">Tests a name in the file's folder.</param>
    public static string? FindOverride(string name, Func<string, bool> exists) =>
        IsOfCompose(name) ? Overrides.FirstOrDefault(exists) : null;

    /// <summary>The file with orch's settings for a file; null if there is none. It belongs to the folder's default file alone.</summary>
    /// <param name="exists">Tests a name in the file's folder.</param>
    public static string? FindOrchFile(string name, Func<string, bool> exists) =>
        Defaults.FirstOrDefault(exists) == name ? OrchFiles.FirstOrDefault(exists) : null;
}
