using Orchestrator.Cli.Output;

namespace Orchestrator.Tests.Unit.Cli.Output;

public sealed class TerminalTableTests
{
    private static readonly Listing<string[]> Tasks = new(
        [
            new("ID", "ID", r => r[0]),
            new("Name", "NAME", r => r[1]),
            new("Image", "IMAGE", r => r[2]),
            new("State", "STATE", r => r[3]) { Brief = Humanized.Abbreviate, Severity = _ => Severity.Good },
            new("Error", "ERROR", r => r[4]),
            new("Ports", "PORTS", _ => ""),
        ],
        ["ID", "Name", "Image", "State", "Error", "Ports"])
    {
        Terminal = new() { Optional = ["Image", "ID"] },
    };

    private static readonly string[][] Rows =
    [
        ["0123456789ab", "web.1", "registry.example/team/web:7", "Up 3 minutes", ""],
        ["ba9876543210", "数据库.1", "db:1", "Up About an hour", "the disk of the node is full, so nothing can be written"],
    ];

    [Fact]
    public void An_empty_column_is_left_out_and_an_error_gets_its_own_line() => Assert.Equal(
        """
        ID             NAME       IMAGE                         STATE
        0123456789ab   web.1      registry.example/team/web:7   Up 3 minutes
        ba9876543210   数据库.1   db:1                          Up About an hour
          └ the disk of the node is full, so nothing can be written

        """,
        Render(80));

    [Fact]
    public void Times_are_abbreviated_before_the_least_useful_column_is_shortened() => Assert.Equal(
        """
        ID            NAME      IMAGE              STATE
        0123456789ab  web.1     registry…am/web:7  Up 3m
        ba9876543210  数据库.1  db:1               Up 1h
          └ the disk of the node is full, so nothing can
            be written

        """,
        Render(48));

    [Fact]
    public void The_least_useful_column_goes_first_and_an_id_is_never_cut()
    {
        Assert.StartsWith("ID            NAME      STATE\n0123456789ab  web.1     Up 3m\n", Render(40), StringComparison.Ordinal);
        Assert.StartsWith("NAME      STATE\n", Render(28), StringComparison.Ordinal);
    }

    [Fact]
    public void No_line_is_wider_than_the_terminal_whatever_the_cells_hold()
    {
        string[] texts = ["", "a", new('x', 300), "日本語の名前がとても長いサービス", "e\u0301e\u0301e\u0301 🙂🙂🙂🙂🙂", "a\nb\t\e[2J\u202e", "x y z"];
        string[][] rows = [.. texts.Select((_, i) => Enumerable.Range(i, 5).Select(at => texts[at % texts.Length]).ToArray())];
        for (var columns = 8; columns <= 200; columns++)
        {
            var table = Tasks.RenderTable(rows, new(columns, HasColours: false));
            Assert.DoesNotContain('\e', table);
            Assert.All(table.Split('\n'), line => Assert.InRange(DisplayText.Width(line), 0, columns));
        }
    }

    [Fact]
    public void Colours_do_not_move_the_columns()
    {
        var coloured = Tasks.RenderTable(Rows, new(80, HasColours: true));
        Assert.Contains("\e[32mUp 3 minutes\e[0m\n", coloured, StringComparison.Ordinal);
        Assert.Equal(Render(80), coloured.Replace("\e[32m", "").Replace("\e[31m", "").Replace("\e[0m", ""));
    }

    [Fact]
    public void A_sentence_moves_below_its_row_only_if_the_table_is_too_wide()
    {
        string[][] lines = [["PID", "CMD"], ["1", "sh -c sleep 1000"]];
        Assert.Equal("PID   CMD\n1     sh -c sleep 1000\n", TerminalTable.Render(lines, new(40, HasColours: false), [], "CMD"));
        Assert.Equal("PID\n1\n  └ sh -c sleep 1000\n", TerminalTable.Render(lines, new(20, HasColours: false), [], "CMD"));
    }

    [Fact]
    public void A_long_error_is_not_repeated() => Assert.EndsWith(
        "Up 1h\n  └ as above\n", Tasks.RenderTable([Rows[1], Rows[1]], new(40, HasColours: false)), StringComparison.Ordinal);

    [Fact]
    public void A_table_without_rows_keeps_its_headers() =>
        Assert.Equal("ID   NAME   IMAGE   STATE   PORTS\n", Tasks.RenderTable([], new(80, HasColours: true)));

    private static string Render(int columns) => Tasks.RenderTable(Rows, new(columns, HasColours: false));
}
