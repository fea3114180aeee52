using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>Collects all problems and warnings of a stack's files, so that they are reported together.</summary>
internal sealed class ProblemList
{
    internal const int MaxProblems = 1000;

    private readonly List<(SourceLocation At, string Message)> found = [];
    private readonly HashSet<SourceLocation> locations = [];
    private readonly HashSet<(SourceLocation At, string Message)> known = [];
    private readonly Dictionary<SourceLocation, string> causes = [];
    private readonly HashSet<SourceLocation> valueless = [];
    private readonly List<string> warnings = [];
    private readonly HashSet<string> warned = new(StringComparer.Ordinal);
    private int suggestions;

    /// <summary>A message may quote a whole file. Longer ones keep their beginning and their end, which says what to do.</summary>
    private const int MaxCharacters = 1000;

    /// <summary>Each suggestion compares a word with all names of its kind.</summary>
    private const int MaxSuggestions = 100;

    internal bool Any => found.Count > 0;

    /// <summary>Whether a whole file could not be read.</summary>
    internal bool HasUnreadable => found.Exists(problem => problem.At.Line == 0);

    /// <summary>Whether the messages of further problems are dropped.</summary>
    internal bool IsFull => found.Count > MaxProblems;

    internal bool Has(SourceLocation at) => locations.Contains(at);

    /// <summary>Whether there is a problem with the value or anything inside it.</summary>
    internal bool Has(ComposeNode value) => Has(value.At) || value switch
    {
        SequenceNode list => list.Items.Any(Has),
        MappingNode map => map.Entries.Any(e => Has(e.At) || Has(e.Value)),
        _ => false,
    };

    /// <summary>
    /// Reports why a string has no value. Later problems at the same location are consequences of this one and are left out.
    /// </summary>
    internal void AddWithoutValue(SourceLocation at, string message)
    {
        valueless.Remove(at);
        Add(at, message);
        valueless.Add(at);
    }

    internal bool IsWithoutValue(SourceLocation at) => valueless.Contains(at);

    internal void Add(SourceLocation at, string message)
    {
        if (valueless.Contains(at))
            return;
        locations.Add(at);
        message = Shortened(message);
        if (!IsFull && known.Add((at, message)))
            found.Add((at, found.Count < MaxProblems ? message : $"more than {MaxProblems} problems: the others are not shown"));
    }

    /// <summary>Adds the problem of a whole file. It has no line.</summary>
    internal void AddUnreadable(string file, string message) => Add(new SourceLocation(file, 0, 0), message);

    /// <summary>Adds the problem that ended the reading, also to a full list.</summary>
    internal void Add(StackLimitException limit) => found.Add((limit.At, limit.Message));

    /// <summary><c>, did you mean 'NAME'?</c>, or null if no name is near.</summary>
    internal string? Suggest(string word, IEnumerable<string> names) =>
        suggestions++ < MaxSuggestions && Spelling.Nearest(word, names) is { } near ? $", did you mean '{near}'?" : null;

    /// <summary>Records the probable cause of a problem. It is shown only if there is a problem at this location.</summary>
    internal void Suspect(SourceLocation at, string cause) => causes[at] = cause;

    internal void Warn(string message)
    {
        message = Shortened(message);
        if (warnings.Count <= MaxProblems && warned.Add(message))
            warnings.Add(warnings.Count < MaxProblems ? message : $"more than {MaxProblems} warnings: the others are not shown");
    }

    internal void WarnOfIgnored(SourceLocation at, string subject, string reason) => Warn($"WARNING: {at}: {subject} is ignored: {reason}");

    /// <summary>Records a key of a service that is ignored because of its value. Keys that are always ignored are not recorded.</summary>
    internal void Ignore(string key) => Ignored.Add(key);

    internal SortedSet<string> Ignored { get; } = new(StringComparer.Ordinal);

    internal InputUsage Usage { get; } = new();

    internal IReadOnlyList<string> Warnings => warnings;

    /// <summary>Sorted by file in the given order, then by line and column.</summary>
    internal IReadOnlyList<Problem> InOrder(IReadOnlyList<string> files)
    {
        var rank = files.Select((file, i) => (file, i)).DistinctBy(f => f.file).ToDictionary(f => f.file, f => f.i, StringComparer.Ordinal);
        return [.. found
            .OrderBy(p => rank.GetValueOrDefault(p.At.File, int.MaxValue))
            .ThenBy(p => p.At)
            .Select(p => new Problem(
                p.At.Line == 0 ? p.At.File : p.At.ToString(),
                causes.TryGetValue(p.At, out var cause) ? $"{p.Message}; {cause}" : p.Message))];
    }

    private static string Shortened(string message) =>
        message.Length > MaxCharacters ? $"{message[..(MaxCharacters / 2)]} … {message[^(MaxCharacters / 2)..]}" : message;
}
