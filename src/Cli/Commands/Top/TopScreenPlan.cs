using System.Collections.Immutable;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A segment of a line, in clean text.</summary>
internal readonly record struct TopSegment(string Text, Severity Severity = Severity.Plain, bool IsBold = false);

/// <summary>One line of the <c>top</c> screen, made of styled segments.</summary>
internal sealed record TopLine(ImmutableArray<TopSegment> Segments, bool IsSelected = false)
{
    internal static TopLine Create(string text, Severity severity = Severity.Plain, bool isBold = false) =>
        new([new(text, severity, isBold)]);

    internal string Text => string.Concat(Segments.Select(p => p.Text));
}

/// <summary>The model from which the screen is drawn.</summary>
/// <param name="Notice">The reason why the data is stale; null if it is not.</param>
/// <param name="Log">The lines of the log that is open.</param>
internal sealed record TopModel(TopView View, Overview? Overview, string? Notice, ImmutableArray<string> Log);

/// <summary>Lays out the screen: decides the content of each line of the terminal.</summary>
internal static class TopScreenPlan
{
    private const string Gap = "  ";

    /// <summary>With fewer lines, there is space between tables only if everything is shown.</summary>
    private const int MinHeightForSpacing = 20;

    /// <summary>Lines for a text that is too long for its table.</summary>
    private const int MaxDetailLines = 4;

    private static readonly string[] HelpLines =
    [
        "Up, Down, Page Up, Page Down   select a row, or move in a log",
        "Tab                            go to the next table",
        "Enter                          show the tasks of a node or service, or the log of a task",
        "l                              follow the log of a service or task",
        "/                              show only rows or lines that contain a text; Escape clears it",
        "s                              sort by state, name, number of tasks, or latest change",
        "Escape                         go back",
        "q                              quit",
        "",
        "A filter also finds services by their nodes, and nodes by their services.",
        "CPU and MEMORY are what the tasks of a node use now; RESERVED is what their services reserve.",
        "REQUESTS, ERRORS (status 500 and above), P50 and P99 of a route are measured since the proxies started.",
    ];

    /// <returns>As many lines as the terminal has, and what the next key acts on.</returns>
    internal static (ImmutableArray<TopLine> Lines, TopViewport Shown) Draw(TopModel model, int rows, int columns, DateTimeOffset now)
    {
        var (view, height) = (model.View, Math.Max(1, rows - 3));
        var tables = model.Overview is { } overview ? TopTablesPlan.Build(view, overview, now) : [];
        var (body, hidden) = view.Page switch
        {
            TopPage.Help => ([.. HelpLines.Select(l => TopLine.Create(l))], 0),
            TopPage.Logs => LogLines(model, height, columns),
            _ => (Tables(view, tables, height, columns), 0),
        };
        List<TopLine> lines = [Head(model), TopLine.Create(""), .. body.Take(height)];
        while (lines.Count < rows - 1)
            lines.Add(TopLine.Create(""));
        lines.Add(Foot(view));
        return ([.. lines.Take(rows).Select(l => Cut(l, columns))], new(tables, height, hidden));
    }

    /// <summary>All tables in full, for a pipe, or for a terminal that cannot be redrawn or sends no keys.</summary>
    internal static string Print(Overview overview, DateTimeOffset now, Screen? screen = null) =>
        $"{overview.Summary}\n\n" + string.Join('\n', TopTablesPlan.Build(new(), overview, now)
        .Select(t => t.Rows.IsEmpty ? $"{t.Headers[0]}\n{t.Empty}\n" : Print([t.Headers, .. t.Rows.Select(r => r.Cells)], screen)));

    private static string Print(IReadOnlyList<IReadOnlyList<string>> lines, Screen? screen) => screen is null
        ? TextTable.Render(lines)
        : TerminalTable.Render(lines, screen, ["CPU RESERVED", "MEMORY RESERVED", "IMAGE", "PORTS"], note: "REASON");

