using Microsoft.Extensions.Time.Testing;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class BuildCacheTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-cache-").FullName;
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch.AddYears(60)); // files have today's date

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void A_step_that_was_used_lately_is_not_old_also_after_a_restart()
    {
        var cache = Open();
        cache.Put("used", new() { Created = clock.GetUtcNow() });
        cache.Put("old", new() { Created = clock.GetUtcNow() });
        var begin = clock.GetUtcNow();
        clock.Advance(TimeSpan.FromHours(1));
        Assert.NotNull(cache.Find("used"));
        cache = Open();
        cache.Clear((_, step) => step.Used <= begin);
        Assert.Null(cache.Find("old"));
        Assert.Equal(begin, cache.Find("used")?.Created);
        cache.Clear((_, step) => step.Used <= clock.GetUtcNow());
        Assert.Empty(Directory.GetFiles(root));
    }

    private BuildCache Open()
    {
        var cache = new BuildCache(root, clock);
        cache.Load();
        return cache;
    }
}
