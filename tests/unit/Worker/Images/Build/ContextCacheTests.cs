using Microsoft.Extensions.Time.Testing;
using Orchestrator.Worker.Images.Build.Context;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class ContextCacheTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-kept-").FullName;
    private readonly FakeTimeProvider time = new(DateTimeOffset.UnixEpoch);

    [Fact]
    public void The_last_used_ones_are_kept_as_far_as_their_sizes_allow()
    {
        var contexts = new ContextCache(root, time, 100);
        Use(contexts, "a", 40);
        Use(contexts, "b", 40);
        Use(contexts, "a", 45);
        Use(contexts, "c", 40);
        Assert.Equal(["a", "c"], contexts.All.Select(k => k.Key));
        Use(contexts, "too large for any limit", 101);
        Assert.Equal(["a", "c"], contexts.All.Select(k => k.Key));
        Assert.Equal(contexts.All.Select(k => k.Folder).Order(), Directory.GetDirectories(root).Order());
    }

    [Fact]
    public void Pruning_deletes_the_old_ones_that_no_build_uses()
    {
        var contexts = new ContextCache(root, time, 100);
        Use(contexts, "old", 10);
        Use(contexts, "used", 20);
        var until = time.GetUtcNow();
        time.Advance(TimeSpan.FromHours(1));
        Use(contexts, "new", 30);
        using (contexts.Take("used"))
            Assert.Equal(10, contexts.Clear(until));
        Assert.Equal(["new"], contexts.All.Select(k => k.Key));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private static void Use(ContextCache contexts, string key, long size)
    {
        using var lease = contexts.Take(key);
        lease.Size = size;
    }
}
