namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// Parses a file of <c>stack env set</c>. Release 0.12.0 read plain lines, and 0.13.0 the syntax of <c>.env</c>, so scripts have both.
/// </summary>
internal static class VariableFile
{
    /// <summary>A long warning would be shortened.</summary>
    private const int NamesPerWarning = 10;

    /// <summary>Warns of each variable whose value is not the rest of its line. The warning has no value.</summary>
    internal static IReadOnlyList<KeyValuePair<string, string?>> Parse(
        string file, string text, Func<string, string?> variable, ProblemList problems, StackBudget budget)
    {
        var (asPlain, asDotEnv) = (new ProblemList(), new ProblemList());
        var source = new EnvSource(file, text, EnvSyntax.Basic);
        var plain = EnvFile.ParseRaw(file, text, asPlain, new());
        EnvFile.Parse(source, variable, asDotEnv, new());
        var isPlain = !asPlain.Any && plain.All(line => IsPlain(line.Value));
        if (isPlain && asDotEnv.Any)
        {
            problems.Warn($"WARNING: {file} is not in .env format, so each value is the rest of its line, including any quotes");
            return plain;
        }

        var parsed = EnvFile.Parse(source, variable, problems, budget);
        if (problems.Any)
            return parsed;
        var changed = plain.Except(parsed).Select(line => line.Key).Intersect(parsed.Select(line => line.Key), StringComparer.Ordinal);
        var quoted = parsed.Select(line => KeyValuePair.Create(line.Key, (string?)$"'{line.Value}'")).Intersect(plain)
            .Select(line => line.Key).ToList();
        foreach (var names in quoted.Chunk(NamesPerWarning))
            problems.Warn($"{file}: the text between the single quotes is stored for {string.Join(", ", names)}");
        foreach (var names in changed.Except(quoted, StringComparer.Ordinal).Chunk(NamesPerWarning))
        {
            problems.Warn($"WARNING: {file}: quotes, \"$\", comments or spaces are interpreted as in .env, not stored literally, in "
                + $"{string.Join(", ", names)}. Use single quotes to store a value literally");
        }

        return parsed;
    }

    /// <summary>A whole quotation or reference shows a file that is meant as <c>.env</c>, whose mistakes must not be stored.</summary>
    private static bool IsPlain(string? value)
    {
        var isQuoted = value is ['"', .., '"'] or ['\'', .., '\''];
        var hasReference = value?.Split("${", 2) is [_, var rest] && rest.Contains('}', StringComparison.Ordinal);
        return !isQuoted && !hasReference;
    }
}
