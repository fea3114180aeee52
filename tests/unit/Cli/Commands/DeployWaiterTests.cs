using Microsoft.AspNetCore.Http;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class DeployWaiterTests
{
    private const string Web = """{"Name":"hello_web","ID":"svc1svc1svc1svc1svc1svc1s"}""";
    private const string Begun = "\"StartedAt\":\"2026-01-01T12:00:00Z\"";

    private const string Accepted =
        """{"DeployID":7,"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"unchanged"}]}""";

    private static readonly string Migrating = Deploy(7, "migrating", Step("migrating"), """{"State":"updating"}""");

    [Fact]
    public async Task A_failed_migration_ends_with_its_reason_and_offers_no_rollback()
    {
        var failure = Step("migrating", ""","Failure":{"Message":"hello_web: task: non-zero exit (1)"}""");
        await using var engine = await StartAsync($"[{Migrating}]", $"[{Deploy(7, "failed", failure, """{"State":"updating"}""")}]");
        var ran = await DeployAsync(engine);
        Assert.Contains("Running migration hello_web\n", ran.Out, StringComparison.Ordinal);
        Assert.Equal(
            (1, "hello_web: task: non-zero exit (1)\n"
                + "The deploy of hello has failed while migrating. No service was changed: version 3 is still running.\n"),
            (ran.Code, ran.Error));
    }

    [Fact]
    public async Task The_output_of_a_migration_has_the_name_of_a_stored_variable_for_its_value()
    {
        const string Ended = """
            [{"ID":"task1","ServiceName":"hello_web","Version":{"Index":7},"Spec":{"ContainerSpec":{"Image":"web:1"}},
              "Status":{"State":"complete","ContainerStatus":{"ContainerID":"c1"}}}]
            """;
        await using var engine = await StartAsync($"[{Deploy(7, "done", Step("migrating"), Step("updating"))}]");
        var asked = 0;
        byte[] frame = [1, 0, 0, 0, 0, 0, 0, 18, .. "with new-password\n"u8];
        engine.On("GET /orch/stacks/hello/env", """{"Env":["PW=new-password"]}""")
            .On("GET /tasks", (http, _) => http.Response.WriteAsync(asked++ == 0 ? "[]" : Ended))
            .On("GET /tasks/task1/logs", (http, _) => http.Response.Body.WriteAsync(frame).AsTask());

        Assert.Contains("hello_web | with ${PW}\n", (await DeployAsync(engine)).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_migration_names_the_new_services_that_were_not_started_for_it()
    {
        var failure = Step("migrating", ""","Failure":{"Message":"hello_web: task: non-zero exit (1)"}""");
        await using var engine = await StartAsync($"[{Deploy(7, "failed", failure, """{"State":"updating"}""")}]");
        engine.On(
            "PUT /orch/stacks/hello", Accepted.Replace("]}", """,{"Kind":"service","Name":"hello_db","Id":"db","Action":"created"}]}"""));
        Assert.Contains(
            "The migration ran before hello_db had started. If it needs one of them, add that service to the migration's depends_on.\n",
            (await DeployAsync(engine)).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hello_api", "hello_db", true, false)]
    [InlineData("hello_api", "hello_cache", true, true)]
    [InlineData("hello_*", "hello_db", false, true)]
    public async Task A_migration_that_its_dependency_refuses_is_sent_to_allow_and_not_to_depends_on(
        string allowed, string needed, bool namesAllow, bool namesDependsOn)
    {
        var failure = Step("migrating", ""","Failure":{"Service":"hello_web","Message":"hello_web: task: non-zero exit (1)"}""");
        await using var engine = await StartAsync($"[{Deploy(7, "failed", failure, """{"State":"updating"}""")}]");
        var created = Accepted.Replace("]}", """,{"Kind":"service","Name":"hello_api","Id":"api","Action":"created"}]}""");
        engine.On("PUT /orch/stacks/hello", created).On("GET /services", $$"""
            [{"ID":"db","Spec":{"Name":"hello_db","TaskTemplate":{},"Orch":{"Allow":["{{allowed}}"]} } },
             {"ID":"web","Spec":{"Name":"hello_web","TaskTemplate":{},"Orch":{"DependsOn":[{"Service":"{{needed}}"}]} } }]
            """);

        var error = (await DeployAsync(engine)).Error;

        Assert.Equal(
            (namesAllow, namesDependsOn),
            (error.Contains("x-orch.allow", StringComparison.Ordinal), error.Contains("depends_on", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_deploy_that_was_rolled_back_fails_although_all_services_run()
    {
        var failed = Step("updating", ""","Failure":{"Message":"hello_web: task: non-zero exit (1)"}""");
        await using var engine = await StartAsync(
            $"[{Deploy(7, "rolling_back", failed, Step("rolling_back"))}]", $"[{Deploy(7, "rolled_back", failed, Step("rolling_back"))}]");
        var ran = await DeployAsync(engine);
        Assert.Equal(
            (1, "hello_web: task: non-zero exit (1)\n" // when the rollback begins, and again among the last lines
                + "hello_web: task: non-zero exit (1)\nThe deploy of hello has failed, and all services were rolled back to version 3.\n"),
            (ran.Code, ran.Error));
    }

    [Fact]
    public async Task An_automatic_rollback_names_the_volume_of_the_migration_that_it_skips()
    {
        const string Held = """
            [{"ID":"svc1svc1svc1svc1svc1svc1s","Migration":{"Hold":"completed"},"Spec":{"Name":"hello_collect",
              "TaskTemplate":{"ContainerSpec":{"Image":"web:1","Mounts":[{"Type":"volume","Source":"hello_static","Target":"/s"}]}}}}]
            """;
        var failed = Step("updating", ""","Failure":{"Message":"hello_web: task: non-zero exit (1)"}""");
        await using var engine = await StartAsync($"[{Deploy(7, "rolled_back", Step("migrating"), failed, Step("rolling_back"))}]");
        engine.On("GET /services", (http, _) =>
            http.Response.WriteAsync($"{http.Request.Query["filters"]}".Contains("\"id\"", StringComparison.Ordinal) ? Held : "[]"));
        Assert.Contains(
            "stay in volume hello_static. To run it with this version: orch service restart hello_collect\n",
            (await DeployAsync(engine)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_deploy_names_the_first_and_is_sent_again_when_that_has_ended()
    {
        var done = Deploy(7, "done", Step("updating"));
        await using var engine = await StartAsync($"[{Migrating}]", $"[{done}]");
        var requests = 0;
        engine.On("PUT /orch/stacks/hello", (http, _) =>
        {
            http.Response.StatusCode = requests++ == 0 ? 409 : 200;
            return http.Response.WriteAsync(
                requests > 1 ? Accepted : """{"message":"held","Problems":[{"Where":"","Message":"held","Member":"Deploy"}]}""");
        });
        var ran = await DeployAsync(engine);
        Assert.Equal(
            (0, "Waiting for the deploy by alice of 2026-01-01 12:00:00 UTC (migrating: hello_web); "
                + "to end the migration, run \"orch service run --cancel hello_web\".\n", 2),
            (ran.Code, ran.Error, requests));
        Assert.Matches(@"&waited=\d+ms", engine.Calls.FindLast(call => call.Call.StartsWith("PUT", StringComparison.Ordinal)).Call);
    }

    [Fact]
    public async Task A_wait_outlasts_an_election_and_learns_its_result_although_another_deploy_has_followed()
    {
        var followed = $"[{Deploy(9, "updating", Step("updating"))},{Deploy(7, "done", Step("updating"))}]";
        await using var engine = await StartAsync($"[{Migrating}]", null, followed);
        var ran = await DeployAsync(engine);
        Assert.Equal((0, "The manager is not responding. The deploy continues; retrying.\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task A_wait_takes_the_deploy_s_state_from_the_watch()
    {
        var updating = Deploy(7, "updating", Step("updating"));
        await using var engine = await StartAsync($"[{updating}]");
        engine.OnWatch(
            $$"""{"Services":[{{ListedService.Json}}],"Tasks":[{{ListedService.Task("running")}}],"Deploys":[{{updating}}]}""",
            $$"""{"Deploys":[{{Deploy(7, "done", Step("updating"))}}]}""");

        var ran = await DeployAsync(engine);

        Assert.Equal((0, ""), (ran.Code, ran.Error));
        Assert.Contains(engine.Calls, call => call.Call.EndsWith("&deploys=hello", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_watch_that_has_no_deploy_any_more_ends_the_wait()
    {
        await using var engine = await StartAsync($"[{Migrating}]");
        engine.OnWatch($$"""{"Services":[{{ListedService.Json}}],"Deploys":[]}""");
        Assert.Contains("stack hello was removed while waiting for it", (await DeployAsync(engine)).Error, StringComparison.Ordinal);
    }

    private static string Step(string state, string more = "") => $$"""{"State":"{{state}}","Services":[{{Web}}],{{Begun}}{{more}}}""";

    private static string Deploy(int id, string state, params string[] steps) =>
        $$"""{"ID":{{id}},"State":"{{state}}","By":"alice","PreviousVersion":3,{{Begun}},"Steps":[{{string.Join(',', steps)}}]}""";

    /// <param name="lists">The responses about the deploys, of which the last is repeated. Null: there is no leader.</param>
    private static async Task<FakeEngine> StartAsync(params string?[] lists)
    {
        var (engine, next) = (await FakeEngine.StartAsync(), 0);
        return engine.On("GET /services", "[]").On("GET /tasks", "[]").On("GET /nodes", "[]").On("PUT /orch/stacks/hello", Accepted)
            .On("GET /orch/stacks/hello/deploys", (http, _) =>
            {
                var list = lists[Math.Min(next++, lists.Length - 1)];
                http.Response.StatusCode = list is null ? 503 : 200;
                return http.Response.WriteAsync(list ?? """{"message":"no leader"}""");
            })
            .OnWatch($$"""{"Services":[{{ListedService.Json}}],"Tasks":[{{ListedService.Task("running")}}]}""");
    }

    private static Task<CliResult> DeployAsync(FakeEngine engine) => Run.OrchAsync(
        ["-H", "unix://" + engine.Socket, "stack", "deploy", "--resolve-image=never", "-c", "-", "hello"], "/",
        "services: {web: {image: 'web:1'}}", ("ORCH_MONITOR", "1s"));
}
