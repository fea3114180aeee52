using System.Text;
using System.Text.RegularExpressions;

namespace Orchestrator.Cli.Output;

/// <summary>Breaks clean text into lines at its spaces. Widths are in columns of a terminal.</summary>
internal static partial class WordWrap
{
    /// <summary>No line is wider than <paramref name="columns"/>: a word that is wider is broken.</summary>
    internal static IReadOnlyList<string> Fit(string text, int columns) =>
        [.. Lines(text, columns).SelectMany(line => DisplayText.Split(line, columns))];

    /// <summary>A long word, or a command that the text offers, stays on one line, so that it can be copied.</summary>
    internal static IReadOnlyList<string> Lines(string text, int columns)
    {
        var (lines, line, used) = (new List<string>(), new StringBuilder(), 0);
        foreach (Match match in Word().Matches(text))
        {
            var (space, word) = (match.Groups["space"].Value, match.Groups["word"].Value);
            var width = DisplayText.Width(word);
            if (used > 0 && used + space.Length + width > columns)
            {
                lines.Add(line.ToString());
                line.Clear();
                (used, space) = (0, "");
            }

            line.Append(space).Append(word);
            used += space.Length + width;
        }

        return [.. lines, line.ToString()];
    }

    /// <summary>A command follows a colon, and ends with its clause.</summary>
    [GeneratedRegex("(?<space> *)(?<word>(?<=: )(orch|sudo|docker) ([^ ]*[^ ,;.)] +(?=[^ (]))*[^ ]+|[^ ]+)",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex Word();
}
