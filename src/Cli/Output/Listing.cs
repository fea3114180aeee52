using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Output;

/// <summary>One field of a listing: its name in templates, its header in tables, and its text for a row.</summary>
internal sealed record Column<T>(string Field, string Header, Func<T, string> Text)
{
    /// <summary>In templates and JSON, the texts <c>true</c> and <c>false</c> are booleans.</summary>
    internal bool IsBoolean { get; init; }

    /// <summary>The text that tables show instead; null: the same as in templates.</summary>
    internal Func<T, string>? InTable { get; init; }

    /// <summary>The text in the default table on a terminal; null: the same as in other tables.</summary>
    internal Func<T, string>? OnTerminal { get; init; }

    /// <summary>The colour on a terminal.</summary>
    internal Func<T, Severity>? Severity { get; init; }

    /// <summary>A shorter header for a narrow terminal.</summary>
    internal string? BriefHeader { get; init; }

    /// <summary>Shortens the text for a narrow terminal, without a loss of meaning.</summary>
    internal Func<string, string>? Brief { get; init; }
}

/// <summary>Prints rows as a table, as JSON lines or through a template.</summary>
/// <param name="Shown">The fields of the default table, in order.</param>
internal sealed record Listing<T>(IReadOnlyList<Column<T>> Columns, IReadOnlyList<string> Shown)
{
    internal TerminalLayout<T> Terminal { get; init; } = new();

    /// <summary>Shows another column, too.</summary>
    /// <param name="position">The number of columns before it.</param>
    internal Listing<T> Showing(string column, int position) =>
        this with { Shown = [.. Shown.Take(position), column, .. Shown.Skip(position)] };

    /// <summary>
    /// Renders the rows in the format of the flag <c>--format</c>. Null, an empty format and <c>table</c> give the default table.
    /// The fields are escaped in tables and on a terminal. A script that gives a template gets them as they are.
    /// </summary>
    /// <exception cref="TemplateException">The template is not valid or names a field that the rows do not have.</exception>
    internal string Render(IEnumerable<T> rows, string? format, bool isTerminal = false)
    {
        if (format is null or "" or "table")
            return TextTable.Render([Header(), .. rows.Select(r => (IReadOnlyList<string>)[.. Shown.Select(f => Cell(f, r))])]);
        if (format == "json")
            format = "{{json .}}";
        var asTable = format.StartsWith("table ", StringComparison.Ordinal);
        var template = Template.Parse((asTable ? format[6..] : format)
            .Replace("\\t", "\t", StringComparison.Ordinal).Replace("\\n", "\n", StringComparison.Ordinal));
        if (asTable)
        {
            var lines = rows.Select(r => template.Render(Json(c => Cell(c, r)))).Prepend(template.Render(Json(c => c.Header)));
            return TextTable.Render([.. lines.Select(l => (IReadOnlyList<string>)l.Split('\t'))]);
        }

        if (format == "{{json .}}") // JSON has escapes of its own, so its fields stay exact
            return string.Concat(rows.Select(r => template.Render(Json(c => c.Text(r)), ControlCharacters.Escape) + "\n"));
        return string.Concat(
            rows.Select(r => template.Render(Json(c => isTerminal ? ControlCharacters.Escape(c.Text(r)) : c.Text(r))) + "\n"));
    }

    /// <summary>Renders the default table: fitted to the screen, or without one as scripts read it.</summary>
    internal string RenderTable(IEnumerable<T> rows, Screen? screen)
    {
        if (screen is null)
            return Render(rows, format: null);
        var all = rows.ToList();
        return TerminalTable.Render(
            [.. Shown.Select(f => Columns.First(c => c.Field == f)).Concat(Terminal.Extra).Select(c => ForTerminal(c, all))], screen);
    }

    private TerminalColumn ForTerminal(Column<T> column, List<T> rows)
    {
        var (isError, text) = (Terminal.Errors.Contains(column.Field), column.OnTerminal ?? column.InTable ?? column.Text);
        var cells = rows.ConvertAll(row => new TerminalCell(
            isError
                ? TimeText.Round(ErrorText.Simplify(text(row).ReplaceLineEndings(" ")), TimeZoneInfo.Local, now: null)
                : ControlCharacters.Escape(text(row)),
            column.Severity?.Invoke(row) ?? (isError ? Severity.Bad : Severity.Plain)));
        return new(column.Header, cells)
        {
            Role = isError ? ColumnRole.Error : Terminal.Sentences.Contains(column.Field) ? ColumnRole.Note : ColumnRole.Cell,
            Rank = Terminal.Optional.Contains(column.Field) ? Terminal.Optional.TakeWhile(f => f != column.Field).Count() : null,
            Brief = new(
                column.BriefHeader ?? column.Header,
                column.Brief is { } brief ? cells.ConvertAll(cell => cell with { Text = brief(cell.Text) }) : cells),
        };
    }

    private List<string> Header() => [.. Shown.Select(f => Columns.First(c => c.Field == f).Header)];

    private string Cell(string field, T row) => Cell(Columns.First(c => c.Field == field), row);

    private static string Cell(Column<T> column, T row) => ControlCharacters.Escape((column.InTable ?? column.Text)(row));

    private JsonElement Json(Func<Column<T>, string> text)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream))
        {
            writer.WriteStartObject();
            foreach (var column in Columns.OrderBy(c => c.Field, StringComparer.Ordinal))
            {
                if (column.IsBoolean && bool.TryParse(text(column), out var value))
                    writer.WriteBoolean(column.Field, value);
                else
                    writer.WriteString(column.Field, text(column));
            }

            writer.WriteEndObject();
        }
        using var json = JsonDocument.Parse(Encoding.UTF8.GetString(stream.ToArray()));
        return json.RootElement.Clone();
    }
}
