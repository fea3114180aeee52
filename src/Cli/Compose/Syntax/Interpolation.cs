using System.Text;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// Interpolates compose's variables in values: <c>$NAME</c>, <c>${NAME}</c> with <c>:-</c> <c>-</c> <c>:?</c> <c>?</c> <c>:+</c> <c>+</c>,
/// and <c>$$</c>.
/// </summary>
/// <remarks>
/// Grammar: compose-spec, 12-interpolation.md. Defaults may contain variables. Keys are not interpolated. A dollar sign that does not begin
/// a variable is kept, as in <c>^/api$</c>. A string with such dollar signs and with variables that are not set is probably not a template
/// but a password hash (<c>$2y$05$oZcj…</c>) or a script. Replacing the names with nothing would damage it. In default
/// values and env files, Docker's <c>stack deploy</c> replaces no variables, so a name without braces that is not set stays there.
/// </remarks>
internal sealed class Interpolation(Func<string, string?> variable, ProblemList problems, StackBudget budget)
{
    /// <summary>The beginning of the message about a variable that must have a value.</summary>
    internal const string Missing = "required variable";

    private const int MaxLevels = 20;

    /// <summary>Ends the reading early when variables double each other.</summary>
    private const int MaxCharacters = FileText.MaxBytes;

    private Interpolation? skipping;

    /// <summary>The strings are values of an env file.</summary>
    internal bool IsEnvFile { get; init; }

    /// <summary>The result for a string, or for the default value inside one.</summary>
    private sealed class Filled
    {
        internal StringBuilder Text { get; } = new();

        /// <summary>Variables that are not set. Each gives a warning.</summary>
        internal List<string> Unset { get; } = [];

        /// <summary>The first unset variable that is written without braces.</summary>
        internal string? UnsetName { get; set; }

        /// <summary>An unset variable was kept as it is written.</summary>
        internal bool HasKeptName { get; set; }

        internal bool HasPlainDollar { get; set; }

        internal bool IsNoTemplate => UnsetName is not null && HasPlainDollar;
    }

