using System.Text;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Splits instructions into words, removes quotes and substitutes variables.</summary>
internal static class InstructionWords
{
    /// <summary>Splits at white space; quotes have no meaning (COPY, EXPOSE, FROM).</summary>
    internal static List<string> Split(string text) => [.. text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>Splits at white space outside quotes; quotes and escapes stay for <see cref="Expand"/> (ENV, LABEL, ARG).</summary>
    internal static List<string> SplitQuoted(string text, char escape)
    {
        var words = new List<string>();
        var word = new StringBuilder();
        var quote = '\0';
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (quote == '\0' && c is ' ' or '\t' && quote == '\0')
            {
                if (word.Length > 0)
                    words.Add(word.ToString());
                word.Clear();
                continue;
            }
            word.Append(c);
            if (c == escape && quote != '\'' && i + 1 < text.Length)
                word.Append(text[++i]);
            else if (quote == '\0' && c is '"' or '\'' && quote == '\0')
                quote = c;
            else if (c == quote)
                quote = '\0';
        }
        if (word.Length > 0)
            words.Add(word.ToString());
        return words;
    }

    /// <summary>Removes quotes and escapes, and replaces variables by their values; an unknown variable is empty.</summary>
    /// <exception cref="FormatException">A brace or quote is not closed, or a modifier is unknown.</exception>
    internal static string Expand(string word, char escape, BuildVariables variables) =>
        new VariableExpander(word, escape, variables, quotes: true).All();

    /// <summary>As <see cref="Expand"/>, for a here-document, in which quotes are text.</summary>
    internal static string ExpandText(string text, char escape, BuildVariables variables) =>
        new VariableExpander(text, escape, variables, quotes: false).All();
}

/// <summary>The <c>KEY=value</c> arguments of ENV and LABEL, and their old form <c>KEY value</c>.</summary>
internal static class KeyValues
{
    internal static string? Problem(Instruction instruction)
    {
        var words = InstructionWords.SplitQuoted(instruction.Rest, instruction.Escape);
        if (!words[0].Contains('='))
            return words.Count < 2 ? $"{instruction.Keyword} must have two arguments: {instruction.Keyword} name=value" : null;
        if (words.Find(w => !w.Contains('=')) is { } wrong)
            return $"syntax error - can't find = in \"{wrong}\". Must be of the form: name=value";
        return words.Exists(w => w.StartsWith('=')) ? $"{instruction.Keyword} names can not be blank" : null;
    }

    internal static IEnumerable<KeyValuePair<string, string>> Read(Instruction instruction, BuildVariables variables)
    {
        var escape = instruction.Escape;
        var words = InstructionWords.SplitQuoted(instruction.Rest, escape);
        if (!words[0].Contains('='))
        {
            var value = instruction.Rest[words[0].Length..].TrimStart();
            return [KeyValuePair.Create(
                InstructionWords.Expand(words[0], escape, variables), InstructionWords.Expand(value, escape, variables))];
        }
        return words.Select(w =>
        {
            var equals = w.IndexOf('=', StringComparison.Ordinal);
            return KeyValuePair.Create(
                InstructionWords.Expand(w[..equals], escape, variables), InstructionWords.Expand(w[(equals + 1)..], escape, variables));
        }).ToList();
    }
}
