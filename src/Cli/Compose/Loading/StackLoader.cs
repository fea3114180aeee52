using System.Collections.Immutable;
using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Loading;

/// <summary>
/// Loads files into one mapping: interpolates each, resolves its <c>include</c> and <c>extends</c>, and merges later files over earlier
/// ones.
/// </summary>
internal sealed class StackLoader(ComposeInputs inputs, ProblemList problems, StackBudget budget)
{
    /// <summary>The limit for the stack files that are parsed. A file counts again when it is included with other variables.</summary>
    internal const int MaxFiles = 10_000;

    private int parsedFiles;

    internal StackBudget Budget => budget;

    /// <summary>The included stacks. Files that include the same one share it, so that it is loaded once.</summary>
    internal Dictionary<(string Paths, string Folder, Func<string, string?> Variable), MappingNode?> Included { get; } = [];

    /// <summary>Loads files whose relative paths start in one folder.</summary>
    internal MappingNode? Load(
        IEnumerable<ComposeText> files, StackFolder folder, Func<string, string?> variable, ImmutableArray<string> including)
    {
        MappingNode? merged = null;
        foreach (var (index, file) in files.Index())
        {
            // Standard input is empty when the program that writes it has failed.
            var texts = Parse(file, folder, variable);
            var isOverride = index > 0 && file.Path is not null;
            if (texts is [] && !isOverride)
                ComposeYaml.ReportEmpty(file.Name, problems);
            foreach (var text in texts ?? [])
            {
                var included = new IncludeStep(this, inputs, problems, including.Add(file.Path ?? file.Name)).Apply(text);
                var document = new ExtendsStep(this, problems).Apply(text with { Source = included });
                merged = merged is null ? document : Merge(merged, document);
            }
        }

        return merged;
    }

    /// <summary>Reads a file that a stack file refers to; null, with a problem, if it is missing or not a stack file.</summary>
    internal StackText? Open(StackFolder from, string path, Func<string, string?> variable, SourceLocation at, string subject)
    {
        if (Read(from, path, at, subject) is not { } text)
            return null;
        var texts = Parse(text, from.ForFile(path), variable);
        if (texts is [])
            ComposeYaml.ReportEmpty(text.Name, problems);
        return texts is [var first, ..] ? first with { Source = texts.Select(one => one.Source).Aggregate(Merge) } : null;
    }

    internal ComposeText? Read(StackFolder from, string path, SourceLocation at, string subject)
    {
        var (absolute, shown) = from.File(path);
        budget.At = at;
        if (inputs.Read(absolute, budget) is { } bytes)
            return new ComposeText(shown, bytes, absolute);
        problems.Add(at, $"{subject}: there is no file {absolute}");
        return null;
    }

    private MappingNode Merge(MappingNode under, MappingNode over)
    {
        budget.Count(under.Entries.Sum(e => (e.Value as MappingNode)?.Entries.Length ?? 0), 0); // a merge copies each section
        return ComposeMerge.Merge(under, over);
    }

    /// <summary>One text for each document of the file; null after a problem.</summary>
    private List<StackText>? Parse(ComposeText file, StackFolder folder, Func<string, string?> variable)
    {
        var text = FileText.Read(file.Name, file.Bytes.Span, problems);
        var documents = text is null ? null : ComposeYaml.ParseAll(file.Name, text, problems);
        parsedFiles += Math.Max(1, documents?.Count ?? 0);
        if (parsedFiles > MaxFiles)
            throw new StackLimitException(budget.At, $"the stack is made of more than {MaxFiles} stack files");
        return documents?.ConvertAll(parsed =>
        {
            budget.At = parsed.At;
            budget.Count(parsed);
            var source = inputs.KeepsVariables ? parsed : new Interpolation(variable, problems, budget).Apply(parsed);
            return new StackText(file.Path, folder, source, variable);
        });
    }
}
