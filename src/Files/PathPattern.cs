using System.Text;

namespace Orchestrator.Files;

/// <summary>
/// A pattern of file names: Go's <c>filepath.Match</c>, and for .dockerignore also <c>**</c>. A match takes one pass over the path for each
/// part of the pattern, and never backtracks.
/// </summary>
public sealed class PathPattern
{
    private const int MaxOnStack = 512;

    private readonly Part[] parts;

    /// <summary>The longest literal text. Most paths lack it, which is quick to see.</summary>
    private readonly string required;

    private PathPattern(Part[] parts) =>
        (this.parts, required) = (parts, parts.Where(p => p.Kind == Kind.Text).Select(p => p.Text).MaxBy(text => text.Length) ?? "");

    private enum Kind
    {
        Text,

        /// <summary>One character in the ranges of <see cref="Part.Text"/>, which has the first and the last of each.</summary>
        OneOf,
        NoneOf,

        /// <summary>Any text without a slash.</summary>
        Name,

        /// <summary>Any text.</summary>
        Anything,

        /// <summary>Nothing, or any text that ends with a slash.</summary>
        Folders,
    }

    private readonly record struct Part(Kind Kind, string Text = "");

    public static bool HasMagic(string pattern) => pattern.AsSpan().IndexOfAny("*?[\\") >= 0;

    /// <summary>Parses a pattern for whole paths; <c>*</c> and <c>?</c> do not cross a slash, <c>**</c> does.</summary>
    /// <exception cref="FormatException">A bracket is not closed, a range is reversed, or the pattern ends with an escape.</exception>
    public static PathPattern Compile(string pattern)
    {
        var (parts, text) = (new List<Part>(), new StringBuilder());
        for (var i = 0; i < pattern.Length;)
        {
            if (pattern[i] is not ('*' or '?' or '['))
            {
                text.Append(Character(pattern, ref i));
                continue;
            }

            EndText();
            var part = Wildcard(pattern, ref i);
            if (part.Kind is Kind.OneOf or Kind.NoneOf || parts.Count == 0 || parts[^1] != part) // a repeated star changes nothing
                parts.Add(part);
        }

        EndText();
        return new([.. parts]);

        void EndText()
        {
            if (text.Length > 0)
                parts.Add(new(Kind.Text, text.ToString()));
            text.Clear();
        }
    }

    public bool IsMatch(string path) => IsMatch(path, end => end == path.Length);

    /// <summary>Whether the pattern matches the path or a directory above it.</summary>
    public bool IsMatchOfPathOrParent(string path) => IsMatch(path, end => end > 0 && (end == path.Length || path[end] == '/'));

    private bool IsMatch(string path, Func<int, bool> isEnd)
    {
        if (!path.Contains(required, StringComparison.Ordinal))
            return false;
        // ends[i]: the parts so far match the first i characters.
        var ends = path.Length < MaxOnStack ? stackalloc bool[path.Length + 1] : new bool[path.Length + 1];
        ends.Clear();
        ends[0] = true;
        for (var i = 0; i < parts.Length && ends.IndexOf(true) is >= 0 and var first; i++)
            Advance(parts[i], path.AsSpan(first), ends[first..]);
        for (var end = 0; end < ends.Length; end++)
        {
            if (ends[end] && isEnd(end))
                return true;
        }

        return false;
    }

    /// <param name="ends">Its first element is true.</param>
    private static void Advance(Part part, ReadOnlySpan<char> path, Span<bool> ends)
    {
        if (part.Kind is Kind.Name or Kind.Anything or Kind.Folders)
        {
            for (var i = 1; i < ends.Length; i++)
                ends[i] |= part.Kind == Kind.Name ? ends[i - 1] && path[i - 1] != '/' : part.Kind == Kind.Anything || path[i - 1] == '/';
            return;
        }

        var length = part.Kind == Kind.Text ? part.Text.Length : 1;
        for (var i = ends.Length - 1; i >= 0; i--)
        {
            ends[i] = i >= length && ends[i - length] && (part.Kind == Kind.Text
                ? path[(i - length)..i].SequenceEqual(part.Text)
                : IsIn(part.Text, path[i - 1]) == (part.Kind == Kind.OneOf));
        }
    }

    private static bool IsIn(string ranges, char c)
    {
        for (var i = 0; i < ranges.Length; i += 2)
        {
            if (ranges[i] <= c && c <= ranges[i + 1])
                return true;
        }

        return false;
    }

    private static Part Wildcard(string pattern, ref int i)
    {
        (var part, var length) = pattern.AsSpan(i) switch
        {
            ['*', '*', '/', ..] => (new Part(Kind.Folders), 3),
            ['*', '*', ..] => (new Part(Kind.Anything), 2),
            ['*', ..] => (new Part(Kind.Name), 1),
            ['?', ..] => (new Part(Kind.NoneOf, "//"), 1),
            ['[', '^', ..] => (new Part(Kind.NoneOf), 2),
            _ => (new Part(Kind.OneOf), 1),
        };
        var isClass = pattern[i] == '[';
        i += length;
        return isClass ? part with { Text = Ranges(pattern, ref i) } : part;
    }

    /// <summary>Reads to the closing bracket, which is an ordinary character in the first place.</summary>
    private static string Ranges(string pattern, ref int i)
    {
        var ranges = new StringBuilder();
        while (ranges.Length == 0 || pattern.AsSpan(i) is not [']', ..])
        {
            var first = Character(pattern, ref i);
            var isRange = pattern.AsSpan(i) is ['-', not ']', ..];
            i += isRange ? 1 : 0;
            var last = isRange ? Character(pattern, ref i) : first;
            ranges.Append(first <= last ? first : throw Invalid(pattern)).Append(last);
        }

        i++;
        return ranges.ToString();
    }

    private static char Character(string pattern, ref int i)
    {
        if (i < pattern.Length && pattern[i] == '\\')
            i++;
        return i < pattern.Length ? pattern[i++] : throw Invalid(pattern);
    }

    private static FormatException Invalid(string pattern) => new($"syntax error in pattern: {pattern}");
}
