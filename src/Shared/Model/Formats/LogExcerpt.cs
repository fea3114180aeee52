namespace Orchestrator.Shared.Model.Formats;

/// <summary>Selects the lines of a failed program's output that fit a screen and still have its error message.</summary>
public static class LogExcerpt
{
    /// <summary>A caller passes at most this many of the last lines.</summary>
    public const int MaxRead = 300;

    private const int MaxLines = 20;

    /// <summary>At each end of a stack trace. The innermost frame is the first in most languages, and the last in Python.</summary>
    private const int KeptFrames = 2;

    /// <summary>A short output stays whole. In a longer one, stack traces lose their middle, and then the last lines count.</summary>
    public static IReadOnlyList<string> Select(IReadOnlyList<string> lines)
    {
        if (lines.Count <= MaxLines)
            return lines;
        List<string> kept = [];
        for (var start = 0; start < lines.Count;)
        {
            var frames = Enumerable.Range(start, lines.Count - start).TakeWhile(at => IsFrame(lines, at)).Count();
            var run = lines.Skip(start).Take(Math.Max(1, frames)).ToList();
            var omitted = run.Count - (2 * KeptFrames);
            kept.AddRange(omitted > 1 ? [.. run[..KeptFrames], $"    … {omitted} more lines", .. run[^KeptFrames..]] : run);
            start += run.Count;
        }

        return kept[Math.Max(0, kept.Count - MaxLines)..];
    }

    private static bool IsFrame(IReadOnlyList<string> lines, int at)
    {
        var isIndented = lines[at] is [' ' or '\t', ..];
        var isPhpFrame = lines[at] is ['#', >= '0' and <= '9', ..];
        // Go has a function's name above its indented file. Java's "Caused by: …" is a message.
        var precedesFile = at + 1 < lines.Count && lines[at + 1] is ['\t', '/', ..];
        return isIndented || isPhpFrame || precedesFile;
    }
}
