using System.Text;
using Orchestrator.Cli.Commands.Containers;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The same commands on a terminal and through a pipe.</summary>
public sealed class TerminalOutputTests
{
    private const string Error = "task: non-zero exit (137): out of memory, the limit was reached";

    [Theory]
    [InlineData("service ls",
        "ID             NAME        MODE         REPLICAS   IMAGE     PORTS\n"
        + "svc1svc1svc1   hello_web   replicated   1/1        web:1     *:8080->80/tcp, 127.0.0.1:8081->81/tcp\n")]
    [InlineData("stack ls", "NAME      SERVICES\nhello     1\n")]
    [InlineData("stack ls --format json", """{"Name":"hello","Services":"1"}""" + "\n")]
    [InlineData("node ls",
        "ID        HOSTNAME   STATUS    AVAILABILITY   MANAGER STATUS   ENGINE VERSION\n"
        + "node1 *   host1      Ready     Active                          \n")]
    [InlineData("stack ps hello",
        "ID             NAME          IMAGE     NODE      DESIRED STATE   CURRENT STATE        ERROR                              PORTS\n"
        + "task1task1ta   hello_web.1   web:1     host1     Shutdown        Failed 5 hours ago   \"task: non-zero exit (137): ou…\"   \n")]
    public async Task A_pipe_gets_dockers_table_whatever_the_environment_says(string command, string table)
    {
        await using var engine = await StartAsync();
        var ran = await Run.OrchAsync(["-H", engine.Socket, .. command.Split(' ')], environment: [("COLUMNS", "40"), ("TERM", "xterm")]);
        Assert.Equal(new CliResult(0, table, ""), ran);
    }

    [Theory]
    [InlineData("stack ps --no-trunc hello")]
    [InlineData("stack ps -q hello")]
    [InlineData("stack ps --format table hello")]
    [InlineData("stack ps --format json hello")]
    [InlineData("stack ps --format {{.Error}} hello")]
    [InlineData("stack ls --format table")]
    [InlineData("service ls -q")]
    [InlineData("node ls --format table")]
    public async Task A_chosen_format_is_the_same_on_a_terminal(string command)
    {
        await using var engine = await StartAsync();
        string[] args = ["-H", engine.Socket, .. command.Split(' ')];
        var piped = await Run.OrchAsync(args);
        Assert.Equal(0, piped.Code);
        Assert.Equal(piped, await Run.OnTerminalAsync(40, args));
    }

    [Fact]
    public async Task A_terminal_gets_the_whole_error_of_a_task()
    {
        await using var engine = await StartAsync();
        Assert.Equal(
            """
            ID            NAME         IMAGE  NODE   DESIRED STATE  CURRENT STATE
            task1task1ta  hello_web.1  web:1  host1  Shutdown       Failed 5 hours ago
              └ out of memory: killed at its memory limit

            """,
            (await engine.RunOnTerminalAsync(76, "stack", "ps", "hello")).Out);
    }

