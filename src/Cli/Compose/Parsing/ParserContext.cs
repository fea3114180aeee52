using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>The inputs, variables and problems that all parsers share.</summary>
internal sealed record ParserContext(ComposeInputs Inputs, Func<string, string?> Lookup, ProblemList Problems)
{
    internal ScalarTypes Types { get; } = new();

    internal PathCollector Paths => field ??= new(this);

    internal StackBudget Budget { get; init; } = new();

    /// <summary>The value of a variable that becomes part of the stack; null if it is not set.</summary>
    internal string? Variable(string name) => Budget.Count(Lookup(name));

    /// <summary>
    /// Pairs of a key. A name without a value gets its value from the environment. If the environment lacks it, the name is left out.
    /// </summary>
    internal Dictionary<string, string> Variables(MapReader map, string key)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in map.Pairs(key))
        {
            if ((pair.Value ?? Variable(pair.Name)) is { } value)
                variables[pair.Name] = value;
        }

        return variables;
    }

    /// <summary>The text of a file, by its path as written; null when the file is missing.</summary>
    internal string? ReadText(string path) => Inputs.ReadText(Absolute(path), path, Problems, Budget);

    /// <summary>
    /// Makes a path absolute. It is relative to the first file's folder, or to the home folder if it begins with <c>~</c>.
    /// </summary>
    internal string Absolute(string path)
    {
        var full = path == "~" ? Inputs.Home
            : path.StartsWith("~/", StringComparison.Ordinal) ? Path.Combine(Inputs.Home, path[2..])
            : Path.Combine(Inputs.Folder, path);
        var clean = StackFolder.FullPath(full, Path.GetFullPath(Inputs.Folder));
        return Path.TrimEndingDirectorySeparator(clean);
    }
}
