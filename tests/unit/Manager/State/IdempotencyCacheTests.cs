using Orchestrator.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class IdempotencyCacheTests
{
    [Fact]
    public void A_version_keeps_its_content_whatever_is_made_from_it()
    {
        var first = IdempotencyCache.Empty.Remember("a", new(1));
        var (left, right) = (first.Remember("b", new(2)), first.Remember("c", new(3)));
        Assert.Equal([1, null, null], Indexes(first));
        Assert.Equal([1, 2, null], Indexes(left));
        Assert.Equal([1, null, 3], Indexes(right));
        Assert.Equal([null, null, null], Indexes(IdempotencyCache.Empty));

        static ulong?[] Indexes(IdempotencyCache cache) => [cache.Find("a")?.Index, cache.Find("b")?.Index, cache.Find("c")?.Index];
    }

    [Fact]
    public void A_write_into_a_full_cache_allocates_little()
    {
        var ids = Enumerable.Range(0, 4 * IdempotencyCache.Capacity).Select(i => $"{i}").ToArray();
        var (cache, outcome) = (IdempotencyCache.Empty, new Outcome(1));
        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var id in ids)
            cache = cache.Remember(id, cache.Find(id) ?? outcome);
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / ids.Length, 0, 300);
    }
}
