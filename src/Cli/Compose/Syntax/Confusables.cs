using System.Collections.Frozen;
using System.Globalization;
using System.Text;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// Finds Unicode confusables: invisible characters, and characters that look like those of YAML, names and numbers. They come from web
/// pages, word processors and keyboards for other scripts.
/// </summary>
internal static class Confusables
{
    private static readonly FrozenDictionary<char, Confusable> Known = All().ToFrozenDictionary(l => l.Character);

    /// <summary>Whether the text contains a look-alike that cannot be intended in a name or a number.</summary>
    internal static bool Any(string text) => !Ascii.IsValid(text) && Find(text).Any();

    /// <summary>
    /// The look-alikes in a text with their indexes. Letters of other scripts count only if the rest of the text is ASCII: a Cyrillic word
    /// is not a mistake.
    /// </summary>
    internal static IEnumerable<(int Index, Confusable Found)> Find(string text)
    {
        var foreign = text.Any(c => !char.IsAscii(c) && !Known.ContainsKey(c)) || !text.Any(char.IsAsciiLetter);
        for (var i = 0; i < text.Length; i++)
        {
            if (Known.TryGetValue(text[i], out var found) && !(foreign && found.IsLetter))
                yield return (i, found);
        }
    }

    /// <summary>
    /// The first look-alike that is probably a mistake in a text without quotes: a special space, an invisible character, or a quote at the
    /// beginning of a word. Null if the text has other letters beyond ASCII, because people who write such letters use these characters on
    /// purpose.
    /// </summary>
    internal static (int Index, Confusable Found)? FindLikelyMistake(string text) =>
        Ascii.IsValid(text) || text.Any(c => !char.IsAscii(c) && !Known.ContainsKey(c))
        ? null
        : Find(text).Where(l => l.Found.Instead is "" or " " || (BeginsWord(text, l.Index) && l.Found.Instead is "\"" or "'"))
            .Cast<(int, Confusable)?>().FirstOrDefault();

    private static bool BeginsWord(string text, int at) => at == 0 || text[at - 1] is '=' or ' ';

    private static IEnumerable<Confusable> All()
    {
        yield return new('\u00A0', "a non-breaking space", " ");
        yield return new('\u202F', "a narrow non-breaking space", " ");
        yield return new('\u3000', "a wide space", " ");
        foreach (var c in "\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A\u205F\u1680")
            yield return new(c, "a typographic space", " ");
        yield return new('\u200B', "an invisible zero-width space", "");
        yield return new('\uFEFF', "an invisible byte order mark", "");
        yield return new('\u00AD', "an invisible soft hyphen", "");
        foreach (var c in "\u200C\u200D\u200E\u200F\u2060\u202A\u202B\u202C\u202D\u202E\u2066\u2067\u2068\u2069")
            yield return new(c, "an invisible control character", "");
        foreach (var c in "“”„‟″")
            yield return new(c, $"the typographic quote {c}", "\"");
        foreach (var c in "‘’‚‛′´")
            yield return new(c, $"the typographic quote {c}", "'");
        foreach (var c in "‐‑‒–—―−")
            yield return new(c, $"the typographic dash {c}", "-");
        yield return new('…', "the character …", "...");
        for (var c = '！'; c <= '～'; c++)
            yield return new(c, $"the full-width character {c}", ((char)(c - '！' + '!')).ToString());
        const string cyrillic = "\u0430a\u0435e\u0456i\u0458j\u043Eo\u0440p\u0441c\u0443y\u0445x\u0455s\u0501d\u04BBh\u051Bq\u051Dw\u0410A\u0412B\u0415E\u0406I\u0408J\u041AK\u041CM\u041DH\u041EO\u0420P\u0421C\u0405S\u0422T\u0425X";
        const string greek = "\u0391A\u0392B\u0395E\u0396Z\u0397H\u0399I\u039AK\u039CM\u039DN\u039FO\u03A1P\u03A4T\u03A5Y\u03A7X\u03BFo";
        for (var i = 0; i < cyrillic.Length; i += 2)
            yield return new(cyrillic[i], $"the Cyrillic letter {cyrillic[i]}", cyrillic[i + 1].ToString()) { IsLetter = true };
        for (var i = 0; i < greek.Length; i += 2)
            yield return new(greek[i], $"the Greek letter {greek[i]}", greek[i + 1].ToString()) { IsLetter = true };
    }
}

/// <summary>A confusable character, its name in messages, and the characters to type instead (empty if it should be removed).</summary>
internal sealed record Confusable(char Character, string Name, string Instead)
{
    internal bool IsLetter { get; init; }

    internal string At(SourceLocation location) =>
        string.Create(CultureInfo.InvariantCulture,
            $"line {location.Line}, column {location.Column} contains {Name} (U+{(int)Character:X4}): ")
        + (Instead switch { "" => "remove it", " " => "type a plain space", _ => $"type {Instead}" });
}
