namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>Where <c>stack deploy</c> takes images from when the file says how to build them, too.</summary>
public sealed class StackImageTests
{
    private const string Digest = "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private const string Distribution = $$"""{"Descriptor":{"MediaType":"m","Digest":"{{Digest}}","Size":1},"Platforms":[]}""";
    private const string Nowhere = """{"message":"no such image"}""";
    private const string BuiltHere = """{"Id":"sha256:0","Metadata":{"LastTagTime":"2026-01-01T00:00:00Z"}}""";
    private const string Renamed = """{"Id":"sha256:0","Metadata":{"LastTagTime":"2026-01-01T00:00:00Z","NotBuiltHere":true}}""";
    private const string Loaded = """{"Id":"sha256:0","Metadata":{"LastTagTime":"0001-01-01T00:00:00Z"}}""";

    [Fact]
    public async Task An_image_that_is_there_is_used_and_its_folder_is_not_needed()
    {
        await using var engine = await StartAsync();
        var ran = await DeployAsync(engine, "image: shop:1, build: ./not-there");
        Assert.Equal((0, ""), (ran.Code, ran.Error));
        Assert.Contains("Using the existing image shop:1 for service web", ran.Out, StringComparison.Ordinal);
        Assert.Contains($"\"Image\":\"shop:1@{Digest}\"", Sent(engine), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_of_a_registry_is_used_too()
    {
        await using var engine = await StartAsync();
        engine.On("GET /images/shop:1/json", Nowhere, 404).On("GET /distribution/shop:1/json", Distribution);
        Assert.Equal(0, (await DeployAsync(engine, "image: shop:1, build: ./not-there")).Code);
        Assert.Contains($"\"Image\":\"shop:1@{Digest}\"", Sent(engine), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("image: shop:1, build: .", Nowhere)]
    [InlineData("image: shop:1, build: ., pull_policy: never", Nowhere)]
    [InlineData("image: shop:1, build: .", BuiltHere)]
    [InlineData("image: shop:1, build: ., pull_policy: build", Loaded)]
    [InlineData("image: shop:1, build: .", Renamed, false)]
    [InlineData("image: shop:1, build: .", Loaded, false)]
    [InlineData("image: shop:1, build: ., pull_policy: missing", BuiltHere, false)]
    [InlineData("image: shop:1, build: {context: ., dockerfile: Elsewhere}", BuiltHere, false)]
    public async Task It_is_built_when_nobody_has_it_or_it_was_built_here_before(string service, string here, bool isBuilt = true)
    {
        var folder = Directory.CreateTempSubdirectory("orch-build-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "Dockerfile"), "FROM scratch\n", TestContext.Current.CancellationToken);
            await using var engine = await StartAsync();
            engine.On("GET /images/shop:1/json", here, here == Nowhere ? 404 : 200);
            if (here == Nowhere)
                engine.On("GET /distribution/shop:1/json", Nowhere, 404);
            engine.On("POST /build", (_, _) =>
            {
                engine.On("GET /images/shop:1/json", BuiltHere).On("GET /distribution/shop:1/json", Distribution);
                return Task.CompletedTask;
            });
            var ran = await DeployAsync(engine, service, folder);
            Assert.Equal(0, ran.Code);
            Assert.Equal(isBuilt, engine.Calls.Exists(c => c.Call.StartsWith("POST /build?t=shop:1", StringComparison.Ordinal)));
            Assert.Contains($"\"Image\":\"shop:1@{Digest}\"", Sent(engine), StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public async Task What_nobody_has_and_nobody_can_build_is_refused_with_the_reason()
    {
        await using var engine = await StartAsync();
        engine.On("GET /images/shop:1/json", Nowhere, 404).On("GET /distribution/shop:1/json", Nowhere, 404);
        var ran = await DeployAsync(engine, "image: shop:1, build: 'https://example.org/shop.git'");
        Assert.Equal(1, ran.Code);
        Assert.Contains("neither this host nor a registry has the image shop:1 of service web, and it cannot be built:\nstdin:1:",
            ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_that_unset_variables_spoil_is_refused_by_the_deploy_alone()
    {
        await using var engine = await StartAsync();
        var config = await Run.OrchAsync(["stack", "config", "-c", "-"], input: "services: {web: {image: 'shop:${TAG}'}}");
        Assert.Equal(
            (0, true), (config.Code,
                config.Error.Contains(
                    "services.web.image: invalid reference format: \"\" in \"shop:\" is not a tag", StringComparison.Ordinal)));
        Assert.Equal(1, (await DeployAsync(engine, "image: 'shop:${TAG}'")).Code);
        Assert.DoesNotContain(engine.Calls, c => c.Call.StartsWith("PUT", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("missing", $"shop:1@{Digest}", false)]
    [InlineData("never", $"shop:1@{Digest}", false)]
    [InlineData("always", "shop:1@sha256:bb", true)]
    [InlineData("daily", "shop:1@sha256:bb", true)]
    public async Task The_registry_is_asked_as_the_pull_policy_says(string policy, string image, bool isAsked)
    {
        await using var engine = await StartAsync();
        engine.On("GET /images/shop:1/json", $$"""{"Id":"sha256:0","RepoDigests":["shop@{{Digest}}"]}""")
            .On("GET /distribution/shop:1/json", Distribution.Replace(Digest, "sha256:bb", StringComparison.Ordinal));
        Assert.Equal(0, (await DeployAsync(engine, $"image: shop:1, pull_policy: {policy}")).Code);
        Assert.Contains($"\"Image\":\"{image}\"", Sent(engine), StringComparison.Ordinal);
        Assert.Equal(isAsked, engine.Calls.Exists(c => c.Call.StartsWith("GET /distribution/", StringComparison.Ordinal)));
    }

    private static async Task<FakeEngine> StartAsync() =>
        (await FakeEngine.StartAsync()).On("PUT /orch/stacks/shop", """{"Changes":[]}""").On("GET /distribution/shop:1/json", Distribution);

    private static Task<Ran> DeployAsync(FakeEngine engine, string service, string folder = "/") =>
        Run.OrchAsync(["-H", "unix://" + engine.Socket, "stack", "deploy", "--detach", "-c", "-", "shop"], folder,
            $"services: {{web: {{{service}}}}}");

    private static string Sent(FakeEngine engine) => engine.Calls.Single(c => c.Call == "PUT /orch/stacks/shop").Body;
}
