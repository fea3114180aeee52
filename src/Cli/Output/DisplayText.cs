using System.Globalization;
using System.Text;
using Wcwidth;

namespace Orchestrator.Cli.Output;

/// <summary>
/// Formats users' text for a cell of fixed width on a terminal: one line, without control characters, measured in columns.
/// </summary>
internal static class DisplayText
{
    private const char Cut = '…';

    /// <summary>
    /// Replaces what a terminal would obey instead of show: control characters, and those that change the direction of text. Line ends and
    /// tabs become spaces.
    /// </summary>
    internal static string Clean(string text)
    {
        if (text.All(c => c is >= ' ' and < '\x7f'))
            return text;
        var clean = new StringBuilder(text.Length);
        foreach (var rune in text.ReplaceLineEndings(" ").EnumerateRunes())
        {
            if (rune.Value == '\t')
                clean.Append(' ');
            else if (Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned)
                clean.Append('·');
            else
                clean.Append(rune.ToString());
        }

        return clean.ToString();
    }

    /// <summary>The display width of clean text, in columns.</summary>
    internal static int Width(string text)
    {
        var width = 0;
        foreach (var rune in text.EnumerateRunes())
            width += Width(rune);
        return width;
    }

    /// <summary>Cuts clean text to this many columns, or fills it up with spaces.</summary>
    internal static string Fit(string text, int columns)
    {
        if (columns <= 0)
            return "";
        var width = Width(text);
        if (width <= columns)
            return text + new string(' ', columns - width);
        var (kept, used) = (new StringBuilder(), 0);
        foreach (var rune in text.EnumerateRunes())
        {
            if (used + Width(rune) > columns - 1)
                break;
            kept.Append(rune.ToString());
            used += Width(rune);
        }

        return kept.Append(Cut).Append(' ', columns - 1 - used).ToString();
    }

    /// <summary>Cuts clean text to this many columns. A single word loses its middle: names and images differ at their ends.</summary>
    internal static string Shorten(string text, int columns)
    {
        if (Width(text) <= columns)
            return text;
        if (text.Trim().Contains(' ', StringComparison.Ordinal))
            return Fit(text, columns).TrimEnd();
        var (runes, used) = (text.EnumerateRunes().ToList(), 0);
        var start = runes.Count;
        while (used + Width(runes[start - 1]) <= (columns - 1) / 2)
            used += Width(runes[--start]);
        return Fit(text, columns - used).TrimEnd() + string.Concat(runes[start..].SkipWhile(rune => Width(rune) == 0));
    }

    /// <summary>Breaks clean text into lines of at most this many columns.</summary>
    internal static IEnumerable<string> Split(string text, int columns)
    {
        var (lines, line, used) = (new List<string>(), new StringBuilder(), 0);
        foreach (var rune in text.EnumerateRunes())
        {
            if (used > 0 && used + Width(rune) > columns)
            {
                lines.Add(line.ToString());
                line.Clear();
                used = 0;
            }

            line.Append(rune.ToString());
            used += Width(rune);
        }

        return [.. lines, line.ToString()];
    }

    /// <summary>ASCII does not load Wcwidth's tables. Wcwidth returns -1 for a control character, which clean text does not have.</summary>
    private static int Width(Rune rune) => rune.IsAscii ? 1 : Math.Max(0, UnicodeCalculator.GetWidth(rune));
}
