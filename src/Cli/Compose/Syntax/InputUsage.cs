namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>What one reading of a stack's files has taken from this machine, and what it has looked for in vain.</summary>
internal sealed class InputUsage
{
    /// <summary>The variables that the files have read, with their values from any source. Included files may have one each.</summary>
    internal HashSet<(string Name, string Value)> Values { get; } = [];

    /// <summary>The variables that the files have asked for and that were not set there, with or without a default.</summary>
    internal SortedSet<string> Lacking { get; } = new(StringComparer.Ordinal);

    /// <summary>The variables that the files need, and that have neither a value nor a default.</summary>
    internal SortedSet<string> Unset { get; } = new(StringComparer.Ordinal);

    /// <summary>The variables whose value in the shell differs from the stored one.</summary>
    internal SortedSet<string> Overridden { get; } = new(StringComparer.Ordinal);

    /// <summary>The env files with <c>required: false</c>, by their paths from the project's folder, and whether each exists.</summary>
    internal SortedDictionary<string, bool> OptionalFiles { get; } = new(StringComparer.Ordinal);

    /// <summary>Those paths, each with the subject of a service that names it, such as <c>services.web</c>.</summary>
    internal HashSet<(string Path, string Subject)> OptionalReaders { get; } = [];

    /// <summary>The variables from which secrets take their data.</summary>
    internal SortedSet<string> OfSecrets { get; } = new(StringComparer.Ordinal);

    internal List<KeyValuePair<string, string>> ListValues() => [.. Values.Select(one => KeyValuePair.Create(one.Name, one.Value))];

    /// <summary>Records the result of a look-up, and returns it.</summary>
    internal string? Record(string name, string? value)
    {
        if (value is null)
            Lacking.Add(name);
        else
            Values.Add((name, value));
        return value;
    }
}
