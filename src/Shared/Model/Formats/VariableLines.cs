using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Reads a secret with a program's variables, as lines <c>NAME=VALUE</c>.</summary>
public static class VariableLines
{
    /// <summary>A value may span lines if it is in quotes, or is PEM. Messages name lines by number: any part may be a secret.</summary>
    /// <param name="refuse">From a name, the end of a sentence about its line; null if the name is accepted.</param>
    /// <param name="invalid">Makes the exception of a line's number and the end of that sentence.</param>
    public static Dictionary<string, string> Read(string text, Func<string, string?> refuse, Func<int, string, Exception> invalid)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries);
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var at = 0; at < lines.Length; at++)
        {
            if (lines[at] is "" or ['#', ..])
                continue;
            var line = lines[at].StartsWith("export ", StringComparison.Ordinal) ? lines[at]["export ".Length..] : lines[at];
            if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var first])
                throw invalid(at + 1, "is not NAME=VALUE: put a value of several lines in quotes");
            if (refuse(name) is { } refusal)
                throw invalid(at + 1, refusal);
            variables[name] = ReadValue(first, lines, ref at, invalid);
            if (variables[name].Contains('\0', StringComparison.Ordinal))
                throw invalid(at + 1, "contains a NUL character");
        }

        return variables;
    }

    private static string ReadValue(string first, string[] lines, ref int at, Func<int, string, Exception> invalid)
    {
        var (number, value) = (at + 1, new StringBuilder(first));
        if (first is [('"' or '\'') and var quote, ..])
        {
            while (value.Length < 2 || value[^1] != quote)
                value.Append('\n').Append(++at < lines.Length ? lines[at] : throw invalid(number, "opens a quote that is not closed"));
            return value.ToString(1, value.Length - 2);
        }

        while (first.StartsWith("-----BEGIN", StringComparison.Ordinal) && !IsEndOfPem(lines, at))
            value.Append('\n').Append(++at < lines.Length ? lines[at] : throw invalid(number, "begins PEM that has no END line"));
        return value.ToString();
    }

    private static bool IsEndOfPem(string[] lines, int at) => lines[at].StartsWith("-----END", StringComparison.Ordinal)
        && (at + 1 == lines.Length || !lines[at + 1].StartsWith("-----BEGIN", StringComparison.Ordinal));
}
