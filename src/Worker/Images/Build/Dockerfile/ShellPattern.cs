namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>
/// A pattern of <c>${V#p}</c>, <c>${V%p}</c> and <c>${V/p/r}</c>: <c>*</c> is any text, <c>?</c> one character, and the escape character
/// takes the next one as it is. The earliest place is right for every segment between two stars, so a match never backtracks.
/// </summary>
/// <param name="segments">The texts before, between and after the stars. Null stands for any character.</param>
internal sealed class ShellPattern(char?[][] segments)
{
    internal static ShellPattern Parse(string pattern, char escape)
    {
        List<List<char?>> segments = [[]];
        for (var i = 0; i < pattern.Length; i++)
        {
            if (pattern[i] == '*')
                segments.Add([]);
            else
                segments[^1].Add(pattern[i] == '?' ? null : pattern[i] == escape && i + 1 < pattern.Length ? pattern[++i] : pattern[i]);
        }

        return new([.. segments.Select(segment => segment.ToArray())]);
    }

    /// <summary>Removes the shortest or longest beginning that fits.</summary>
    internal string WithoutStart(string value, bool greedy) => value[(End(value, 0, greedy) ?? 0)..];

    /// <summary>Removes the shortest or longest end that fits.</summary>
    internal string WithoutEnd(string value, bool greedy)
    {
        var mirrored = new ShellPattern([.. Enumerable.Reverse(segments).Select(segment => Enumerable.Reverse(segment).ToArray())]);
        return value[..^(mirrored.End(new string([.. value.Reverse()]), 0, greedy) ?? 0)];
    }

    /// <summary>The parts that fit, from the left, each as long as possible. An empty pattern fits nowhere.</summary>
    internal IEnumerable<(int Start, int End)> Find(string value)
    {
        // If the other segments do not follow the first place of the first segment, they follow no later place either.
        for (var from = 0; segments is not [[]] && First(value, segments[0], from) is { } start && End(value, start, true) is { } end;)
        {
            yield return (start, end);
            from = Math.Max(end, start + 1);
        }
    }

    /// <summary>Returns where the shortest or longest match from <paramref name="start"/> ends, or null if nothing matches.</summary>
    private int? End(string value, int start, bool greedy)
    {
        int? at = Fits(value, segments[0], start) ? start + segments[0].Length : null;
        for (var i = 1; i < segments.Length && at is { } from; i++)
        {
            var found = greedy && i == segments.Length - 1 ? Last(value, segments[i], from) : First(value, segments[i], from);
            at = found + segments[i].Length;
        }

        return at;
    }

    private static int? First(string value, char?[] segment, int from)
    {
        while (from <= value.Length && !Fits(value, segment, from))
            from++;
        return from <= value.Length ? from : null;
    }

    private static int? Last(string value, char?[] segment, int from)
    {
        var at = value.Length;
        while (at >= from && !Fits(value, segment, at))
            at--;
        return at >= from ? at : null;
    }

    private static bool Fits(string value, char?[] segment, int at)
    {
        var i = 0;
        while (i < segment.Length && at + i < value.Length && (segment[i] ?? value[at + i]) == value[at + i])
            i++;
        return i == segment.Length;
    }
}
