using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Registries;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Integration.Images;

/// <summary><c>--cache-to</c> and <c>--cache-from</c>.</summary>
public sealed class ExportedCacheTests
{
    private const string Dockerfile = """
        FROM busybox AS compiler
        RUN echo program > /program; echo waste > /waste
        FROM busybox
        COPY --from=compiler /program /program
        RUN cp /program /installed
        CMD ["cat", "/installed"]
        """;

    private static readonly BuildRequest plain = new() { Context = Stream.Null, Tags = ["web"] };

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Another_host_builds_the_same_image_from_a_cache_in_a_registry(bool hasAllStages, int runs)
    {
        await using var registry = await RegistryServer.StartAsync();
        using StoreFixture first = await StoreFixture.WithBusyboxAsync(), second = await StoreFixture.WithBusyboxAsync();
        var cache = new CacheLocation(CacheKind.Registry, $"{registry.Address}/web:cache") { HasAllStages = hasAllStages };
        var built = await first.BuildAsync(Dockerfile, new ChrootRunner(), plain with { CacheFrom = [cache], CacheTo = [cache] });
        Assert.Contains("[Warning] importing cache manifest", first.Text, StringComparison.Ordinal);

        var runner = new ChrootRunner();
        Assert.Equal(built, await second.BuildAsync(Dockerfile, runner, plain with { CacheFrom = [cache], CacheTo = [cache] }));
        Assert.Equal(runs, runner.Runs);
        Assert.Equal("program\n", await second.InOverlayAsync("web", "cat $M/installed"));
        Assert.Equal((2, 2), (first.Store.Count, second.Store.Count));
    }

    [Fact]
    public async Task A_cache_that_cannot_be_written_fails_the_build_unless_it_is_optional()
    {
        await using var registry = await RegistryServer.StartAsync(isGuarded: true);
        using var store = await StoreFixture.WithBusyboxAsync();
        var cache = new CacheLocation(CacheKind.Registry, $"{registry.Address}/web:cache");
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => store.BuildAsync(Dockerfile, new ChrootRunner(), plain with { CacheTo = [cache] }));
        Assert.Equal(ImageFault.Denied, refusal.Fault);
        await store.BuildAsync(Dockerfile, new ChrootRunner(), plain with { CacheTo = [cache with { IsOptional = true }] });
        Assert.Contains("[Warning] exporting cache", store.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_step_runs_again_after_an_earlier_command_has_made_other_files()
    {
        const string Chained = "FROM busybox AS a\nRUN mktemp -u > /a\nFROM a\nRUN cp /a /b\n";
        using var store = await StoreFixture.WithBusyboxAsync();
        await store.BuildAsync(Chained, new ChrootRunner(), plain);
        await store.BuildAsync(Chained, new ChrootRunner(), plain with { NoCacheStages = ["a"] });
        Assert.Equal(await store.InOverlayAsync("web", "cat $M/a"), await store.InOverlayAsync("web", "cat $M/b"));
    }

    [Fact]
    public async Task A_folder_holds_the_cache_and_its_damage_costs_only_time()
    {
        await using var host = await OrchHost.StartAsync();
        await File.WriteAllBytesAsync($"{host.Root}/busybox.tar", TestImages.Busybox());
        (await host.OrchAsync("load", "-i", $"{host.Root}/busybox.tar")).Succeeded();
        var (context, cache) = (Directory.CreateDirectory($"{host.Root}/context").FullName, $"{host.Root}/cache");
        await File.WriteAllTextAsync($"{context}/Dockerfile", Dockerfile);
        async Task<int> RunsAsync()
        {
            var build = (await host.OrchAsync(
                "build", "--network", "none", "-t", "web", "--cache-from", $"type=local,src={cache}",
                "--cache-to", $"type=local,dest={cache},mode=max,reset=true", context)).Succeeded();
            Assert.Equal("program\n", (await host.OrchAsync("run", "--rm", "--network", "none", "web")).Output);
            (await host.OrchAsync("rmi", "web")).Succeeded();
            (await host.OrchAsync("builder", "prune", "-f")).Succeeded();
            Assert.Equal("busybox\n", (await host.OrchAsync("images", "--format", "{{.Repository}}")).Output);
            Assert.Equal(5, Directory.GetFiles($"{cache}/blobs/sha256").Length); // three layers, config and manifest
            return build.Output.Split("Running in").Length - 1;
        }

        Assert.Equal(2, await RunsAsync());
        Assert.Equal(0, await RunsAsync());
        StoreFixture.Shell($"sed -i s/waste/wrong/g {cache}/blobs/sha256/*");
        Assert.Equal(1, await RunsAsync());
        Assert.Equal(0, await RunsAsync());
        await File.WriteAllTextAsync($"{cache}/index.json", "{");
        Assert.Equal(2, await RunsAsync());

        var failed = await host.OrchAsync(
            "build", "--network", "none", "--cache-to", $"type=local,dest={cache}", "--cache-to", "127.0.0.1:1/away", context);
        Assert.Contains("127.0.0.1:1", failed.Error, StringComparison.Ordinal);
        Assert.Equal("busybox\n", (await host.OrchAsync("images", "--format", "{{.Repository}}")).Output);
    }
}
