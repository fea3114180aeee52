namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>
/// Parser directives: the comments <c># NAME=VALUE</c> before anything else in a Dockerfile: <c>escape</c> and <c>check</c>. <c>syntax</c>
/// names a BuildKit frontend, which is not fetched, because this builder knows the language itself.
/// </summary>
internal sealed record Directives
{
    public char Escape { get; init; } = '\\';

    /// <summary>The names of lint rules that the author does not want; <c>all</c> means every one.</summary>
    public IReadOnlyList<string> SkippedChecks { get; init; } = [];

    /// <summary>The check says <c>error=true</c>.</summary>
    public bool AsksForErrors { get; init; }

    internal static Directives Read(string[] lines, DockerfileProblems problems)
    {
        var found = new Directives();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (var i = lines[0].StartsWith("#!", StringComparison.Ordinal) ? 1 : 0; i < lines.Length; i++)
        {
            var line = lines[i].Trim();
            if (line.Length == 0 || line[0] != '#' || line.IndexOf('=', StringComparison.Ordinal) is not (> 0 and var equals))
                break;
            var name = line[1..equals].Trim().ToLowerInvariant();
            if (name is not ("syntax" or "escape" or "check"))
                continue;
            if (!seen.Add(name))
                problems.Add(i + 1, $"only one {name} parser directive can be used");
            found = found.With(name, line[(equals + 1)..].Trim(), message => problems.Add(i + 1, message));
        }
        return found;
    }

    /// <summary>The rules that the comments directly above an instruction skip for it.</summary>
    /// <param name="line">The instruction's first line, counted from 1.</param>
    internal static IEnumerable<string> ListSkippedAbove(string[] lines, int line)
    {
        for (var i = line - 2; i >= 0 && lines[i].Trim() is ['#', .. var comment]; i--)
        {
            if (comment.Split('=', 2, StringSplitOptions.TrimEntries) is not ["check", var value])
                continue;
            foreach (var rule in ParseCheck(value).SkippedChecks)
                yield return rule;
        }
    }

    /// <summary>Reads the value of a <c>check</c> that is not at the top of the file. Invalid parts have no effect.</summary>
    internal static Directives ParseCheck(string value) => new Directives().With("check", value, _ => { });

    private Directives With(string name, string value, Action<string> report)
    {
        if (name == "escape" && value is "`" or "\\" && name == "escape")
            return this with { Escape = value[0] };
        if (name == "escape")
            report($"invalid escape token '{value}': use ` or \\");
        var result = this;
        foreach (var part in name == "check"
            ? value.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : [])
        {
            if (part.Split('=', 2, StringSplitOptions.TrimEntries) is ["skip", var names])
                result = result with
                {
                    SkippedChecks = names.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
                };
            else if (part.Split('=', 2, StringSplitOptions.TrimEntries) is ["error", var text] && bool.TryParse(text, out var error))
                result = result with { AsksForErrors = error };
            else
                report($"invalid check directive '{part}': use skip=NAME,NAME or error=true");
        }
        return result;
    }
}