    internal ComposeNode Apply(ComposeNode node) => node switch
    {
        ScalarNode scalar =>
            scalar.Text.Contains('$') ? scalar with { Text = Text(scalar.Text, scalar.At), Form = ScalarForm.Filled } : scalar,
        SequenceNode sequence => sequence with { Items = [.. sequence.Items.Select(Apply)] },
        MappingNode mapping => Apply(mapping),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    internal MappingNode Apply(MappingNode mapping) =>
        mapping with { Entries = [.. mapping.Entries.Select(e => e with { Value = Apply(e.Value) })] };

    /// <summary>The string with its variables replaced. Problems are reported at the given location.</summary>
    internal string Text(string text, SourceLocation at)
    {
        if (Fill(text, at) is not { } filled)
            return "";
        if (problems.IsWithoutValue(at))
            return "";
        if (!filled.IsNoTemplate)
            return Warned(filled, at);
        problems.AddWithoutValue(at, $"'{text}' contains the variable {filled.UnsetName}, which is not set, and dollar signs that begin no variable: write $$ for each literal dollar sign");
        return "";
    }

    /// <summary>
    /// Like <see cref="Text"/>, for a value in an env file. Docker's <c>stack deploy</c> replaces nothing there, so a string that is
    /// probably not a template stays unchanged.
    /// </summary>
    internal string Value(string text, SourceLocation at) =>
        Fill(text, at) is not { } filled ? "" : filled.IsNoTemplate ? text : Warned(filled, at);

    private Filled? Fill(string text, SourceLocation at)
    {
        var i = 0;
        budget.At = at;
        var filled = Expand(text, ref i, at, level: 0);
        if (filled is null)
            problems.AddWithoutValue(at, $"invalid interpolation in {(IsEnvFile ? "the value" : $"'{text}'")}; write $$ for a dollar sign");
        return filled;
    }

    private string Warned(Filled filled, SourceLocation at)
    {
        // The warning does not quote the name, which is often a part of a password.
        if (filled.HasKeptName)
            problems.Warn($"{at}: a $NAME that is not set stays as it is written; write ${{NAME}} for a variable, or $$ for a dollar sign");
        problems.Usage.Unset.UnionWith(filled.Unset);
        foreach (var name in filled.Unset)
            problems.Warn($"The \"{name}\" variable is not set. Defaulting to a blank string.");
        return filled.Text.ToString();
    }

    /// <summary>
    /// Reads to the end, or inside a default value to its closing brace. Null if a brace is not closed or does not contain a variable.
    /// </summary>
    private Filled? Expand(string text, ref int i, SourceLocation at, int level)
    {
        var filled = new Filled();
        var countsBraces = level > 0 && HasPairedEnd(text, i);
        var openBraces = 0;
        while (i < text.Length && !(level > 0 && text[i] == '}' && openBraces == 0))
        {
            var c = text[i++];
            if (c != '$')
            {
                openBraces += countsBraces ? BraceDepth(c) : 0;
                filled.Text.Append(c);
            }
            else if (i < text.Length && text[i] == '$')
            {
                filled.Text.Append('$');
                i++;
            }
            else if (i < text.Length && text[i] == '{')
            {
                i++;
                if (!Braced(text, ref i, filled, at, level))
                    return null;
            }
            else if (Name(text, ref i) is { Length: > 0 } name)
            {
                Bare(name, filled, level);
            }
            else
            {
                filled.HasPlainDollar = true;
                filled.Text.Append('$');
            }
        }

        return level > 0 && i >= text.Length ? null : filled;
    }

    /// <summary>Whether a default value ends if its braces count in pairs. If not, as in <c>${A:-{}</c>, the first ends it.</summary>
    private bool HasPairedEnd(string text, int start)
    {
        var (depth, end) = (0, start);
        while (end < text.Length && depth >= 0)
            depth += BraceDepth(text[end++]);
        if (depth >= 0)
            budget.Count(0, end - start); // a text may have many such values, and each search reads to its end
        return depth < 0;
    }

    private static int BraceDepth(char c) => c switch { '{' => 1, '}' => -1, _ => 0 };

    private bool Braced(string text, ref int i, Filled into, SourceLocation at, int level)
    {
        var name = Name(text, ref i);
        if (name.Length == 0 || i >= text.Length)
            return false;
        if (level >= MaxLevels)
            throw new StackLimitException(at, $"variables are nested more than {MaxLevels} levels deep");
        if (text[i] == '}')
        {
            i++;
            Plain(name, into);
            return true;
        }
        var emptyCounts = text[i] != ':';
        if (!emptyCounts)
            i++;
        if (i >= text.Length || text[i] is not ('-' or '?' or '+'))
            return false;
        var op = text[i++];
        var value = variable(name);
        var present = value is not null && (emptyCounts || value.Length > 0);

        // The branch not taken is read only to find its end. Its variables need not be set.
        var taken = op == '+' ? present : !present;
        var reader = taken ? this : skipping ??= new Interpolation(static _ => "", new ProblemList(), budget);
        var start = i;
        if (reader.Expand(text, ref i, at, level + 1) is not { } word)
            return false;
        var instead = word.IsNoTemplate ? text[start..i] : word.Text.ToString();
        if (!word.IsNoTemplate)
        {
            into.Unset.AddRange(word.Unset);
            into.HasKeptName |= word.HasKeptName;
        }

        i++;
        if (op == '?' && !present)
            ReportMissing(name, instead, at);
        else
            Insert(op == '+' || !present ? (taken ? instead : "") : value!, into);
        return true;
    }

    private void ReportMissing(string name, string reason, SourceLocation at)
    {
        problems.Usage.Unset.Add(name);
        problems.AddWithoutValue(at, $"{Missing} {name} is missing a value{(reason.Length > 0 && !IsEnvFile ? ": " + reason : "")}");
    }

    private void Bare(string name, Filled into, int level)
    {
        var isUnset = variable(name) is null;
        if (isUnset)
            into.UnsetName ??= name;
        if (!isUnset || (level == 0 && !IsEnvFile))
        {
            Plain(name, into);
            return;
        }

        into.Text.Append('$').Append(name);
        into.HasKeptName = true;
    }

    private void Plain(string name, Filled into)
    {
        if (variable(name) is { } value)
            Insert(value, into);
        else
            into.Unset.Add(name);
    }

    private void Insert(string value, Filled into)
    {
        if (into.Text.Length + value.Length > MaxCharacters)
            throw new StackLimitException(budget.At, InputFile.TooLong("the value with its variables", MaxCharacters));
        into.Text.Append(budget.Count(value));
    }

    private static string Name(string text, ref int i)
    {
        var start = i;
        if (i < text.Length && (char.IsAsciiLetter(text[i]) || text[i] == '_'))
        {
            while (i < text.Length && (char.IsAsciiLetterOrDigit(text[i]) || text[i] == '_'))
                i++;
        }
        return text[start..i];
    }
}
