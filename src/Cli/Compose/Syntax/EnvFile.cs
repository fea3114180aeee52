using System.Text;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>The forms that an env file can have.</summary>
internal enum EnvSyntax
{
    /// <summary>Every single quote ends a value, and a colon needs a space after it.</summary>
    Basic,

    /// <summary>Also <c>\'</c> inside single quotes, and <c>NAME:value</c>.</summary>
    Compose,
}

/// <summary>The text of an env file, with its name in messages.</summary>
internal sealed record EnvSource(string Name, string Text, EnvSyntax Syntax);

/// <summary>Parses files of <c>NAME=value</c> lines: <c>.env</c>, <c>env_file</c>, and those of <c>stack env set</c>.</summary>
/// <remarks>
/// Quotes work as in compose: single quotes keep everything, double quotes allow \n \t \" \\ and variables. A value without quotes ends at
/// " #". <c>NAME: value</c> works too. No message quotes a line, because any part of one may be a password.
/// </remarks>
internal static class EnvFile
{
    /// <summary>A null value means that the line is only a name, whose value comes from the environment.</summary>
    internal static IReadOnlyList<KeyValuePair<string, string?>> Parse(
        EnvSource source, Func<string, string?> variable, ProblemList problems, StackBudget budget) =>
        Parse(source, (key, earlier) => earlier ?? variable(key), problems, budget);

    /// <param name="variable">Returns a variable's value. It gets the name, and the value that an earlier line has set, if any.</param>
    internal static IReadOnlyList<KeyValuePair<string, string?>> Parse(
        EnvSource source, Func<string, string?, string?> variable, ProblemList problems, StackBudget budget)
    {
        var (file, text, syntax) = source;
        var found = new List<KeyValuePair<string, string?>>();
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        var lines = text.Split(text.Contains('\n') ? '\n' : '\r'); // files of old Macintoshes have only \r
        var interpolation = new Interpolation(name => variable(name, values.GetValueOrDefault(name)), problems, budget)
        {
            IsEnvFile = true,
        };
        var parser = new ValueParser(interpolation, problems, syntax);
        for (var i = 0; i < lines.Length; i++)
        {
            var line = lines[i].TrimEnd('\r').Trim(' ', '\t');
            if (line.Length == 0 || line[0] == '#')
                continue;
            if (line.StartsWith("export ", StringComparison.Ordinal) || line.StartsWith("export\t", StringComparison.Ordinal))
                line = line[7..].TrimStart(' ', '\t');
            var at = budget.At = new SourceLocation(file, i + 1, 1);
            budget.Count(1, 0);
            var end = End(line);
            if (end < 0 && syntax == EnvSyntax.Compose && line.IndexOf(':') is > 0 and var colon)
                end = colon;
            var name = (end < 0 ? line : line[..end]).TrimEnd(' ', '\t');
            if (Wrong(name, lines[i], at) is { } wrong)
            {
                problems.Add(at, wrong);
                continue;
            }
            var value = end < 0 ? null : parser.Value(line[(end + 1)..].TrimStart(' ', '\t'), lines, ref i, at);
            found.Add(new(name, value));
            if (value is not null)
                values[name] = value;
        }
        return found;
    }

    /// <summary>Compose's <c>format: raw</c>: a value is the rest of its line, with quotes, spaces and dollar signs.</summary>
    internal static IReadOnlyList<KeyValuePair<string, string?>> ParseRaw(
        string file, string text, ProblemList problems, StackBudget budget)
    {
        var found = new List<KeyValuePair<string, string?>>();
        foreach (var (index, written) in text.Split('\n').Index())
        {
            var line = written.TrimEnd('\r').TrimStart(' ', '\t');
            if (line.Length == 0 || line[0] == '#')
                continue;
            var at = budget.At = new SourceLocation(file, index + 1, 1);
            budget.Count(1, 0);
            var parts = line.Split('=', 2);
            if (Wrong(parts[0], written, at) is { } wrong)
                problems.Add(at, wrong);
            else
                found.Add(new(parts[0], parts.ElementAtOrDefault(1)));
        }

        return found;
    }

    /// <summary>The index where the name ends: at '=', or at a ':' followed by a space. .NET's programs have names like A:B.</summary>
    private static int End(string line)
    {
        var (equals, colon) = (line.IndexOf('='), line.IndexOf(": ", StringComparison.Ordinal));
        return colon > 0 && (equals < 0 || colon < equals) && !line.AsSpan(0, colon).ContainsAny(' ', '\t') ? colon : equals;
    }

