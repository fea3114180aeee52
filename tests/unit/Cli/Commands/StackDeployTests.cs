using Microsoft.AspNetCore.Http;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class StackDeployTests
{
    [Fact]
    public async Task A_deploy_sends_the_whole_stack_at_once_and_waits_until_it_runs()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", "[]").On("GET /tasks", "[]")
            .On("PUT /orch/stacks/hello", """{"Changes":[{"Kind":"network","Name":"hello_default","Id":"n","Action":"created"},{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""")
            .OnWatch($$"""{"Services":[{{ListedService.Json}}],"Tasks":[{{ListedService.Task("preparing")}}]}""", $$"""{"Tasks":[{{ListedService.Task("running")}}]}""");
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "hello"], input: "services: {web: {image: 'web:1'}}");
        Assert.Equal("""
            Creating network hello_default
            Creating service hello_web
            hello_web  0/1 running, preparing
            hello_web  1/1 running

            """, ran.Out);
        Assert.Equal(0, ran.Code);
    }

    [Fact]
    public async Task A_daemon_that_cannot_be_watched_is_asked_until_the_stack_runs()
    {
        await using var engine = await FakeEngine.StartAsync();
        var asked = 0;
        engine.On("GET /services", $"[{ListedService.Json}]")
            .On("GET /tasks", (http, _) => http.Response.WriteAsync($"[{ListedService.Task(asked++ < 3 ? "preparing" : "running")}]"))
            .On("PUT /orch/stacks/hello",
                """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""");
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "hello"], input: "services: {web: {image: 'web:1'}}");
        Assert.Equal((0, "Creating service hello_web\nhello_web  0/1 running, preparing\nhello_web  1/1 running\n"), (ran.Code, ran.Out));
        Assert.Contains(engine.Calls,
            c => c.Call.StartsWith("GET /services?status=true&filters={\"id\":[\"svc1svc1svc1svc1svc1svc1s\"]}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_deploy_whose_task_fails_for_good_ends_with_its_reason()
    {
        await using var engine = await FakeEngine.StartAsync();
        var service = ListedService.Json.Replace(
            "\"ContainerSpec\"", "\"RestartPolicy\":{\"Condition\":\"none\"},\"ContainerSpec\"", StringComparison.Ordinal);
        engine.On("GET /services", "[]").On("GET /tasks", "[]")
            .On("GET /distribution/web:1/json", """{"Descriptor":{"digest":"sha256:1"}}""")
            .On("PUT /orch/stacks/hello",
                """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""")
            .OnWatch($$"""{"Services":[{{service}}],"Tasks":[{{ListedService.Task("failed", "shutdown", "task: non-zero exit (1)")}}]}""");
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "hello"], input: "services: {web: {image: 'web:1'}}");
        Assert.Equal((1, "hello_web.1: task: non-zero exit (1)\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task A_file_with_problems_sends_nothing()
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "x"],
            input: "services:\n  a: {imagee: x}\n  b: {image: y, ports: [zzz]}\n");
        Assert.Equal(1, ran.Code);
        Assert.Equal("stdin:2:7: unknown key 'imagee' in services.a, did you mean 'image'?\nstdin:3:25: services.b.ports: 'zzz' is not a port: a port is a whole number from 1 to 65535\n", ran.Error);
        Assert.Empty(engine.Calls);
    }

    [Fact]
    public async Task Every_problem_of_a_refused_stack_is_reported()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /tasks", "[]").On("GET /services", "[]")
            .On("GET /distribution/y:latest/json", """{"Descriptor":{"digest":"sha256:1"}}""")
            .On("PUT /orch/stacks/x",
                """{"message":"two problems","Problems":[{"Where":"a","Message":"one"},{"Where":"b","Message":"two"}]}""", 400);
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-c", "-", "x"], input: "services: {a: {image: y}}");
        Assert.Equal((1, "a: one\nb: two\n"), (ran.Code, ran.Error));
    }
}
