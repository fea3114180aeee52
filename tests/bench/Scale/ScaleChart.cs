namespace Orchestrator.Tests.Bench.Scale;

/// <summary>
/// Draws time and memory against the number of tasks as an SVG, with one line for each release and number of agents. Both axes are
/// logarithmic. The picture has no background, and its colours are readable on a light and on a dark page.
/// </summary>
internal static class ScaleChart
{
    private const int PanelWidth = 310;
    private const int PlotWidth = 235;
    private const int PlotHeight = 200;
    private const string Grey = "#7d8590";

    private static readonly string[] Colours = ["#2f81f7", "#d9730d", "#2da44e", "#bf5fd1", "#e5534b", "#1b9aaa"];

    private static readonly (string Title, Func<ScalePoint, double> Value)[] Panels =
    [
        ("time until all tasks run (s)", p => p.Seconds),
        ("leader's memory for the tasks (MB)", p => p.Megabytes),
        ("one more replica (ms)", p => p.OneReplicaMilliseconds),
    ];

    internal static async Task<int> RunAsync(string svg, string[] files)
    {
        await File.WriteAllTextAsync(svg, Draw([.. files.SelectMany(ScalePoint.Load)]));
        return 0;
    }

    private static string Draw(List<ScalePoint> points)
    {
        var series = points.GroupBy(p => $"orch {p.Release}, {p.Agents:N0} agents", StringComparer.Ordinal).ToList();
        var (width, height) = (PanelWidth * Panels.Length, PlotHeight + 95 + (20 * ((series.Count - 1) / Panels.Length)));
        var lines = new List<string>
        {
            $"""<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" role="img" """
                + $"""font-family="sans-serif" font-size="12" fill="{Grey}">""",
            "<title>Time and memory against the number of tasks</title>",
        };
        var tasks = Axis.Covering(points.Select(p => (double)p.Tasks));
        foreach (var (number, (title, value)) in Panels.Index())
        {
            var values = Axis.Covering(points.Select(value));
            lines.Add($"""<g transform="translate({(number * PanelWidth) + 50} 30)">""");
            lines.Add($"""<text y="-14" font-weight="bold">{title}</text>""");
            lines.AddRange(DrawGrid(tasks, values));
            foreach (var (colour, one) in series.Index())
            {
                var dots = one.Where(p => value(p) > 0).OrderBy(p => p.Tasks)
                    .Select(p => (X: tasks.Share(p.Tasks) * PlotWidth, Y: (1 - values.Share(value(p))) * PlotHeight));
                lines.Add(DrawLine([.. dots], colour));
            }

            lines.Add("</g>");
        }

        foreach (var (number, one) in series.Index())
        {
            var (x, y) = (50 + (number % Panels.Length * PanelWidth), PlotHeight + 82 + (20 * (number / Panels.Length)));
            lines.Add($"""{DrawLine([(x, y - 4), (x + 20, y - 4)], number)}<text x="{x + 30}" y="{y}">{one.Key}</text>""");
        }

        return string.Join('\n', [.. lines, "</svg>\n"]);
    }

    private static IEnumerable<string> DrawGrid(Axis tasks, Axis values)
    {
        const string stroke = $"stroke=\"{Grey}\" stroke-opacity=\"0.35\"";
        foreach (var (x, label) in tasks.Ticks.Select(tick => (tasks.Share(tick) * PlotWidth, Label(tick))))
            yield return $"""<path d="M{x:F1} 0v{PlotHeight}" {stroke}/>"""
                + $"""<text x="{x:F1}" y="{PlotHeight + 16}" text-anchor="middle">{label}</text>""";
        foreach (var (y, label) in values.Ticks.Select(tick => ((1 - values.Share(tick)) * PlotHeight, Label(tick))))
            yield return $"""<path d="M0 {y:F1}h{PlotWidth}" {stroke}/><text x="-6" y="{y + 4:F1}" text-anchor="end">{label}</text>""";
        yield return $"""<text x="{PlotWidth / 2}" y="{PlotHeight + 32}" text-anchor="middle">tasks</text>""";
    }

    private static string DrawLine((double X, double Y)[] dots, int number)
    {
        var colour = Colours[number % Colours.Length];
        var corners = string.Join(' ', dots.Select(d => $"{d.X:F1},{d.Y:F1}"));
        return $"""<polyline points="{corners}" fill="none" stroke="{colour}" stroke-width="2"/>"""
            + string.Concat(dots.Select(d => $"""<circle cx="{d.X:F1}" cy="{d.Y:F1}" r="3" fill="{colour}"/>"""));
    }

    private static string Label(double value) => value switch
    {
        >= 1e6 => $"{value / 1e6:0}M",
        >= 1e3 => $"{value / 1e3:0}k",
        _ => $"{value:0.###}",
    };

    /// <summary>A logarithmic axis between two powers of ten, given by their exponents.</summary>
    private sealed record Axis(int Low, int High)
    {
        internal IEnumerable<double> Ticks => Enumerable.Range(Low, High - Low + 1).Select(exponent => Math.Pow(10, exponent));

        internal static Axis Covering(IEnumerable<double> values)
        {
            var exponents = values.Where(value => value > 0).Select(Math.Log10).DefaultIfEmpty().ToList();
            var low = (int)Math.Floor(exponents.Min());
            return new(low, Math.Max(low + 1, (int)Math.Ceiling(exponents.Max())));
        }

        internal double Share(double value) => (Math.Log10(value) - Low) / (High - Low);
    }
}
