using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Collects the errors of a Dockerfile, and finds the position of each.</summary>
/// <param name="lines">The lines of the file.</param>
internal sealed class DockerfileProblems(string[] lines)
{
    internal const int MaxProblems = 1000;

    private readonly List<DockerfileProblem> found = [];

    internal bool IsEmpty => found.Count == 0;

    /// <summary>Whether further problems are dropped.</summary>
    internal bool IsFull => found.Count > MaxProblems;

    internal ImmutableArray<DockerfileProblem> InOrder => [.. found.OrderBy(p => p.Line).ThenBy(p => p.Column)];

    internal void Add(int line, string message, string? part = null) => Add(line, line, message, part);

    /// <param name="part">The part of the instruction that is wrong, as written; null: the whole instruction.</param>
    internal void Add(Instruction instruction, string message, string? part = null) =>
        Add(instruction.Line, instruction.LastLine, message, part);

    private void Add(int first, int last, string message, string? part)
    {
        if (IsFull)
            return;
        if (found.Count == MaxProblems)
            (message, part) = ($"more than {MaxProblems} problems: the others are not shown", null);
        for (var line = first; part is { Length: > 0 } && line <= Math.Min(last, lines.Length); line++)
        {
            if (lines[line - 1].IndexOf(part, StringComparison.Ordinal) is >= 0 and var at)
            {
                found.Add(new(line, at + 1, message));
                return;
            }
        }
        var start = first <= lines.Length ? lines[first - 1].Length - lines[first - 1].TrimStart().Length : 0;
        found.Add(new(first, start + 1, message));
    }
}
