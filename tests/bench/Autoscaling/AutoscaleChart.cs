namespace Orchestrator.Tests.Bench.Autoscaling;

/// <summary>One second of a run.</summary>
internal sealed record ChartPoint(int Replicas, int Requests, int Failures);

/// <summary>
/// Draws a run as an SVG, with one panel for each figure over a common time. The picture has no background, and its colours are readable on
/// a light and on a dark page.
/// </summary>
internal static class AutoscaleChart
{
    private const int Left = 40;
    private const int PlotWidth = 720;
    private const int Gap = 36;
    private const int SecondsPerTick = 20;
    private const string Grey = "#7d8590";
    private const string Grid = $"stroke=\"{Grey}\" stroke-opacity=\"0.35\"";

    internal static string Draw(IReadOnlyList<ChartPoint> points)
    {
        Panel[] panels =
        [
            new("requests a second", [.. points.Select(p => p.Requests)], 40, 110, "#2f81f7"),
            new("replicas that serve", [.. points.Select(p => p.Replicas)], 4, 110, "#2da44e"),
            new($"failed requests: {points.Sum(p => p.Failures)} of {points.Sum(p => p.Requests):N0}",
                [.. points.Select(p => p.Failures)], 1, 30, "#e5534b"),
        ];
        var (width, height, top) = (Left + PlotWidth + 20, panels.Sum(panel => panel.Height + Gap) + 28, Gap - 8);
        var lines = new List<string>
        {
            $"""<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" role="img" """
                + $"""font-family="sans-serif" font-size="12" fill="{Grey}">""",
            "<title>Requests, replicas and failures of an autoscaled service over time</title>",
        };
        foreach (var panel in panels)
        {
            lines.AddRange([$"""<g transform="translate({Left} {top})">""", .. Draw(panel), "</g>"]);
            top += panel.Height + Gap;
        }

        lines.AddRange(Ticks(points.Count).Select(tick =>
            $"""<text x="{Left + tick.X:F1}" y="{top - Gap + 18}" text-anchor="middle">{tick.Second} s</text>"""));
        return string.Join('\n', [.. lines, "</svg>\n"]);
    }

    private static IEnumerable<string> Draw(Panel panel)
    {
        var step = panel.Step * Math.Max(1, (int)Math.Ceiling(panel.Values.Max() / (4.0 * panel.Step)));
        var max = Math.Max(1, (panel.Values.Max() + step - 1) / step) * step;
        yield return $"""<text y="-10" font-weight="bold">{panel.Title}</text>""";
        for (var value = 0; value <= max; value += step)
            yield return $"""<path d="M0 {Y(value):F1}h{PlotWidth}" {Grid}/>"""
                + $"""<text x="-6" y="{Y(value) + 4:F1}" text-anchor="end">{value}</text>""";
        foreach (var (_, x) in Ticks(panel.Values.Length))
            yield return $"""<path d="M{x:F1} 0v{panel.Height}" {Grid}/>""";
        var steps = panel.Values.Select((value, second) => $"V{Y(value):F1}H{(second + 1.0) * PlotWidth / panel.Values.Length:F1}");
        yield return $"""<path d="M0 {panel.Height}{string.Concat(steps)}" fill="none" stroke="{panel.Colour}" stroke-width="2"/>""";

        double Y(int amount) => (1 - ((double)amount / max)) * panel.Height;
    }

    private static IEnumerable<(int Second, double X)> Ticks(int seconds) => Enumerable.Range(0, (seconds / SecondsPerTick) + 1)
        .Select(tick => (tick * SecondsPerTick, (double)tick * SecondsPerTick * PlotWidth / seconds));

    /// <param name="Step">The least distance between two lines of the grid.</param>
    private sealed record Panel(string Title, int[] Values, int Step, int Height, string Colour);
}
