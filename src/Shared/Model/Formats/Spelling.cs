namespace Orchestrator.Shared.Model.Formats;

/// <summary>Finds the known word that a mistyped one was probably meant to be.</summary>
public static class Spelling
{
    // The distance costs the product of two lengths, and users choose the words and their number.
    private const int MaxLength = 100;
    private const int MaxCandidates = 10_000;

    /// <summary>Null when nothing is near: at most about a third of the letters may differ.</summary>
    public static string? Nearest(string word, IEnumerable<string> known)
    {
        var allowed = (word.Length + 1) / 3;
        return word.Length > MaxLength ? null : known.Take(MaxCandidates)
            .Where(k => Math.Abs(k.Length - word.Length) <= allowed)
            .Select(k => (Word: k, Distance: Distance(word, k)))
            .Where(k => k.Distance <= allowed)
            .OrderBy(k => k.Distance)
            .ThenBy(k => k.Word, StringComparer.Ordinal)
            .FirstOrDefault().Word;
    }

    /// <summary>Optimal string alignment: insertions, deletions, substitutions and swaps of neighbours.</summary>
    private static int Distance(string a, string b)
    {
        // The last three rows of the table, in turn.
        var width = b.Length + 1;
        Span<int> rows = stackalloc int[3 * width];
        for (var i = 0; i <= a.Length; i++)
        {
            var (row, above, second) = (i % 3 * width, (i + 2) % 3 * width, (i + 1) % 3 * width);
            for (var j = 0; j <= b.Length; j++)
            {
                var best = i == 0 || j == 0
                    ? i + j
                    : Math.Min(Math.Min(rows[above + j], rows[row + j - 1]) + 1, rows[above + j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                var isSwap = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
                rows[row + j] = isSwap ? Math.Min(best, rows[second + j - 2] + 1) : best;
            }
        }

        return rows[a.Length % 3 * width + b.Length];
    }
}
