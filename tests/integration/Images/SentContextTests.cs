using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>Caching of the build context that a client sent.</summary>
public sealed class SentContextTests
{
    private const string Dockerfile = "FROM scratch\nCOPY . /all\n";

    [Fact]
    public async Task The_same_context_is_unpacked_once_and_a_changed_one_takes_its_place()
    {
        using var store = await StoreFixture.StartAsync();
        var first = await BuildAsync(store, "1");
        var folder = Assert.Single(Contexts(store)).Id;
        File.WriteAllText(Path.Combine(store.Root, "build", folder, "a"), "nobody reads this");
        Assert.Equal(first, await BuildAsync(store, "1"));
        Assert.Equal(folder, Assert.Single(Contexts(store)).Id);
        Assert.NotEqual(first, await BuildAsync(store, "2"));
        Assert.NotEqual(folder, Assert.Single(Contexts(store)).Id);
        Assert.Equal("2", await store.InOverlayAsync("web", "cat $M/all/a"));
    }

    [Fact]
    public async Task A_failed_build_is_not_repeated_with_half_of_a_context()
    {
        using var store = await StoreFixture.StartAsync();
        var complete = TestImages.Tar([TestImages.TextFile("Dockerfile", Dockerfile), TestImages.TextFile("a", new string('x', 5000))]);
        await Assert.ThrowsAnyAsync<ImageException>(() => SendAsync(store, complete[..4000]));
        Assert.Empty(Contexts(store));
        await SendAsync(store, complete);
        Assert.Equal("5000", (await store.InOverlayAsync("web", "wc -c <$M/all/a")).Trim());
    }

    [Fact]
    public async Task Files_that_a_client_has_marked_need_not_be_sent_again()
    {
        using var store = await StoreFixture.StartAsync();
        var archive = TestImages.Tar([TestImages.TextFile("Dockerfile", Dockerfile), TestImages.TextFile("a", "1")]);
        var first = await store.Builds.BuildAsync(
            new() { Context = new MemoryStream(archive), ContextMark = "files-of-today" }, new ChrootRunner(), store, default);
        Assert.Null(store.Builds.TakeContext("other-files"));
        for (var times = 0; times < 2; times++)
        {
            using var kept = store.Builds.TakeContext("files-of-today");
            Assert.NotNull(kept);
            Assert.Null(store.Builds.TakeContext("files-of-today"));
            var request = new BuildRequest { Context = Stream.Null, Tags = ["web"], NoCache = times == 1 };
            request = request with { Client = new UploadBuildClient(request, kept) };
            var again = await store.Builds.BuildAsync(request, new ChrootRunner(), store, default);
            Assert.Equal(times == 0, first == again);
            Assert.Equal("1", await store.InOverlayAsync("web", "cat $M/all/a"));
        }
    }

    /// <summary>The ignore file excludes itself and the Dockerfile, so they are only in the archive.</summary>
    private static Task<string> BuildAsync(StoreFixture store, string content) => store.BuildAsync(
        Dockerfile, new ChrootRunner(), new() { Context = Stream.Null, Tags = ["web"] },
        TestImages.TextFile("a", content), TestImages.TextFile(".dockerignore", "Dockerfile\n.dockerignore\n"));

    private static Task<string> SendAsync(StoreFixture store, byte[] archive) =>
        store.Builds.BuildAsync(new() { Context = new MemoryStream(archive), Tags = ["web"] }, new ChrootRunner(), store, default);

    private static IEnumerable<CacheEntry> Contexts(StoreFixture store) => store.Builds.BuildCache().Where(e => e.Type == "source.local");
}
