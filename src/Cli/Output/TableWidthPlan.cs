namespace Orchestrator.Cli.Output;

/// <summary>Divides the width of a terminal among the columns of a table.</summary>
internal static class TableWidthPlan
{
    internal const int Gap = 2;

    /// <summary>An optional column that cannot have this width is left out. Short ids are narrower, so they are never cut.</summary>
    private const int MinOptionalWidth = 16;

    private const int MinWidth = 6;

    /// <summary>The width of each column; 0 for one that is left out.</summary>
    /// <param name="columns">The width of the widest cell, and <see cref="TerminalColumn.Rank"/>.</param>
    internal static int[] Fit(IReadOnlyList<(int Width, int? Rank)> columns, int available)
    {
        // One very long name must not push out all optional columns.
        int[] widths = [.. columns.Select(c => c.Rank is null ? Math.Min(c.Width, Math.Max(MinWidth, available / 2)) : 0)];
        var byUse = Enumerable.Range(0, columns.Count).OrderByDescending(i => columns[i].Rank ?? int.MaxValue).ToList();
        foreach (var i in byUse.Where(i => columns[i].Rank is not null))
        {
            widths[i] = Math.Min(columns[i].Width, MinOptionalWidth);
            if (Free() < 0)
                widths[i] = 0;
        }

        while (Free() < 0 && widths.Max() > MinWidth)
            widths[Array.IndexOf(widths, widths.Max())]--;
        while (Free() < 0 && widths.Count(width => width > 0) > 1)
            widths[Array.FindLastIndex(widths, width => width > 0)] = 0;
        foreach (var i in byUse.Where(i => widths[i] > 0))
            widths[i] = Math.Min(columns[i].Width, widths[i] + Free());
        return widths;

        int Free() => available + Gap - widths.Where(width => width > 0).Sum(width => width + Gap);
    }
}
