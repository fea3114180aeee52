using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class BuildCacheTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-cache-").FullName;
    private readonly SetClock clock = new() { Now = DateTimeOffset.UnixEpoch.AddYears(60) }; // files have today's date

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void A_step_that_was_used_lately_is_not_old_also_after_a_restart()
    {
        var cache = Open();
        cache.Put("used", new() { Created = clock.Now });
        cache.Put("old", new() { Created = clock.Now });
        var begin = clock.Now;
        clock.Now += TimeSpan.FromHours(1);
        Assert.NotNull(cache.Find("used"));
        cache = Open();
        cache.Clear((_, step) => step.Used <= begin);
        Assert.Null(cache.Find("old"));
        Assert.Equal(begin, cache.Find("used")?.Created);
        cache.Clear((_, step) => step.Used <= clock.Now);
        Assert.Empty(Directory.GetFiles(root));
    }

    private BuildCache Open()
    {
        var cache = new BuildCache(root, clock);
        cache.Load();
        return cache;
    }
}
