using System.Collections.Immutable;
using System.Text;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Cli.Commands.Top.SnapshotBuilder;

namespace Orchestrator.Tests.Unit.Cli.Commands.Top;

public sealed class TopScreenTests
{
    private static readonly ClusterSnapshot Shop = Snapshot(
        [Node("one"), Node("two", NodeState.Down)],
        [Service("db", 1, 1), Service("web", 1, 2), .. Enumerable.Range(10, 30).Select(i => Service($"x{i}", 1, 1))],
        Task("db", 1, TaskState.Running), Task("web", 1, TaskState.Running), Task("web", 2, TaskState.Failed, error: "exit code 1"));

    private static readonly Dictionary<NodeId, NodeLoad> Loads = new() { [new("one-id")] = new(Cpus: 1.5, Memory: 2L << 30) };

    private TopModel model = new(new(), OverviewPlan.Build(Shop, Loads, Now), Notice: null, Log: []);

    private (ImmutableArray<TopLine> Lines, TopViewport Shown) Draw(int rows = 24, int columns = 80) =>
        TopScreenPlan.Draw(model, rows, columns, Now);

    private string[] Screen(int rows = 24, int columns = 80) => [.. Draw(rows, columns).Lines.Select(l => l.Text)];

    private TopScreenTests Press(string keys)
    {
        foreach (var key in TopKey.Read(Encoding.UTF8.GetBytes(keys)))
            model = model with { View = TopKeyPlan.Press(model.View, key, Draw().Shown) };
        return this;
    }

    [Fact]
    public void The_first_page_shows_failures_nodes_and_services()
    {
        var screen = Screen();
        Assert.Equal("orch top  1/2 nodes ready   32/33 tasks running   32 services, 1 failing", screen[0]);
        Assert.Equal("> two          2m     the node is down: the managers no longer hear from it", screen[3]);
        Assert.Equal("  web.2        1m     exit code 1", screen[4]);
        Assert.Equal("  NODES (2)  STATE  ROLE    TASKS  CPU  MEMORY  CPU RESERVED  MEMORY RESERVED", screen[6]);
        Assert.Equal("  two        down   worker  0      0%   0%      0 of 4        0B of 8GiB", screen[7]);
        Assert.Equal("  one        ready  worker  2      38%  25%     0 of 4        0B of 8GiB", screen[8]);
        Assert.StartsWith("  SERVICES (32)", screen[10], StringComparison.Ordinal);
        Assert.StartsWith("  web            1/2", screen[11], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(24, 80)]
    [InlineData(60, 200)]
    [InlineData(10, 30)]
    [InlineData(3, 8)]
    [InlineData(1, 1)]
    public void Every_page_fits_every_terminal(int rows, int columns)
    {
        foreach (var keys in (string[])["", "\r", "l", "?", "\e[F\r", "/web"])
        {
            model = model with { View = new(), Log = ["a long line of a log: " + new string('x', 300)] };
            Press(keys);
            var (lines, _) = Draw(rows, columns);
            Assert.Equal(rows, lines.Length);
            Assert.All(lines, l => Assert.InRange(DisplayText.Width(l.Text), 0, columns));
        }
    }

    [Fact]
    public void The_selection_stays_with_its_row_when_others_come()
    {
        Press("\t\t");
        Assert.StartsWith("> web", Draw().Lines.Single(l => l.IsSelected).Text, StringComparison.Ordinal);
        model = model with { Overview = OverviewPlan.Build(Shop with { Services = [.. Shop.Services, Service("a", 0, 1)] }, Loads, Now) };
        Assert.StartsWith("> web", Draw().Lines.Single(l => l.IsSelected).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_of_many_rows_can_be_reached()
    {
        Press("\e[F");
        Assert.StartsWith("> x39", Draw().Lines.Single(l => l.IsSelected).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_filter_finds_services_by_their_nodes_and_nodes_by_their_services()
    {
        Assert.Equal(["two", "web.2"], Draw().Shown.Tables[0].Rows.Select(r => r.Cells[0]));
        Assert.Equal(["one", "db"], Press("/db\r").Draw().Shown.Rows.Select(r => r.Cells[0]));
        Assert.Equal(["one", "web", "db"], Press("\e/one\r").Draw().Shown.Rows.Select(r => r.Cells[0]));
    }

    [Fact]
    public void Enter_leads_from_a_service_to_a_task_to_its_log_and_escape_back()
    {
        Press("\t\t\r");
        Assert.Equal("Service web", Screen()[0]);
        Assert.Equal("> web.2      one   failed   1m     exit code 1", Screen()[3]);
        Press("\r");
        Assert.Equal("Log of web.2", Screen()[0]);
        Press("\e\e");
        Assert.StartsWith("orch top", Screen()[0], StringComparison.Ordinal);
        Assert.StartsWith("> web", Draw().Lines.Single(l => l.IsSelected).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_follows_its_end_until_the_user_moves_up()
    {
        Press("\t\tl");
        model = model with { Log = [.. Enumerable.Range(1, 50).Select(i => $"line {i}")] };
        Assert.Equal("line 50", Screen()[22]);
        Press("\e[A\e[A");
        Assert.Equal("line 48", Screen()[22]);
        Press("\e[H\e[B");
        Assert.Equal("line 2", Screen()[2]);
        Press("\e[F");
        Assert.Equal("line 50", Screen()[22]);
    }

    [Fact]
    public void Users_text_cannot_reach_the_terminal_as_a_command()
    {
        var snapshot = Snapshot(
            services: [Service("w\e[2Jeb", 0, 1)],
            tasks: Task("w\e[2Jeb", 1, TaskState.Failed, error: "\e]0;title\a"));
        model = model with { Overview = OverviewPlan.Build(snapshot, Loads, Now) };
        Assert.DoesNotContain('\e', string.Concat(Screen()));
        Assert.DoesNotContain('\e', string.Concat(Press("\t\t\r").Screen()));
        Assert.DoesNotContain('\e', TopScreenPlan.Print(model.Overview!, Now));
    }

    [Fact]
    public void Lines_are_divided_by_need()
    {
        Assert.Equal([1, 3, 13], TopScreenPlan.Share([1, 3, 40], 17));
        Assert.Equal([5, 6, 6], TopScreenPlan.Share([20, 30, 40], 17));
    }
}
