namespace Orchestrator.Tests.Integration.Images;

public sealed class BuildCachePrunerTests
{
    [Fact]
    public async Task A_limit_removes_the_oldest_step_that_frees_space()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        async Task<int> RunsAsync(string name)
        {
            var runner = new ChrootRunner();
            await store.BuildAsync(
                $"FROM busybox\nRUN truncate -s 1M /{name}\nUSER 1\n", runner, new() { Context = Stream.Null, Tags = [name] });
            return runner.Runs;
        }

        Assert.Equal((1, 1, 1), (await RunsAsync("image"), await RunsAsync("older"), await RunsAsync("newer")));
        await store.Store.RemoveAsync("older", new(), default);
        await store.Store.RemoveAsync("newer", new(), default);

        Assert.Equal(0, await store.Builds.TrimBuildCacheAsync(default, default));

        // The step frees its unpacked layer, which needs no archive.
        Assert.InRange(await store.Builds.TrimBuildCacheAsync(new(0, 1_500_000, 0), default), 1 << 20, 1_250_000);
        Assert.Equal((0, 1, 0), (await RunsAsync("image"), await RunsAsync("older"), await RunsAsync("newer")));
        Assert.Equal(4, store.Store.Count); // the image has kept its ID
    }

    [Fact]
    public async Task The_cache_of_previews_goes_with_the_last_of_their_images_and_all_other_cache_stays()
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        Task<string> BuildAsync(string name, string scope) => store.BuildAsync(
            $"FROM busybox AS tools\nRUN --mount=type=cache,target=/cache touch /tool\nFROM busybox\nCOPY --from=tools /tool /{name}\n",
            new ChrootRunner(), new() { Context = Stream.Null, Tags = [name], CacheScope = scope, IsForPreviews = scope.Length > 0 });
        string[] ListCache() =>
            [.. store.Builds.BuildCache().Where(one => one.Type != "source.local").Select(one => one.Id).Order(StringComparer.Ordinal)];

        await store.Store.RemoveAsync(await BuildAsync("shop", ""), new(), default);
        var before = ListCache();
        var (first, second) = (await BuildAsync("pr-1", "ci"), await BuildAsync("pr-2", "ci"));
        var during = ListCache();
        Assert.Equal((3, 7), (before.Length, during.Length));

        await store.Store.RemoveAsync(first, new(), default);
        Assert.Equal(0, await store.Builds.ClearPreviewCacheAsync(default));
        Assert.Equal(during, ListCache());

        await store.Store.RemoveAsync(second, new(), default);
        Assert.Empty(await store.RestartAsync());
        await store.Builds.ClearPreviewCacheAsync(default);
        Assert.Equal(before, ListCache());
        Assert.Empty(store.Store.Content.Deployed.ListForPreviews());
    }

    [Fact]
    public async Task A_restart_keeps_a_layer_that_only_the_build_cache_references()
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        const string Dockerfile = "FROM busybox\nRUN touch /cached\n";
        var runner = new ChrootRunner();
        await store.Store.RemoveAsync(await store.BuildAsync(Dockerfile, runner), new(), default);

        Assert.Empty(await store.RestartAsync());

        await store.BuildAsync(Dockerfile, runner);
        Assert.Equal(1, runner.Runs);
    }
}
