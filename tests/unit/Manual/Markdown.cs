namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The parts of the generated pages.</summary>
internal static class Markdown
{
    /// <summary>The first lines of a page, with a comment that only its source shows.</summary>
    internal static string Title(string title) =>
        $"# {title}\n\n<!-- Generated from the code. To write it again: {ReferenceTests.WriteCommand} -->\n\n";

    /// <summary>Empty without rows. The cells are Markdown.</summary>
    internal static string Table(string[] heads, IEnumerable<string[]> rows)
    {
        var body = string.Concat(rows.Select(Row));
        return body.Length == 0 ? "" : $"{Row(heads)}{Row([.. heads.Select(_ => "---")])}{body}\n";
    }

    /// <summary>Plain text of the program, such as a flag's help, as Markdown on one line.</summary>
    internal static string Escape(string? text) =>
        string.Concat((text ?? "").ReplaceLineEndings(" ").Select(c => c is '\\' or '*' or '<' or '`' or '[' ? $"\\{c}" : $"{c}"));

    internal static string CodeList(IEnumerable<string> words) => string.Join(", ", words.Select(word => $"`{word}`"));

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |\n";
}
