using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>A node of 1000 MiB that has 10 MiB left.</summary>
public sealed class EvictionPlanTests
{
    private static readonly MemoryTrend Short = new(new(TimeSpan.Zero, 1000 << 20, 10 << 20)) { IsShort = true };

    [Fact]
    public void Builds_give_way_first_then_jobs_then_the_largest_task_and_data_never()
    {
        List<MemoryUser> users =
        [
            User("db", 400, MemoryRank.Data), User("api", 100), User("web", 200), User("backup", 50, MemoryRank.Job),
            User("build", 20, MemoryRank.Build),
        ];
        var order = new List<string>();
        while (EvictionPlan.Choose(users, Short) is { } victim && users.Remove(victim))
            order.Add(victim.Name);
        Assert.Equal(["build", "backup", "web", "api"], order);
    }

    [Theory]
    [InlineData(150, "new")]
    [InlineData(30, "old")]
    public void A_newcomer_gives_way_unless_it_is_far_smaller(int size, string victim) =>
        Assert.Equal(victim, Choose(Short, User("old", 400), User("new", size) with { Age = TimeSpan.FromSeconds(20) }));

    [Fact]
    public void A_score_of_the_user_changes_the_order() =>
        Assert.Equal("small", Choose(Short, User("large", 400), User("small", 50) with { Score = 900 }));

    [Fact]
    public void Nothing_is_evicted_where_that_frees_too_little() =>
        Assert.Null(Choose(Short, User("web", 15), User("api", 20), User("shell", 1, MemoryRank.Job)));

    [Fact]
    public void After_a_futile_eviction_only_a_clearly_larger_task_or_a_build_gives_way()
    {
        var futile = Short with { FutileBytes = 80 << 20 };
        Assert.Null(Choose(futile, User("web", 85), User("api", 60)));
        Assert.Equal("leak", Choose(futile, User("web", 85), User("leak", 300)));
        Assert.Equal("build", Choose(futile, User("web", 85), User("build", 30, MemoryRank.Build)));
    }

    private static string? Choose(MemoryTrend trend, params MemoryUser[] users) => EvictionPlan.Choose(users, trend)?.Name;

    private static MemoryUser User(string name, long mebibytes, MemoryRank rank = MemoryRank.Stateless) =>
        new(name, rank, mebibytes << 20) { IsEvictable = MemoryRankPlan.IsEvictable(new(), rank), Age = TimeSpan.FromDays(1) };
}
