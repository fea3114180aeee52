using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The source of images for <c>stack deploy</c> when the file also says how to build them.</summary>
public sealed class StackImageTests
{
    private const string Moved = "sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb";
    private const string Digest = "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private const string Distribution = $$"""{"Descriptor":{"MediaType":"m","Digest":"{{Digest}}","Size":1},"Platforms":[]}""";
    private const string NotFound = """{"message":"no such image"}""";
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
        engine.On("GET /images/shop:1/json", NotFound, 404).On("GET /distribution/shop:1/json", Distribution);
        Assert.Equal(0, (await DeployAsync(engine, "image: shop:1, build: ./not-there")).Code);
        Assert.Contains($"\"Image\":\"shop:1@{Digest}\"", Sent(engine), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("image: shop:1, build: .", NotFound)]
    [InlineData("image: shop:1, build: ., pull_policy: never", NotFound)]
    [InlineData("image: shop:1, build: .", BuiltHere)]
    [InlineData("image: shop:1, build: ., pull_policy: build", Loaded)]
    [InlineData("image: shop:1, build: .", Renamed, false)]
    [InlineData("image: shop:1, build: .", Loaded, false)]
    [InlineData("image: shop:1, build: ., pull_policy: missing", BuiltHere, false)]
    [InlineData("image: shop:1, build: {context: ., dockerfile: Elsewhere}", BuiltHere, false)]
    [InlineData("image: shop:1, build: {dockerfile_inline: FROM scratch}", BuiltHere)]
    [InlineData("image: shop:1, build: {ssh: [default=no-agent]}", BuiltHere, false)]
    [InlineData("image: shop:1, build: 'https://git.example/shop.git'", NotFound)]
    [InlineData("image: shop:1, build: 'https://git.example/shop.git'", BuiltHere, false)]
    public async Task It_is_built_when_nobody_has_it_or_it_was_built_here_before(string service, string here, bool isBuilt = true)
    {
        var folder = Directory.CreateTempSubdirectory("orch-build-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "Dockerfile"), "FROM scratch\n", TestContext.Current.CancellationToken);
            await using var engine = await StartAsync();
            engine.On("GET /images/shop:1/json", here, here == NotFound ? 404 : 200);
            if (here == NotFound)
                engine.On("GET /distribution/shop:1/json", NotFound, 404);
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

    [Theory]
    [InlineData("", "y", 1, 2)]
    [InlineData("", "n", 1, 0)]
    [InlineData("pull_policy: missing", "y", 0, 0)]
    public async Task A_person_is_asked_once_whether_to_build_the_images_that_exist(string keys, string answer, int questions, int builds)
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["compose.yml"], $$"""
            services:
              web: {image: shop:1, build: {dockerfile_inline: FROM scratch}, {{keys}} }
              api: {image: api:1, build: {dockerfile_inline: FROM shop}, {{keys}} }
            """);
        await using var engine = (await StartAsync()).On("POST /build", "").On("POST /orch/stacks/shop/preview", "{}")
            .On("GET /images/shop:1/json", Loaded).On("GET /images/api:1/json", Loaded).On("GET /distribution/api:1/json", Distribution);
        var ran = await Run.WithPersonAsync(
            $"{answer}\n", ["-H", "unix://" + engine.Socket, "stack", "deploy", "--detach", "-c", folder["compose.yml"], "shop"]);
        Assert.True(ran.Code == 0, ran.Error);
        Assert.Equal(questions, ran.Out.Split("[y/N]").Length - 1);
        Assert.Equal(builds, engine.Calls.Count(c => c.Call.StartsWith("POST /build", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_image_that_can_be_neither_found_nor_built_is_refused_with_the_reason()
    {
        await using var engine = await StartAsync();
        engine.On("GET /images/shop:1/json", NotFound, 404).On("GET /distribution/shop:1/json", NotFound, 404);
        var ran = await DeployAsync(engine, "image: shop:1, build: {sbom: true}");
        Assert.Equal(1, ran.Code);
        Assert.Contains("the image shop:1 of service web was not found on this host or in a registry, and it cannot be built:\nstdin:1:",
            ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'https://git.example/shop.git#v2:web'", "remote=https://git.example/shop.git#v2:web&")]
    [InlineData("{context: 'git@git.example:shop', network: host, shm_size: 1k}", "&networkmode=host&shmsize=1024&")]
    [InlineData("{context: 'git@git.example:shop', extra_hosts: ['db:fd00::1']}", """&extrahosts=["db:fd00::1"]&""")]
    [InlineData("{context: 'git@git.example:shop', privileged: true, provenance: true}", """=["security.insecure"]&provenance=true&""")]
    [InlineData("{context: 'git@git.example:shop', additional_contexts: [a=docker-image://b]}", """contexts={"a":"docker-image://b"}""")]
    public async Task The_keys_of_a_build_reach_the_daemon(string build, string parameters)
    {
        await using var engine = (await StartAsync()).On("POST /build", "");
        Assert.Equal(0, (await DeployAsync(engine, $"image: shop:1, pull_policy: build, build: {build}")).Code);
        Assert.Contains(
            parameters, engine.Calls.Single(c => c.Call.StartsWith("POST /build", StringComparison.Ordinal)).Call,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deploy_sends_its_own_build_with_its_sources_although_another_build_has_taken_the_tag()
    {
        var own = $"sha256:{new string('b', 64)}";
        await using var engine = (await StartAsync())
            .On("POST /build", $$$"""{"aux":{"ID":"sha256:1","Digest":"{{{own}}}","Source":"s"}}""")
            .On("GET /images/shop:1/json", BuiltHere).On($"GET /images/shop:1@{Digest}/json", BuiltHere);
        Assert.Equal(0, (await DeployAsync(engine, "image: shop:1, pull_policy: build, build: 'https://git.example/shop.git'")).Code);
        Assert.Contains($"\"Image\":\"shop:1@{own}\"", Sent(engine), StringComparison.Ordinal);
        Assert.Contains($"\"orch.build\":\"s@{own}\"", Sent(engine), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_whose_image_is_a_context_is_built_first_also_if_it_is_not_deployed()
    {
        await using var engine = (await StartAsync()).On("POST /build", "");
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "-d", "--only", "web", "-c", "-", "shop"], "/", """
            services:
              web: {build: {context: 'git@git.example:web', additional_contexts: [a=service:base]}}
              base: {build: 'git@git.example:base'}
            """);
        Assert.True(ran.Code == 0, ran.Error);
        Assert.Collection(
            engine.Calls.Select(c => c.Call).Where(call => call.StartsWith("POST /build", StringComparison.Ordinal)),
            first => Assert.Contains("t=shop_base:latest", first, StringComparison.Ordinal),
            second => Assert.Contains("""contexts={"a":"docker-image://shop_base:latest"}""", second, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("web", "need each other's images")]
    [InlineData("other", "the file has no service 'other'")]
    public async Task A_context_of_a_service_that_cannot_be_built_first_is_refused(string service, string problem)
    {
        await using var engine = await StartAsync();
        var ran = await DeployAsync(engine, $"build: {{additional_contexts: [a=service:{service}]}}");
        Assert.Contains(problem, ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_that_is_not_a_manager_refuses_before_the_build()
    {
        await using var engine = (await StartAsync())
            .On("GET /orch/stacks/shop", """{"message":"This node is not a swarm manager."}""", 503);
        var ran = await DeployAsync(engine, "build: 'https://git.example/shop.git'");
        Assert.Equal((1, "", "Error response from daemon: This node is not a swarm manager.\n"), (ran.Code, ran.Out, ran.Error));
        Assert.DoesNotContain(engine.Calls, c => c.Call.StartsWith("POST", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Everything_that_a_build_lacks_is_named_with_its_place()
    {
        await using var engine = await StartAsync();
        var ran = await DeployAsync(engine, "build: {additional_contexts: {a: /no/folder}, ssh: [b=/no/agent], secrets: [c]}");
        Assert.Equal(1, ran.Code);
        Assert.EndsWith("""
            stdin:1:48: services.web.build.additional_contexts.a: there is no folder /no/folder
            stdin:1:70: services.web.build.ssh.b: /no/agent is not the socket of an SSH agent; add a key to an agent with ssh-add
            stdin:1:94: services.web.build.secrets.c: the file does not declare it under 'secrets'