    private static string? Wrong(string name, string line, SourceLocation at)
    {
        if (Confusables.Find(name).FirstOrDefault() is var (_, found) && found is not null)
            return $"the variable's name is not valid; {found.At(at with { Column = line.IndexOf(found.Character) + 1 })}";
        return name.Length == 0 || name.Any(char.IsWhiteSpace) ? "expected NAME=value, with no space in the name" : null;
    }

    private static int Closing(string line, char quote)
    {
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == '\\' && quote == '"')
                i++;
            else if (line[i] == quote)
                return i;
        }
        return -1;
    }

    /// <summary>The closing single quote. A backslash escapes a quote, unless the value ends there, as a path of Windows may.</summary>
    private static int SkipEscapedQuotes(string line, int end)
    {
        while (IsEscaped(line, end) && line.IndexOf('\'', end + 1) is >= 0 and var next)
            end = next;
        return end;
    }

    private static bool IsEscaped(string line, int quote)
    {
        var backslashes = quote - line.AsSpan(0, quote).TrimEnd('\\').Length;
        var rest = line.AsSpan(quote + 1);
        var isComment = rest is [' ' or '\t', ..] && rest.TrimStart() is ['#', ..];
        return backslashes % 2 == 1 && !rest.IsWhiteSpace() && !isComment;
    }

    private static string Unescape(string body, SourceLocation at, ProblemList problems)
    {
        var text = new StringBuilder(body.Length);
        for (var i = 0; i < body.Length; i++)
        {
            if (body[i] != '\\' || i + 1 >= body.Length)
            {
                text.Append(body[i]);
                continue;
            }
            i++;
            if (body.AsSpan(i) is ['a' or 'b' or 'f' or 'v', ..] or ['0', >= '0' and <= '3', >= '0' and <= '7', >= '0' and <= '7', ..])
                problems.Warn($@"{at}: \a, \b, \f, \v and \0NNN stay as they are written, unlike in Compose; write \\ for a backslash");
            text.Append(
                body[i] switch { 'n' => "\n", 't' => "\t", 'r' => "\r", '$' => "$$", '"' => "\"", '\\' => "\\", var c => "\\" + c });
        }
        return text.ToString();
    }

    /// <summary>Parses the values of one file.</summary>
    private sealed class ValueParser(Interpolation interpolation, ProblemList problems, EnvSyntax syntax)
    {
        /// <summary>A value, which can go on in the next lines if it is in quotes.</summary>
        internal string Value(string rest, string[] lines, ref int i, SourceLocation at)
        {
            if (rest is not ['\'' or '"', ..])
            {
                var comment = rest.IndexOf(" #", StringComparison.Ordinal);
                var plain = (rest is ['#', ..] ? "" : comment < 0 ? rest : rest[..comment]).TrimEnd(' ', '\t');
                if (Confusables.FindLikelyMistake(plain) is var (_, slip))
                    problems.Warn($"{at.File}: {slip.At(at with { Column = lines[i].IndexOf(slip.Character) + 1 })}, or put the value in quotes if you mean it");
                return plain.Contains('$') ? interpolation.Value(plain, at) : plain;
            }
            var quote = rest[0];
            var body = new StringBuilder();
            var line = rest[1..];
            int end;
            while ((end = Closing(line, quote)) < 0)
            {
                body.Append(line);
                if (i + 1 >= lines.Length)
                {
                    problems.Add(at, $"the quote {quote} is not closed");
                    return body.ToString();
                }
                body.Append('\n');
                line = lines[++i].TrimEnd('\r');
            }
            if (quote == '\'')
                return body.Append(SingleQuoted(line, end, at)).ToString();
            var text = Unescape(body.Append(line, 0, end).ToString(), at, problems);
            return text.Contains('$') ? interpolation.Value(text, at) : text;
        }

        /// <param name="end">The index of the line's first single quote.</param>
        private string SingleQuoted(string line, int end, SourceLocation at)
        {
            if (syntax == EnvSyntax.Compose)
                end = SkipEscapedQuotes(line, end);
            if (IsEscaped(line, end))
                problems.Warn($@"WARNING: {at}: the value ends at \', unlike in Compose; to keep the rest, put it in double quotes");
            return line[..end].Replace(@"\'", "'", StringComparison.Ordinal);
        }
    }
}