    [Fact]
    public async Task A_task_on_a_node_that_is_down_is_not_shown_as_running()
    {
        await using var engine = (await StartAsync("down")).On("GET /tasks", $"[{ListedService.Task("running")}]");
        Assert.EndsWith(
            "Unknown\n  └ its node host1 is down\n", (await engine.RunOnTerminalAsync(80, "stack", "ps", "hello")).Out,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_of_stacks_shows_which_one_fails_and_why()
    {
        await using var engine = await StartAsync();
        engine.On(
            "GET /orch/problems",
            $$"""{"Problems":[{"Code":"TaskOutOfMemory","Subject":"hello_web","Stack":"hello","Arguments":{"slot":"1"},"Message":"{{Error}}"}]}""");
        engine.On("GET /orch/stacks", """[{"Name":"hello","DeployState":"migrating"}]""");
        var lines = (await engine.RunOnTerminalAsync(100, "stack", "ls")).Out.Split('\n');
        Assert.Matches("^hello +1 +1/1 +failing ", lines[1]);
        Assert.Equal("  └ hello_web.1: out of memory: killed at its memory limit", lines[2]);
        engine.On("GET /orch/problems", "{}");
        Assert.Matches("hello +1 +1/1 +migrating", (await engine.RunOnTerminalAsync(100, "stack", "ls")).Out);
    }

    [Theory]
    [InlineData("TERM", "xterm", true)]
    [InlineData("NO_COLOR", "", true)]
    [InlineData("NO_COLOR", "1", false)]
    [InlineData("TERM", "dumb", false)]
    public async Task States_have_colours_unless_the_user_or_the_terminal_objects(string name, string value, bool hasColours)
    {
        await using var engine = await StartAsync("down");
        var ran = await Run.OnTerminalAsync(80, ["-H", engine.Socket, "node", "ls"], (name, value));
        Assert.Equal((hasColours, hasColours), (ran.Out.Contains("\e[31mDown\e[0m"), ran.Out.Contains('\e')));
    }

    [Fact]
    public async Task A_service_that_has_completed_says_so()
    {
        await using var engine = (await StartAsync()).On("GET /services", $"[{ListedService.Json}]"
            .Replace("\"RunningTasks\":1,\"DesiredTasks\":1", "\"CompletedTasks\":1"));
        Assert.Contains(" 1/1 completed ", (await engine.RunOnTerminalAsync(100, "service", "ls")).Out, StringComparison.Ordinal);
        Assert.Contains(" 0/0 (1 completed) ", (await engine.RunAsync("service", "ls")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_shows_beside_what_scripts_read()
    {
        const string Line = "Stack hello is stopped (hello_web). To start it: orch stack start hello\n";
        await using var engine = (await StartAsync()).On("GET /services", $"[{{\"IsStopped\":true,{ListedService.Json.TrimStart()[1..]}]")
            .On("GET /tasks", "[]");
        Assert.Equal(new CliResult(0, "NAME      SERVICES\nhello     1\n", Line), await engine.RunAsync("stack", "ls"));
        Assert.Equal(new CliResult(1, "", $"nothing found in stack: hello\n{Line}"), await engine.RunAsync("stack", "ps", "hello"));
    }

    [Fact]
    public async Task A_manager_without_backups_says_so_on_a_terminal()
    {
        await using var engine = (await StartAsync()).On("GET /orch/health", "{}")
            .On("GET /info", """{"Swarm":{"NodeID":"node1","Cluster":{"ID":"c","Spec":{}}}}""");
        Assert.Contains("makes no backups", (await engine.RunOnTerminalAsync(80, "info")).Error, StringComparison.Ordinal);
        Assert.Equal("", (await engine.RunAsync("info")).Error);
        engine.On("GET /orch/health", """{"Backups":{}}""");
        Assert.Equal("", (await engine.RunOnTerminalAsync(80, "info")).Error);
    }

    [Fact]
    public void Only_the_first_output_of_an_exec_can_be_its_failure_to_start()
    {
        const string Failure =
            "OCI runtime exec failed: exec failed: unable to start container process: the container has ended: unknown\r\n";
        using var output = new MemoryStream();
        using var stream = new ExecErrorStream(output);
        stream.Write(Encoding.UTF8.GetBytes(Failure));
        stream.Write(Encoding.UTF8.GetBytes(Failure));
        Assert.Equal($"Error: the container has ended\r\n{Failure}", Encoding.UTF8.GetString(output.ToArray()));
    }

    private static async Task<FakeEngine> StartAsync(string nodeState = "ready")
    {
        var failed = ListedService.Task("failed", "shutdown", Error)
            .Replace("2020-01-01T00:00:00Z", $"{TimeProvider.System.GetUtcNow().AddHours(-5):O}");
        return (await FakeEngine.StartAsync()).On("GET /services", $"[{ListedService.Json}]").On("GET /tasks", $"[{failed}]")
            .On("GET /info", """{"Swarm":{"NodeID":"node1"}}""")
            .On("GET /nodes", $$$"""[{"ID":"node1","Spec":{},"Description":{"Hostname":"host1"},"Status":{"State":"{{{nodeState}}}"}}]""");
    }
}
