using Orchestrator.Cli.Commands.Names;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands.Names;

public sealed class NameTests
{
    private const string ServiceId = "svc1svc1svc1svc1svc1svc1s";

    [Theory]
    [InlineData("service web not found", "blog_web shop_web")]
    [InlineData("service shop_wbe not found", "shop_web")]
    [InlineData("service cahce not found", "shop_cache")]
    [InlineData("service Shop_db not found", "shop_db")]
    [InlineData("service shop_mq not found", "")]
    [InlineData("service shop_db not found", "")]
    [InlineData("No such image: helo:latest", "hello:latest")]
    [InlineData("No such image: hello:lates", "hello:latest")]
    [InlineData("No such image: nginx:latest", "nginx:1.27")]
    [InlineData("No such image: redis:latest", "")]
    public void Likely_names_are_offered(string error, string offered) => Assert.Equal(offered, string.Join(' ', NameHintPlan.Candidates(
        NameHintPlan.Parse(error)!, ["shop_web", "blog_web", "shop_db", "shop_cache", "hello:latest", "nginx:1.27"])));

    [Theory]
    [InlineData("db", "shop_db")]
    [InlineData("shop", "shop_db shop_web")]
    [InlineData("web", "")] // in two stacks
    [InlineData("blog", "")] // a stack, and a service of another stack
    [InlineData("sho", "")]
    public void A_name_is_understood_only_if_it_has_one_meaning(string name, string meant) => Assert.Equal(meant, string.Join(
        ' ',
        ServiceNames.Match(name, [In("shop", "web"), In("shop", "db"), In("blog", "web"), In("old", "blog")]).Select(s => s.Spec.Name)));

    [Theory]
    [InlineData("logs", "hello_web")]
    [InlineData("logs", "web")]
    [InlineData("service", "logs", "web")]
    [InlineData("service", "logs", "hello")]
    public async Task The_logs_of_the_only_meaning_are_shown(params string[] args)
    {
        await using var engine = (await StartAsync()).On($"GET /services/{ServiceId}/logs", "");
        Assert.Equal(new CliResult(0, "", "Showing the service hello_web.\n"), await engine.RunAsync(args));
        Assert.StartsWith($"GET /services/{ServiceId}/logs", engine.Calls[^1].Call, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_tasks_of_a_stack_are_shown_but_not_to_a_script_that_asks_for_ids()
    {
        await using var engine = (await StartAsync()).On("GET /tasks", $"[{ListedService.Task("running")}]").On("GET /nodes", "[]")
            .On("GET /services/hello", """{"message":"service hello not found"}""", 404);
        Assert.Contains("hello_web.1", (await engine.RunAsync("service", "ps", "hello")).Out, StringComparison.Ordinal);
        Assert.Equal(
            new CliResult(1, "", "Error response from daemon: service hello not found\n"
                + "hello is a stack. See its services: orch stack services hello\n"),
            await engine.RunAsync("service", "ps", "-q", "hello"));
    }

    [Theory]
    [InlineData("service", "rm", "web")]
    [InlineData("service", "scale", "web=0")]
    [InlineData("service", "update", "--force", "web")]
    [InlineData("service", "rollback", "web")]
    public async Task A_command_that_changes_a_service_only_offers_the_name(params string[] args)
    {
        const string NotFound = """{"message":"service web not found"}""";
        await using var engine = (await StartAsync()).On("GET /services/web", NotFound, 404).On("DELETE /services/web", NotFound, 404);
        Assert.Equal(
            new CliResult(1, "", "Error response from daemon: service web not found\nDid you mean hello_web?\n"),
            await engine.RunAsync(args));
        Assert.DoesNotContain(engine.Calls, c => c.Call.Contains("hello_web") || c.Call.Contains(ServiceId));
    }

    [Fact]
    public async Task An_exec_enters_the_only_task_of_a_service_and_never_chooses_among_several()
    {
        static string Running(int slot) => ListedService.Task("running", slot: slot, id: $"task{slot}")
            .Replace("\"Err\"", $"\"ContainerStatus\":{{\"ContainerID\":\"box{slot}\"}},\"Err\"");
        await using var engine = (await StartAsync()).On("GET /tasks", $"[{Running(1)}]")
            .On("POST /containers/box1/exec", """{"Id":"e"}""").On("POST /exec/e/start", "")
            .On("POST /containers/web/exec", """{"message":"No such container: web"}""", 404);
        Assert.Equal(new CliResult(0, "", ""), await engine.RunAsync("exec", "-d", "hello_web", "true"));
        Assert.EndsWith(
            "Did you mean the service hello_web?\n", (await engine.RunAsync("exec", "-d", "web", "true")).Error, StringComparison.Ordinal);
        engine.On("GET /tasks", $"[{Running(2)},{Running(1)}]");
        Assert.Equal(
            new CliResult(1, "", "service hello_web runs 2 tasks. Specify one: hello_web.1 or hello_web.2\n"),
            await engine.RunAsync("exec", "-d", "hello_web", "true"));
        Assert.Single(engine.Calls, c => c.Call == "POST /exec/e/start");
    }

    [Fact]
    public async Task The_removal_of_a_mistyped_stack_offers_the_name_and_keeps_dockers_exit_code()
    {
        await using var engine = await StartAsync();
        Assert.Equal(
            new CliResult(0, "", "Nothing found in stack: helo\nDid you mean hello?\n"), await engine.RunAsync("stack", "rm", "helo"));
    }

    private static async Task<FakeEngine> StartAsync() =>
        (await FakeEngine.StartAsync()).On("GET /services", $"[{ListedService.Json}]").On("GET /orch/stacks", """[{"Name":"hello"}]""");

    private static Service In(string stack, string name) => new()
    {
        Id = new(name),
        Spec = new() { Name = $"{stack}_{name}", Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack } },
    };
}
