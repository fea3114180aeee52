using System.Text.RegularExpressions;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Parses values of <c>--chmod</c>: octal, or symbolic as chmod(1) takes them.</summary>
internal static partial class ChmodParser
{
    private const uint AllBits = 0xfff;
    private const uint AnyExecute = 0x49; // 0111

    internal static uint? Octal(string text)
    {
        if (text.Length is 0 or > 5 || text.Any(c => c is < '0' or > '7'))
            return null;
        var mode = Convert.ToUInt32(text, 8);
        return mode <= AllBits ? mode : null;
    }

    /// <summary>
    /// The change that a value means: from a file's mode, and whether it is a directory, to its new mode. Null: the value is invalid.
    /// </summary>
    internal static Func<uint, bool, uint>? Parse(string text)
    {
        if (Octal(text) is { } mode)
            return (_, _) => mode;
        var clauses = text.Split(',');
        return text.Length > 0 && !char.IsAsciiDigit(text[0]) && clauses.All(c => Clause().IsMatch(c))
            ? (before, isFolder) => clauses.Aggregate(before, (now, clause) => Apply(now, clause, isFolder))
            : null;
    }

    private static uint Apply(uint mode, string clause, bool isFolder)
    {
        var match = Clause().Match(clause);
        var who = match.Groups["who"].Value;
        if (who.Length == 0 || who.Contains('a'))
            who = "ugo";
        foreach (Capture action in match.Groups["action"].Captures)
        {
            var (sign, letters) = (action.Value[0], action.Value[1..]);
            var (set, clear) = (0u, 0u);
            foreach (var (shift, special) in who.Distinct().Select(w => w switch { 'u' => (6, 0x800u), 'g' => (3, 0x400u), _ => (0, 0u) }))
            {
                var bits = letters.Aggregate(0u, (sum, letter) => sum | letter switch
                {
                    'r' => 4u,
                    'w' => 2u,
                    'x' => 1u,
                    'X' => isFolder || (mode & AnyExecute) != 0 ? 1u : 0,
                    'u' => (mode >> 6) & 7,
                    'g' => (mode >> 3) & 7,
                    'o' => mode & 7,
                    _ => 0,
                });
                set |= (bits << shift) | (letters.Contains('s') ? special : 0) | (letters.Contains('t') ? 0x200u : 0);
                clear |= (7u << shift) | special;
            }
            mode = sign switch
            {
                '+' => mode | set,
                '-' => mode & ~set,
                _ => (mode & ~clear) | set,
            };
        }
        return mode & AllBits;
    }

    [GeneratedRegex(@"\A(?<who>[ugoa]*)(?<action>[-+=](?:[rwxXst]*|[ugo]))+\z", RegexOptions.CultureInvariant)]
    private static partial Regex Clause();
}
