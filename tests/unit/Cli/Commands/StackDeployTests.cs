using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Cli.Commands.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class StackDeployTests
{
    private const string Distribution =
        """{"Descriptor":{"digest":"sha256:1111111111111111111111111111111111111111111111111111111111111111"}}""";

    private const string DialectLine = "Stack hello has the dialect compose: a service without \"restart\" that exits with 0 stays stopped (web)";

    private const string Nodes = """[{"ID":"node1","Spec":{},"Status":{"State":"ready","Addr":"10.0.0.1"}}]""";

    [Fact]
    public async Task A_deploy_sends_the_whole_stack_at_once_and_waits_until_it_runs()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", "[]").On("GET /tasks", "[]")
            .On("PUT /orch/stacks/hello", """{"Changes":[{"Kind":"network","Name":"hello_default","Id":"n","Action":"created"},{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""")
            .On("GET /nodes", Nodes)
            .OnWatch($$"""{"Services":[{{ListedService.Json}}],"Tasks":[{{ListedService.Task("preparing")}}]}""", $$"""{"Tasks":[{{ListedService.Task("running")}}]}""");
        var ran = await DeployAsync(engine);
        Assert.Equal($"""
            {DialectLine}
            Creating network hello_default
            Creating service hello_web
            hello_web  0/1 running, preparing
            hello_web  1/1 running
            hello_web answers at 10.0.0.1:8080 (on every node)
            hello_web answers at 127.0.0.1:8081 only on the nodes themselves. From another machine: orch forward 8081:hello_web:81

            """, ran.Out);
        Assert.Equal(0, ran.Code);
    }

    [Theory]
    [InlineData(2019, false)]
    [InlineData(2021, true)]
    [InlineData(null, true)]
    public async Task A_deploy_does_not_repeat_a_volume_s_problem_from_before_the_last_change(int? year, bool warns)
    {
        const string Id = "svc1svc1svc1svc1svc1svc1s";
        const string Mounted = """ "web:1","Mounts":[{"Type":"volume","Source":"data","Target":"/d"}]""";
        var service = ListedService.Json.Replace("\"web:1\"", Mounted, StringComparison.Ordinal)
            .Replace("\"Version\"", "\"UpdatedAt\":\"2020-01-01T00:00:00Z\",\"Version\"", StringComparison.Ordinal);
        var used = OwnedVolumeSamples.Data with { Users = [OwnedVolumeSamples.Data.Users[0] with { ServiceId = new(Id) }] };
        var volume = used.Shown() with { Problems = ["lost"], ProblemsSince = year is { } y ? new(y, 1, 1, 0, 0, 0, TimeSpan.Zero) : null };
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{service}]").On("GET /tasks", "[]").On("GET /nodes", Nodes)
            .On("GET /orch/volumes", $"[{OwnedVolumeSamples.Json(volume)}]")
            .On("PUT /orch/stacks/hello", $$"""{"Changes":[{"Kind":"service","Name":"hello_web","Id":"{{Id}}","Action":"updated"}]}""")
            .OnWatch($$"""{"Services":[{{service}}],"Tasks":[{{ListedService.Task("running")}}]}""");
        Assert.Equal(warns, (await DeployAsync(engine)).Error.Contains("WARNING: lost", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(8080, "hello_web is closed by a rule of the node's firewall at 10.0.0.1:8080 (on every node)")]
    [InlineData(22, null)]
    public async Task An_unchanged_deploy_repeats_only_that_a_firewall_closes_a_port(int denied, string? line)
    {
        var description = $$""" "Description":{"DeniedPorts":[{"Protocol":"tcp","First":{{denied}},"Last":{{denied}}}]},"Spec" """;
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{ListedService.Json}]").On("GET /tasks", $"[{ListedService.Task("running")}]")
            .On("GET /nodes", Nodes.Replace("\"Spec\"", description, StringComparison.Ordinal))
            .On("PUT /orch/stacks/hello",
                """{"Plan":{},"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"unchanged"}]}""")
            .OnWatch($$"""{"Services":[{{ListedService.Json}}],"Tasks":[{{ListedService.Task("running")}}]}""");

        var ran = await DeployAsync(engine);

        Assert.Equal((0, line), (ran.Code, ran.Out.Split('\n').SingleOrDefault(text => text.Contains(":808", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task The_progress_is_shown_until_the_stack_runs()
    {
        await using var engine = await FakeEngine.StartAsync();
        var asked = 0;
        engine.On("GET /services", $"[{ListedService.Json}]")
            .On("GET /tasks", (http, _) => http.Response.WriteAsync($"[{ListedService.Task(asked++ < 3 ? "preparing" : "running")}]"))
            .On("PUT /orch/stacks/hello",
                """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""");
        var ran = await DeployAsync(engine);
        Assert.Equal(0, ran.Code);
        Assert.Contains(
            "Creating service hello_web\nhello_web  0/1 running, preparing\nhello_web  1/1 running\n", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deploy_whose_task_fails_for_good_ends_with_its_reason()
    {
        await using var engine = await FakeEngine.StartAsync();
        var service = ListedService.Json.Replace(
            "\"ContainerSpec\"", "\"RestartPolicy\":{\"Condition\":\"none\"},\"ContainerSpec\"", StringComparison.Ordinal);
        engine.On("GET /services", "[]").On("GET /tasks", "[]")
            .On("GET /distribution/web:1/json", Distribution)
            .On("PUT /orch/stacks/hello",
                """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""")
            .OnWatch($$"""{"Services":[{{service}}],"Tasks":[{{ListedService.Task("failed", "shutdown", "task: non-zero exit (1)")}}]}""");
        var ran = await DeployAsync(engine);
        Assert.Equal(
            (1, "hello_web.1: task: non-zero exit (1)\n"
                + "hello_web is DOWN (0/1). There is no earlier version to roll back to. "
                + "To remove the service: orch service rm hello_web\n"),
            (ran.Code, ran.Error));
    }

    [Fact]
    public async Task A_failed_update_ends_with_the_tasks_last_lines_as_text_and_the_way_back()
    {
        await using var engine = await PausedUpdateAsync("task: non-zero exit (3)");
        engine.On("GET /tasks/task1task1task1task1task1t/logs", (http, _) => FramesAsync(http, "starting\n", "FATAL: \e[2Jno URL\n"));
        var ran = await DeployAsync(engine);
        Assert.Equal(
            """
            hello_web: update paused: task: non-zero exit (3)
            Last lines of hello_web.1 (full log: orch service logs task1task1task1task1task1t):
              | starting
              | FATAL: ·[2Jno URL
            hello_web is DOWN (0/1). To roll back: orch service rollback hello_web

            """,
            ran.Error);
        Assert.Equal(1, ran.Code);
    }

    [Fact]
    public async Task The_last_lines_have_the_names_of_stored_variables_for_their_values()
    {
        await using var engine = await PausedUpdateAsync("task: non-zero exit (3)");
        var padding = new string('x', 495);
        engine.On("GET /orch/stacks/hello/env", """{"Env":["PW=new-password","KEY=first line\nsecond line","N=1"]}""").On(
            "GET /tasks/task1task1task1task1task1t/logs",
            (http, _) => FramesAsync(http, "db://app:new-password@db/1\n", "second line\n", $"{padding}new-password\n"));

        var ran = await DeployAsync(engine);

        Assert.Contains($"  | db://app:${{PW}}@db/1\n  | ${{KEY}}\n  | {padding}${{PW}}\n", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_image_gets_the_nearest_name_and_an_unreadable_log_does_not_hide_the_verdict()
    {
        await using var engine = await PausedUpdateAsync("No such image: web:1");
        engine.On("GET /images/json", """[{"Id":"sha256:1","RepoTags":["db:7","web:11"]}]""")
            .On("GET /tasks/task1task1task1task1task1t/logs", """{"message":"its node is down"}""", 503);
        var ran = await DeployAsync(engine);
        Assert.Contains("\nDid you mean web:11?\n", ran.Error, StringComparison.Ordinal);
        Assert.Contains("  | (the log cannot be read: ", ran.Error, StringComparison.Ordinal);
        Assert.EndsWith("To roll back: orch service rollback hello_web\n", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rejection_names_its_node()
    {
        await using var engine = await PausedUpdateAsync("No space left on device", "rejected");
        engine.On("GET /nodes", """[{"ID":"node1","Spec":{},"Description":{"Hostname":"host2"}}]""");
        var ran = await DeployAsync(engine);
        Assert.Contains("device\nThe node host2 rejected hello_web.1.\n", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_names_the_changed_keys_and_deploys_nothing()
    {
        static ServiceSpec Web(char digit, string env) => new()
        {
            Name = "hello_web",
            TaskTemplate = new() { ContainerSpec = new() { Image = $"web:1@sha256:{new string(digit, 64)}", Env = ["A=1", env] } },
        };
        var settings = new ServiceDiff(_ => null).Between(Web('a', "B=2"), Web('b', "C=3"));
        var preview = new StackDryRun
        {
            Changes = [new("network", "hello_back", "n", StackAction.Created), new("service", "hello_web", "s", StackAction.Updated)],
            Plan = new() { Changes = [new("service", "hello_web", StackAction.Updated) { Settings = settings }] },
        };
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/stacks/hello/preview", Encoding.UTF8.GetString(ModelJson.Write(preview)));
        var ran = await DeployAsync(engine, "--dry-run");
        Assert.Equal(
            $"""
            {DialectLine}
            Would create network hello_back
            Would update service hello_web
              image: web:1 (aaaaaaaaaaaa) -> web:1 (bbbbbbbbbbbb)
              environment.C: (not set) -> 3
              environment.B: 2 -> (not set)

            """,
            ran.Out);
        Assert.Equal(0, ran.Code);
        Assert.DoesNotContain(engine.Calls, c => c.Call.StartsWith("PUT", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_dry_run_asks_no_registry_for_an_image_that_the_deploy_would_build()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /networks", "[]").On("POST /orch/stacks/hello/preview", "{}").On("GET /services", "[]")
            .On("GET /images/hello_web:latest/json", """{"message":"No such image"}""", 404);
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "--dry-run", "-c", "-", "hello"], "/", "services: {web: {build: .}}");
        Assert.Equal((0, "A dry run builds nothing: a deploy may also change the image of web\n"), (ran.Code, ran.Error));
        Assert.Equal(
            [
                "GET /orch/stacks/hello", "GET /orch/stacks/hello/env", "GET /orch/whoami", "GET /images/hello_web:latest/json",
                "GET /orch/stacks/hello/mounts", "GET /images/hello_web:latest/json",
                "POST /orch/stacks/hello/preview?unresolved=hello_web&plan=1",
            ],
            engine.Calls.Select(c => c.Call).Where(call => !call.StartsWith("GET /services", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_logs_of_a_stack_are_merged_by_time_and_one_that_fails_does_not_end_the_others()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{Listed("a")},{Listed("b")},{Listed("c")}]")
            .On("GET /services/a/logs", (http, _) => FramesAsync(http, "2026-01-01T00:00:01Z one\n", "2026-01-01T00:00:03Z three"))
            .On("GET /services/b/logs", (http, _) => FramesAsync(http, "2026-01-01T00:00:02Z two\n", "2026-01-01T00:00:04Z four\n"))
            .On("GET /services/c/logs", """{"message":"no log"}""", 500);
        var ran = await engine.RunAsync("stack", "logs", "--raw", "hello");
        Assert.Equal((1, "one\ntwo\nthree\nfour\n"), (ran.Code, ran.Out));
        Assert.StartsWith("c: ", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Following_a_stack_includes_a_service_that_is_added_later()
    {
        await using var engine = await FakeEngine.StartAsync();
        var added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        engine.On("GET /services", $"[{Listed("a")}]")
            .OnWatch($$"""{"Services":[{{Listed("a")}}]}""", $$"""{"Services":[{{Listed("b")}}]}""")
            .On("GET /services/a/logs", (_, _) => added.Task)
            .On("GET /services/b/logs", (http, _) =>
            {
                added.SetResult();
                return FramesAsync(http, "2026-01-01T00:00:02Z late\n");
            });
        var ran = await engine.RunAsync("stack", "logs", "--raw", "--follow", "hello");
        Assert.Equal((0, "late\n"), (ran.Code, ran.Out));
    }

    [Fact]
    public async Task A_file_with_problems_sends_nothing()
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "x"],
            input: "services:\n  a: {imagee: x}\n  b: {image: y, ports: [zzz]}\n");
        Assert.Equal(1, ran.Code);
        Assert.Equal("stdin:2:7: unknown key 'imagee' in services.a, did you mean 'image'?\nstdin:3:25: services.b.ports: 'zzz' is not a port: a port is a whole number from 1 to 65535\n", ran.Error);
        Assert.Equal(["GET /orch/stacks/x"], engine.Calls.Select(call => call.Call));
    }

    [Fact]
    public async Task Every_problem_of_a_refused_stack_is_reported()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /tasks", "[]").On("GET /services", "[]")
            .On("GET /distribution/y:latest/json", Distribution)
            .On("PUT /orch/stacks/x",
                """{"message":"two","Problems":[{"Where":"services.a","Message":"one"},{"Where":"networks.b","Message":"two"}]}""", 400);
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "x"], input: "services: {a: {image: y}}");
        Assert.Equal((1, "services.a: one\nnetworks.b: two\n"), (ran.Code, ran.Error));
    }

    private static Task<CliResult> DeployAsync(FakeEngine engine, params string[] flags) => Run.OrchAsync(
        ["-H", "unix://" + engine.Socket, "stack", "deploy", .. flags, "-c", "-", "hello"], "/", "services: {web: {image: 'web:1'}}",
        ("ORCH_MONITOR", "1s"));

    private static string Listed(string name) => $$"""{"ID":"{{name}}","Spec":{"Name":"{{name}}"} }""";

    private static async Task<FakeEngine> PausedUpdateAsync(string error, string state = "failed")
    {
        var service = ListedService.Json.Replace(
            "\"Endpoint\"", """ "PreviousSpec":{},"UpdateStatus":{"State":"paused","Message":"update paused"},"Endpoint" """,
            StringComparison.Ordinal);
        var task = ListedService.Task(state, "shutdown", error)
            .Replace("\"Timestamp\"", """ "ContainerStatus":{"ContainerID":"c"},"Timestamp" """, StringComparison.Ordinal);
        return (await FakeEngine.StartAsync()).On("GET /services", "[]").On("GET /tasks", "[]")
            .On("GET /distribution/web:1/json", Distribution)
            .On("PUT /orch/stacks/hello",
                """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"updated"}]}""")
            .OnWatch($$"""{"Services":[{{service}}],"Tasks":[{{task}}]}""");
    }

    private static async Task FramesAsync(HttpContext http, params string[] lines)
    {
        foreach (var line in lines)
        {
            byte[] frame = [1, 0, 0, 0, 0, 0, (byte)(line.Length / 256), (byte)(line.Length % 256), .. Encoding.ASCII.GetBytes(line)];
            await http.Response.Body.WriteAsync(frame);
        }
    }
}
