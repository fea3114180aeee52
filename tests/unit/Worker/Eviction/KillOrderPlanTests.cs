using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>A node of 1000 MiB, so the kernel's sum for a process is its score plus its mebibytes.</summary>
public sealed class KillOrderPlanTests
{
    private const long Mebi = 1 << 20;

    [Theory]
    [InlineData(150, 700)]
    [InlineData(500, 300)]
    [InlineData(900, 60)]
    [InlineData(600, 0)]
    public void A_small_newcomer_never_goes_before_the_largest_process(int database, int free) =>
        Assert.InRange(ScoreArrival(Sample(free, User("db", database))) + 20, 0, database - 1);

    [Theory]
    [InlineData(450, 400)]
    [InlineData(600, 300)]
    [InlineData(900, 60)]
    public void A_newcomer_that_takes_the_free_memory_goes_before_the_database_and_after_a_build(int database, int free) =>
        Assert.InRange(ScoreArrival(Sample(free, User("db", database))) + free, database + 1, OomScorePlan.Disposable);

    [Fact]
    public void A_container_of_many_small_processes_gives_a_newcomer_no_score() =>
        Assert.Equal(0, KillOrderPlan.ScoreArrival(Sample(200, User("workers", 700)), _ => 35 * Mebi));

    [Fact]
    public void A_process_that_the_kernel_would_not_choose_by_its_size_gives_a_newcomer_no_score() => Assert.Equal(
        0, ScoreArrival(Sample(100, User("db", 400) with { IsExempt = true }, User("preview", 400) with { IsDisposable = true })));

    [Theory]
    [InlineData(800, 60, 100)]
    [InlineData(450, 450, 50)]
    [InlineData(30, 800, 150)]
    public void The_suspect_goes_before_the_database_and_after_a_build(int database, int leak, int free)
    {
        var score = KillOrderPlan.ScoreSuspect(Sample(free, User("db", database), User("leak", leak), User("leak", 1)), "leak");
        Assert.InRange(score, database, OomScorePlan.Disposable - leak - free);
    }

    [Fact]
    public void A_suspect_of_many_small_processes_goes_before_a_daemon_whose_program_is_not_the_nodes_memory()
    {
        const int daemon = 90, process = 32;
        var memory = Sample(40, User("leak", 940)) with { DaemonBytes = daemon * Mebi };
        Assert.InRange(KillOrderPlan.ScoreSuspect(memory, "leak") + process, daemon + 1, OomScorePlan.Disposable);
    }

    [Fact]
    public void With_swap_a_score_is_a_share_of_memory_and_swap()
    {
        var memory = Sample(100, User("db", 600), User("leak", 800)) with { TotalSwap = 1000 * Mebi, FreeSwap = 400 * Mebi };
        Assert.Equal((347, 207), (KillOrderPlan.ScoreSuspect(memory, "leak"), ScoreArrival(memory with { Users = [User("db", 600)] })));
    }

    private static int ScoreArrival(MemorySample memory) => KillOrderPlan.ScoreArrival(memory, user => user.Bytes);

    private static MemoryUser User(string name, int mebibytes) => new(name, mebibytes * Mebi);

    private static MemorySample Sample(int free, params MemoryUser[] users) =>
        new(TimeSpan.Zero, 1000 * Mebi, free * Mebi) { Users = users };
}
