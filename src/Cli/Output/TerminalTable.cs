using System.Text;

namespace Orchestrator.Cli.Output;

/// <summary>The place of a column in a table on a terminal.</summary>
internal enum ColumnRole
{
    Cell,

    /// <summary>In the table if that fits, else below each row.</summary>
    Note,

    /// <summary>Below each row.</summary>
    Error,
}

internal sealed record TerminalCell(string Text, Severity Severity = Severity.Plain);

/// <param name="Cells">One for each row.</param>
internal sealed record TerminalColumn(string Header, IReadOnlyList<TerminalCell> Cells)
{
    internal ColumnRole Role { get; init; }

    /// <summary>The column with the lowest rank is the first to be shortened and left out. Null: the column is needed.</summary>
    internal int? Rank { get; init; }

    /// <summary>The same column in fewer characters, for a table that is too wide.</summary>
    internal TerminalColumn? Brief { get; init; }

    internal int Width => Cells.Select(cell => DisplayText.Width(cell.Text)).Append(DisplayText.Width(Header)).Max();
}

/// <summary>Lays out a table so that no line is wider than the terminal.</summary>
internal static class TerminalTable
{
    private const int WideGap = 3;
    private const string NoteMark = "  └ ";

    /// <summary>A table of plain texts, whose first line has the headers.</summary>
    /// <param name="optional">Headers, as in <see cref="TerminalLayout{T}.Optional"/>.</param>
    /// <param name="note">The header of a column of sentences.</param>
    internal static string Render(IReadOnlyList<IReadOnlyList<string>> lines, Screen screen, string[] optional, string? note = null) =>
        Render(
            [
                .. lines[0].Select((header, i) =>
                    new TerminalColumn(header, [.. lines.Skip(1).Select(line => new TerminalCell(line.ElementAtOrDefault(i) ?? ""))])
                    {
                        Rank = Array.IndexOf(optional, header) is >= 0 and var rank ? rank : null,
                        Role = header == note ? ColumnRole.Note : ColumnRole.Cell,
                    }),
            ],
            screen);

    internal static string Render(IReadOnlyList<TerminalColumn> all, Screen screen)
    {
        var rows = all.Count == 0 ? 0 : all[0].Cells.Count;
        var filled = all.Where(c => rows == 0 || c.Cells.Any(cell => cell.Text.Length > 0)).Select(Clean).ToList();
        var columns = filled.FindAll(c => c.Role != ColumnRole.Error);
        if (!Fits(columns, TableWidthPlan.Gap, screen))
            columns = columns.ConvertAll(c => c.Brief is { } brief ? c with { Header = brief.Header, Cells = brief.Cells } : c);
        if (!Fits(columns, TableWidthPlan.Gap, screen))
            columns.RemoveAll(c => c.Role == ColumnRole.Note);
        var isNoteInside = columns.Exists(c => c.Role == ColumnRole.Note);
        var below = filled.FindAll(c => c.Role == ColumnRole.Error || (c.Role == ColumnRole.Note && !isNoteInside));
        var gap = Fits(columns, WideGap, screen) ? WideGap : TableWidthPlan.Gap;
        var shown = columns.Zip(TableWidthPlan.Fit([.. columns.Select(c => (c.Width, c.Rank))], screen.Columns))
            .Where(c => c.Second > 0).ToList();

        var text = new StringBuilder();
        WriteRow(column => new(column.Header));
        for (var row = 0; row < rows; row++)
        {
            WriteRow(column => column.Cells[row]);
            foreach (var column in below.Where(c => c.Cells[row].Text.Length > 0))
                WriteNote(text, column.Cells[row], row > 0 ? column.Cells[row - 1].Text : null, screen);
        }

        return text.ToString();

        void WriteRow(Func<TerminalColumn, TerminalCell> cellOf)
        {
            var line = new StringBuilder();
            foreach (var (column, width) in shown)
            {
                var cell = cellOf(column);
                var cut = DisplayText.Shorten(cell.Text, width);
                line.Append(screen.Paint(cut, cell.Severity)).Append(' ', width - DisplayText.Width(cut) + gap);
            }

            text.Append(line.ToString().TrimEnd(' ')).Append('\n');
        }
    }

    /// <param name="above">The text of the row above. A text of several lines is not repeated.</param>
    private static void WriteNote(StringBuilder text, TerminalCell note, string? above, Screen screen)
    {
        var (mark, columns) = (NoteMark, Math.Max(1, screen.Columns - NoteMark.Length));
        foreach (var line in WordWrap.Fit(note.Text == above && DisplayText.Width(note.Text) > columns ? "as above" : note.Text, columns))
        {
            text.Append(screen.Paint(mark + line, note.Severity)).Append('\n');
            mark = new string(' ', NoteMark.Length);
        }
    }

    private static bool Fits(List<TerminalColumn> columns, int gap, Screen screen) =>
        columns.Sum(c => c.Width + gap) - gap <= screen.Columns;

    private static TerminalColumn Clean(TerminalColumn column) => column with
    {
        Header = DisplayText.Clean(column.Header),
        Cells = [.. column.Cells.Select(cell => cell with { Text = DisplayText.Clean(cell.Text) })],
        Brief = column.Brief is { } brief ? Clean(brief) : null,
    };
}