    private static TopLine Head(TopModel model) => model switch
    {
        { Notice: { } notice } => new([new("orch top", IsBold: true), new(Gap + DisplayText.Clean(notice), Severity.Bad)]),
        { View: { Page: TopPage.Help } } => TopLine.Create("Keys of orch top", isBold: true),
        { View: { Page: TopPage.Logs, Subject: { } subject } } => TopLine.Create($"Log of {DisplayText.Clean(subject.Name)}", isBold: true),
        { View: { Page: TopPage.Tasks, Subject: { } subject } } => TopLine.Create(
            $"{(subject.Kind == SubjectKind.Node ? "Node" : "Service")} {DisplayText.Clean(subject.Name)}", isBold: true),
        _ => new([new("orch top", IsBold: true), new(Gap + model.Overview?.Summary)]),
    };

    private static TopLine Foot(TopView view) => view switch
    {
        { IsTyping: true } => new(
            [new("Filter: ", IsBold: true), new(DisplayText.Clean(view.Filter) + "_"),
                new("   Enter keeps it, Escape clears it", Severity.Faint)]),
        { Filter.Length: > 0 } =>
            new([new("Filter: ", IsBold: true), new(DisplayText.Clean(view.Filter)), new("   Escape clears it", Severity.Faint)]),
        { Page: TopPage.Help } => TopLine.Create("Esc back   q quit", Severity.Faint),
        { Page: TopPage.Logs, Below: > 0 } =>
            TopLine.Create($"{view.Below} lines below   End follow   / filter   Esc back   q quit", Severity.Faint),
        { Page: TopPage.Logs } => TopLine.Create("Up, Page Up earlier lines   / filter   Esc back   q quit", Severity.Faint),
        { Page: TopPage.Tasks } =>
            TopLine.Create($"Enter log   / filter   s sorted by {Word(view.Order)}   Esc back   ? help   q quit", Severity.Faint),
        _ => TopLine.Create($"Enter tasks  l log  / filter  s sorted by {Word(view.Order)}  Tab next  ? help  q quit", Severity.Faint),
    };

    private static string Word(TopOrder order) => order == TopOrder.Changed ? "latest change" : order.ToString().ToLowerInvariant();

    private static (ImmutableArray<TopLine> Lines, int Hidden) LogLines(TopModel model, int height, int columns)
    {
        var lines = model.Log.Where(l => l.Contains(model.View.Filter, StringComparison.OrdinalIgnoreCase))
            .SelectMany(l => Wrap(l, columns)).ToList();
        if (lines.Count == 0)
            return ([TopLine.Create(model.View.Filter.Length > 0 ? "No line matches." : "No log output yet.", Severity.Faint)], 0);
        var hidden = Math.Max(0, lines.Count - height);
        var first = Math.Max(0, hidden - model.View.Below);
        return ([.. lines.Skip(first).Take(height).Select(l => TopLine.Create(l))], hidden);
    }

    private static IEnumerable<string> Wrap(string line, int columns)
    {
        var (start, width) = (0, 0);
        for (var at = 0; at < line.Length; at += char.IsHighSurrogate(line[at]) ? 2 : 1)
        {
            var next = DisplayText.Width(line[at..Math.Min(line.Length, at + (char.IsHighSurrogate(line[at]) ? 2 : 1))]);
            if (width + next > columns && at > start)
            {
                yield return line[start..at];
                (start, width) = (at, 0);
            }

            width += next;
        }

        yield return line[start..];
    }

    /// <summary>The tables, and below them the last cell of the selected row if it is long: mostly a reason.</summary>
    private static ImmutableArray<TopLine> Tables(TopView view, ImmutableArray<TopTable> tables, int height, int columns)
    {
        var rows = tables.SelectMany(t => t.Rows).ToImmutableArray();
        var selected = rows.IsEmpty ? null : rows[TopKeyPlan.SelectedIndex(view, rows)];
        if (selected is null || height < MinHeightForSpacing / 2 || selected.Cells.Sum(c => DisplayText.Width(c) + Gap.Length) <= columns)
            return TableLines(view, tables, height, columns);
        ImmutableArray<TopLine> more =
            [.. Wrap(selected.Cells[^1], columns).Take(MaxDetailLines).Select(l => TopLine.Create(l, selected.Severity))];
        var above = TableLines(view, tables, height - more.Length - 1, columns);
        return [.. above, .. Enumerable.Repeat(TopLine.Create(""), Math.Max(0, height - more.Length - above.Length)), .. more];
    }

