using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The words with which an act is refused because of <see cref="OnlyCopies"/>.</summary>
public static class OnlyCopyText
{
    /// <summary>With a stack's name after it, this stands among the images for all files of that stack.</summary>
    internal const string FilesPrefix = PathMounts.Registry + "/";

    private const int MaxNames = 10;

    /// <summary>Null: the act drops nothing.</summary>
    /// <param name="remedy">A sentence that says what to do.</param>
    public static string? Describe(OnlyCopyList dropped, string remedy) => DescribeLoss(dropped) is { } loss ? $"{loss}. {remedy}" : null;

    /// <summary>The same without a remedy.</summary>
    internal static string? DescribeLoss(OnlyCopyList dropped)
    {
        var isPath = dropped.Volumes.ToLookup(name => name.StartsWith('/'));
        var isFiles = dropped.Images.ToLookup(name => name.StartsWith(FilesPrefix, StringComparison.Ordinal));
        string?[] kinds =
        [
            Name("volume", [.. isPath[false]]), Name("path", [.. isPath[true]]), Name("image", [.. isFiles[false]]),
            Name("files of stack", [.. isFiles[true].Select(name => name[FilesPrefix.Length..])]),
        ];
        return kinds.OfType<string>().ToList() is [_, ..] parts
            ? $"the node has the only up-to-date copy of {string.Join(" and of ", parts)}"
            : null;
    }

    internal static string Join(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");

    private static string? Name(string noun, IReadOnlyList<string> names) =>
        names.Count == 0 ? null : $"the {noun}{(names.Count == 1 ? "" : "s")} {Join(names)}";
}
