namespace Orchestrator.Tests.Unit.Cli.Commands.Routes;

/// <summary>The output of commands that deploy something with routes.</summary>
public sealed class RouteDeployTests
{
    private const string Stack = "services: {web: {image: 'web:1', x-orch: {routes: [shop.localhost, shop.example]}}}";

    private static readonly string Service = ListedService.Json.Replace(
        "\"Mode\"", "\"Orch\":{\"Routes\":[{\"Host\":\"shop.localhost\"}]},\"Mode\"", StringComparison.Ordinal);

    [Fact]
    public async Task A_deploy_prints_the_address_of_each_route_and_the_problems_of_its_own()
    {
        await using var engine = (await EngineAsync()).On("GET /orch/routes", """
            [{"Route":{"Host":"shop.localhost"},"ServiceID":"svc1svc1svc1svc1svc1svc1s","ServiceName":"hello_web",
              "URL":"https://shop.localhost","Backends":["a:80"],"Certificate":{"Source":"private"}},
             {"Route":{"Host":"shop.example"},"ServiceID":"svc1svc1svc1svc1svc1svc1s","ServiceName":"hello_web",
              "URL":"https://shop.example","Backends":["a:80"],"Certificate":{"Source":"acme"}},
             {"Route":{"Host":"b.test"},"ServiceID":"svc1svc1svc1svc1svc1svc1s","ServiceName":"hello_web",
              "URL":"https://b.test","Problems":["the program has opened several ports"]},
             {"Route":{"Host":"held.test"},"ServiceID":"svc1svc1svc1svc1svc1svc1s","ServiceName":"hello_web",
              "URL":"http://held.test","Backends":["a:80"],"IsBlocked":true},
             {"Route":{"Host":"c.test"},"ServiceID":"other","ServiceName":"other","URL":"https://c.test","Problems":["no task"]}]
            """);
        var ran = await DeployAsync(engine);
        Assert.EndsWith(
            """
            hello_web answers at https://shop.localhost
            hello_web will answer at https://shop.example once it has a certificate. See: orch route ls

            """,
            ran.Out, StringComparison.Ordinal);
        Assert.Equal((0, "WARNING: https://b.test: the program has opened several ports\n"), (ran.Code, ran.Error));
    }

    [Theory]
    [InlineData("hello.yml", "hello.route.yml", "hello.localhost")]
    [InlineData("routes.yml", "routes.yml", "basic_auth: users")]
    public async Task The_examples_are_valid(string first, string second, string line)
    {
        var folder = Directory.CreateTempSubdirectory("orch-example-");
        try
        {
            foreach (var name in (string[])[first, second])
                File.Copy(Checkout.At($"examples/stacks/{name}"), Path.Combine(folder.FullName, name), overwrite: true);
            var ran = await Run.OrchAsync(["stack", "config", "-c", first, "-c", second], folder.FullName, "", ("USERS", "admin:hash"));
            Assert.Equal((0, ""), (ran.Code, ran.Error));
            Assert.Contains(line, ran.Out, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("Registry.Example", "\"Route\":\"registry.example\"", "Its route is https://registry.example. See: orch route ls\n")]
    [InlineData("none", "\"Copies\":2}", "/NAME\n")]
    public async Task The_registry_gets_a_route_or_loses_it(string host, string sent, string printed)
    {
        await using var engine = (await EngineAsync()).On("PUT /orch/registry", "{}")
            .On("GET /orch/registry", """{"Spec":{"Port":5000,"Copies":2,"Route":"old.example"}}""")
            .On("GET /orch/registry/nodes", """[{"Hostname":"one","Port":5000,"Open":true}]""")
            .On("GET /orch/routes", """[{"Route":{"Host":"registry.example"},"URL":"https://registry.example"}]""");
        Assert.EndsWith(printed, (await engine.RunAsync("registry", "enable", "--route", host)).Out, StringComparison.Ordinal);
        Assert.Contains(sent, engine.Calls.Single(c => c.Call == "PUT /orch/registry").Body, StringComparison.Ordinal);
    }

    private static async Task<FakeEngine> EngineAsync() => (await FakeEngine.StartAsync())
        .On("GET /services", "[]").On("GET /tasks", "[]").On("GET /nodes", "[]")
        .On("PUT /orch/stacks/hello", """{"Changes":[{"Kind":"service","Name":"hello_web","Id":"svc1svc1svc1svc1svc1svc1s","Action":"created"}]}""")
        .OnWatch($$"""{"Services":[{{Service}}],"Tasks":[{{ListedService.Task("running")}}]}""");

    private static Task<CliResult> DeployAsync(FakeEngine engine) =>
        Run.OrchAsync(["-H", "unix://" + engine.Socket, "stack", "deploy", "--resolve-image", "never", "-c", "-", "hello"], input: Stack);
}
