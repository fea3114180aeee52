using System.Text;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>
/// Replaces <c>$NAME</c> and <c>${NAME}</c>, with the modifiers <c>:- - :+ + :? ? # ## % %% / //</c>, in one word or text.
/// </summary>
/// <param name="quotes">Quotes protect what is in them and are removed. If not, they are ordinary characters.</param>
internal sealed class VariableExpander(string text, char escape, BuildVariables variables, bool quotes)
{
    /// <summary>The limit for substitutions inside each other. They are read by recursion, and a stack overflow ends the daemon.</summary>
    internal const int MaxLevels = 100;

    private const string SpecialNames = "@*#?-$!0";

    private int at;
    private int level;

    internal string All() => Until('\0', keepEscapes: false);

    /// <summary>Reads up to an unquoted character, which is skipped.</summary>
    /// <param name="keepEscapes">Escape characters stay, because the result is a pattern.</param>
    private string Until(char end, bool keepEscapes)
    {
        var result = new StringBuilder();
        var quote = '\0';
        for (; at < text.Length; at++)
        {
            var c = text[at];
            if (quote == '\'')
            {
                if (c == '\'')
                    quote = '\0';
                else
                    result.Append(c);
            }
            else if (c == end && quote == '\0')
            {
                at++;
                return result.ToString();
            }
            else if (c == escape)
            {
                Escaped(result, quote, keepEscapes);
            }
            else if (c == '$')
            {
                if (++level > MaxLevels)
                    throw new FormatException($"substitutions are nested more than {MaxLevels} levels deep");
                result.Append(Variable());
                (at, level) = (at - 1, level - 1);
            }
            else if (quotes && (c == '"' || (c == '\'' && quote == '\0')))
            {
                quote = quote == '\0' ? c : '\0';
            }
            else
            {
                result.Append(c);
            }
        }
        if (quote != '\0')
            throw new FormatException(
                $"unexpected end of statement while looking for matching {(quote == '"' ? "double" : "single")}-quote");
        return end == '\0' ? result.ToString() : throw new FormatException($"syntax error: missing '{end}' in {text}");
    }

    private void Escaped(StringBuilder result, char quote, bool keepEscapes)
    {
        var next = at + 1 < text.Length ? text[at + 1] : '\0';
        // Inside double quotes, the escape character has a meaning only before a quote, a dollar sign or itself.
        if (keepEscapes || (quote == '"' && next is not ('"' or '$') && next != escape) || (next == '\0' && quotes))
            result.Append(escape);
        if (next == '\0')
            return;
        result.Append(next);
        at++;
    }

    private string Variable()
    {
        at++;
        if (at >= text.Length || text[at] != '{')
        {
            var plain = Name();
            return plain.Length == 0 ? "$" : variables.Find(plain) ?? "";
        }
        at++;
        var name = Name();
        if (name.Length == 0 || at >= text.Length)
            throw new FormatException($"syntax error: bad substitution in {text}");
        var value = variables.Find(name);
        var modifier = text[at++];
        return modifier switch
        {
            '}' => value ?? "",
            '#' or '%' => Trimmed(value ?? "", modifier),
            '/' => Replaced(value ?? ""),
            ':' when at < text.Length && text[at] is '-' or '+' or '?' =>
                Chosen(name, string.IsNullOrEmpty(value) ? null : value, text[at++], "empty"),
            '-' or '+' or '?' => Chosen(name, value, modifier, "unset"),
            _ => throw new FormatException($"unsupported modifier ({modifier}{(modifier == ':' && at < text.Length ? text[at].ToString() : "")}) in substitution of {name}"),
        };
    }

    private string Chosen(string name, string? value, char modifier, string lack)
    {
        var other = Until('}', keepEscapes: false);
        return modifier switch
        {
            '-' => value ?? other,
            '+' => value is null ? "" : other,
            _ => value ?? throw new FormatException($"{name}: {(other.Length > 0 ? other : $"is not allowed to be {lack}")}"),
        };
    }

    private string Trimmed(string value, char side)
    {
        var greedy = at < text.Length && text[at] == side;
        if (greedy)
            at++;
        var pattern = Pattern('}', value);
        return side == '#' ? pattern.WithoutStart(value, greedy) : pattern.WithoutEnd(value, greedy);
    }

    private string Replaced(string value)
    {
        var all = at < text.Length && text[at] == '/';
        if (all)
            at++;
        var pattern = Pattern('/', value);
        var by = Until('}', keepEscapes: false);
        var (result, done) = (new StringBuilder(), 0);
        foreach (var (start, end) in pattern.Find(value).Take(all ? int.MaxValue : 1))
        {
            variables.Count(by.Length);
            result.Append(value, done, start - done).Append(by);
            done = end;
        }

        return result.Append(value.AsSpan(done)).ToString();
    }

    /// <summary>Reads a pattern. A search may compare all of it at every place of the value, which counts as inserted text.</summary>
    private ShellPattern Pattern(char end, string value)
    {
        const int comparisonsPerCharacter = 64;
        var pattern = Until(end, keepEscapes: true);
        variables.Count((long)value.Length * pattern.Length / comparisonsPerCharacter);
        return ShellPattern.Parse(pattern, escape);
    }

    private string Name()
    {
        var start = at;
        if (at < text.Length && char.IsAsciiDigit(text[at]))
        {
            while (at < text.Length && char.IsAsciiDigit(text[at]))
                at++;
        }
        else if (at < text.Length && SpecialNames.Contains(text[at]))
        {
            at++;
        }
        else
        {
            while (at < text.Length && (char.IsAsciiLetterOrDigit(text[at]) || text[at] == '_'))
                at++;
        }
        return text[start..at];
    }
}
