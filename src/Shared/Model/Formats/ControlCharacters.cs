using System.Globalization;
using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>
/// Control characters: those that a terminal obeys instead of showing them. They are escaped as in JSON (<c>\n</c>, <c>\u001b</c>), and
/// backslashes stay as they are. So JSON keeps its meaning, and escaping twice changes nothing.
/// </summary>
public static class ControlCharacters
{
    /// <summary>C0, DEL, C1, Unicode's line and paragraph separators, and the characters that change the direction of text.</summary>
    public static bool Includes(char c) =>
        c is < ' ' or (>= '\u007f' and <= '\u009f') or '\u061c' or '\u200e' or '\u200f' or (>= '\u2028' and <= '\u202e')
            or (>= '\u2066' and <= '\u2069');

    /// <summary>Escapes all of them, so that the text is one line and one cell of a table.</summary>
    public static string Escape(string text) => Escape(text, static (all, at) => Includes(all[at]));

    /// <summary>Escapes all but tabs and line ends. A carriage return without a line feed would overwrite its line.</summary>
    public static string EscapeKeepingLines(string text) =>
        Escape(text, static (all, at) => Includes(all[at]) && all.AsSpan(at) is not (['\n' or '\t', ..] or ['\r', '\n', ..]));

    private static string Escape(string text, Func<string, int, bool> isEscaped)
    {
        StringBuilder? escaped = null;
        for (var at = 0; at < text.Length; at++)
        {
            if (isEscaped(text, at))
                (escaped ??= new(text, 0, at, text.Length + 16)).Append(Notation(text[at]));
            else
                escaped?.Append(text[at]);
        }

        return escaped?.ToString() ?? text;
    }

    private static string Notation(char c) => c switch
    {
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        _ => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)c:x4}"),
    };
}