            """, ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{isolation: hyperv}", "isolation does not work")]
    [InlineData("{dockerfile: a, dockerfile_inline: b}", "dockerfile_inline conflicts with 'dockerfile'")]
    [InlineData("{context: 'git@git.example:shop', secrets: [a]}", "secrets needs a folder as the context")]
    [InlineData("{context: 'git@git.example:shop', additional_contexts: [a=b]}", "additional_contexts.a is a folder, which needs")]
    [InlineData("{additional_contexts: [a]}", "additional_contexts.a is empty")]
    public async Task A_build_that_cannot_work_is_a_problem_of_the_file(string build, string problem)
    {
        var config = await Run.OrchAsync(["stack", "config", "-c", "-"], input: $"services: {{web: {{build: {build}}}}}");
        Assert.Equal(1, config.Code);
        Assert.Contains($"services.web.build.{problem}", config.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_paths_of_a_build_are_absolute_in_a_file_for_other_places()
    {
        var config = await Run.OrchAsync(["stack", "config", "-c", "-"], "/usr",
            "services: {web: {build: {additional_contexts: [a=lib, b=docker-image://c], ssh: {default: , d: agent}}}}");
        foreach (var line in (string[])["context: /usr\n", "a=/usr/lib", "b=docker-image://c", "d: /usr/agent\n"])
            Assert.Contains(line, config.Out, StringComparison.Ordinal);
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
    [InlineData("always", $"shop:1@{Moved}", true)]
    [InlineData("daily", $"shop:1@{Moved}", true)]
    public async Task The_registry_is_asked_as_the_pull_policy_says(string policy, string image, bool isAsked)
    {
        await using var engine = await StartAsync();
        engine.On("GET /images/shop:1/json", $$"""{"Id":"sha256:0","RepoDigests":["shop@{{Digest}}"]}""")
            .On("GET /distribution/shop:1/json", Distribution.Replace(Digest, Moved, StringComparison.Ordinal));
        Assert.Equal(0, (await DeployAsync(engine, $"image: shop:1, pull_policy: {policy}")).Code);
        Assert.Contains($"\"Image\":\"{image}\"", Sent(engine), StringComparison.Ordinal);
        Assert.Equal(isAsked, engine.Calls.Exists(c => c.Call.Contains("/lookup", StringComparison.Ordinal)));
        Assert.Equal(policy == "never", engine.Calls.Exists(c => c.Call.Contains("?unresolved=shop_web&", StringComparison.Ordinal)));
    }

    private static async Task<FakeEngine> StartAsync() =>
        (await FakeEngine.StartAsync()).On("PUT /orch/stacks/shop", """{"Changes":[]}""").On("GET /distribution/shop:1/json", Distribution)
            .On("GET /services", "[]");

    private static Task<CliResult> DeployAsync(FakeEngine engine, string service, string folder = "/") =>
        Run.OrchAsync(["-H", "unix://" + engine.Socket, "stack", "deploy", "--detach", "-c", "-", "shop"], folder,
            $"services: {{web: {{{service}}}}}");

    private static string Sent(FakeEngine engine) => engine.Calls.Single(c => c.Call.Split('?')[0] == "PUT /orch/stacks/shop").Body;
}