    private static ImmutableArray<TopLine> TableLines(TopView view, ImmutableArray<TopTable> tables, int height, int columns)
    {
        ImmutableArray<int> needs = [.. tables.Select(t => Math.Max(1, t.Rows.Length))];
        var hasSpacing = height >= MinHeightForSpacing || needs.Sum() + (2 * tables.Length) - 1 <= height;
        var heights = Share(needs, height - tables.Length - (hasSpacing ? tables.Length - 1 : 0));
        var rows = tables.SelectMany(t => t.Rows).ToImmutableArray();
        var selected = TopKeyPlan.SelectedIndex(view, rows);
        var lines = ImmutableArray.CreateBuilder<TopLine>();
        for (var i = 0; i < tables.Length; i++)
        {
            if (i > 0 && hasSpacing)
                lines.Add(TopLine.Create(""));
            lines.AddRange(RenderTable(tables[i], selected, heights[i], columns));
            selected -= tables[i].Rows.Length;
        }

        return lines.ToImmutable();
    }

    /// <param name="selected">The index of the selected row in this table, which may be outside it.</param>
    private static IEnumerable<TopLine> RenderTable(TopTable table, int selected, int height, int columns)
    {
        var title = table.Rows.Length > 0 ? $"{table.Headers[0]} ({table.Rows.Length})" : table.Headers[0];
        if (table.Rows.IsEmpty)
        {
            yield return TopLine.Create(Gap + title, isBold: true);
            yield return TopLine.Create(Gap + table.Empty, Severity.Faint);
            yield break;
        }

        ImmutableArray<string> headers = [title, .. table.Headers.Skip(1)];
        var widths = Widths(
            [.. headers.Select((h, i) => Math.Max(h.Length, table.Rows.Max(r => DisplayText.Width(r.Cells[i]))))], columns - Gap.Length);
        yield return TopLine.Create(Gap + Join(headers, widths), isBold: true);
        var first = selected >= 0 && selected < table.Rows.Length
            ? Math.Clamp(selected - (height / 2), 0, Math.Max(0, table.Rows.Length - height))
            : 0;
        for (var i = first; i < Math.Min(first + height, table.Rows.Length); i++)
            yield return new(
                [new((i == selected ? "> " : Gap) + Join(table.Rows[i].Cells, widths), table.Rows[i].Severity)], i == selected);
    }

    private static string Join(ImmutableArray<string> cells, ImmutableArray<int> widths) =>
        string.Join(Gap, cells.Select((c, i) => DisplayText.Fit(c, widths[i]))).TrimEnd();

    /// <summary>Takes columns away from the widest until all fit.</summary>
    internal static ImmutableArray<int> Widths(ImmutableArray<int> wanted, int columns)
    {
        var widths = wanted.ToArray();
        for (var over = widths.Sum() + (Gap.Length * (widths.Length - 1)) - columns; over > 0 && widths.Max() > 1; over--)
            widths[Array.LastIndexOf(widths, widths.Max())]--;
        return [.. widths];
    }

    /// <summary>Divides lines among tables: each gets what it needs, or an equal part of what the others leave.</summary>
    internal static ImmutableArray<int> Share(ImmutableArray<int> needs, int lines)
    {
        var shares = new int[needs.Length];
        var left = needs.Length;
        foreach (var i in Enumerable.Range(0, needs.Length).OrderBy(i => needs[i]))
        {
            shares[i] = Math.Max(1, Math.Min(needs[i], lines / left--));
            lines -= shares[i];
        }

        return [.. shares];
    }

    private static TopLine Cut(TopLine line, int columns)
    {
        var segments = ImmutableArray.CreateBuilder<TopSegment>();
        foreach (var segment in line.Segments)
        {
            var width = DisplayText.Width(segment.Text);
            segments.Add(width <= columns ? segment : segment with { Text = DisplayText.Fit(segment.Text, columns) });
            columns -= Math.Min(width, columns);
        }

        return line with { Segments = segments.ToImmutable() };
    }
}
