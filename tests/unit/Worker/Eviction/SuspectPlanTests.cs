namespace Orchestrator.Tests.Unit.Worker.Eviction;

public sealed class SuspectPlanTests
{
    private readonly MemoryScene node = new();

    [Theory]
    [InlineData(5)]
    [InlineData(60)]
    [InlineData(86400)]
    public void A_leak_is_the_suspect_beside_a_larger_database_and_a_small_queue(int seconds)
    {
        node.Hold("db", 600);
        node.Hold("queue", 30);
        node.Run(seconds, time => node.Set("leak", 360 * time / seconds));
        Assert.Equal(["leak"], node.Suspects);
        Assert.Equal("leak", node.Suspect);
    }

    [Fact]
    public void A_leak_is_the_suspect_just_after_a_database_has_started()
    {
        node.Run(1);
        node.Run(5, _ => node.Set("db", 600));
        node.Run(30, time => node.Set("leak", 13 * time));
        Assert.Equal(["leak"], node.Suspects);
    }

    [Fact]
    public void A_leak_is_the_suspect_on_a_node_that_has_been_nearly_full_for_long()
    {
        node.Hold("db", 950);
        node.Run(50, time => node.Set("leak", time));
        Assert.Equal("leak", node.Suspect);
        Assert.Equal(["leak"], node.Suspects);
    }

    [Fact]
    public void The_growth_of_replicas_is_added()
    {
        node.Hold("db", 500);
        node.Run(50, time => Array.ForEach([1, 2, 3, 4, 5], slot => node.Set($"leak.{slot}", 1.9 * time)));
        Assert.Equal("leak", node.Suspect);
    }

    [Fact]
    public void A_leak_that_grows_in_steps_stays_the_suspect_between_them()
    {
        node.Hold("db", 600);
        node.Run(155, time => node.Set("leak", 24 * Math.Floor(time / 10)));
        Assert.Equal("leak", node.Suspect);
    }

    [Fact]
    public void A_program_that_has_fitted_is_no_suspect()
    {
        node.Hold("db", 950);
        Assert.Null(node.Suspect);
    }

    [Fact]
    public void A_queue_that_grows_beside_a_faster_program_on_the_host_is_no_suspect()
    {
        node.Hold("db", 500);
        node.Run(48, time =>
        {
            node.Outside = 6 * time;
            node.Set("queue", 4 * time);
        });
        Assert.Empty(node.Suspects);
    }

    [Fact]
    public void A_newcomer_is_no_suspect_once_another_program_takes_the_memory()
    {
        node.Run(1);
        node.Run(5, _ => node.Set("db", 850));
        Assert.Equal("db", node.Suspect);
        node.Run(10, time => node.Outside = 10 * time);
        Assert.Null(node.Suspect);
    }

    [Fact]
    public void A_small_program_that_takes_the_rest_is_not_blamed_for_a_leak_that_has_paused()
    {
        node.Run(1);
        node.Run(95, time => node.Set("leak", 10 * time));
        node.Run(45, time => node.Set("queue", time));
        Assert.Equal(["leak"], node.Suspects);
    }

    [Fact]
    public void A_heap_that_rises_and_falls_is_not_blamed_for_a_slow_leak()
    {
        node.Hold("heap", 400);
        node.Run(3600, time =>
        {
            node.Set("heap", 100 + (5 * (time % 60)));
            node.Set("leak", time / 6.1);
        });
        Assert.DoesNotContain("heap", node.Suspects);
    }

    [Fact]
    public void A_program_stays_the_suspect_while_the_kernel_kills_its_processes()
    {
        node.Hold("db", 600);
        node.Run(39, time => node.Set("leak", 10 * time));
        for (var kill = 0; kill < 20; kill++)
        {
            node.ReportKill("leak");
            node.Run(10, time => node.Set("leak", 340 + (5 * time)));
            Assert.Equal("leak", node.Suspect);
        }
    }

    [Theory]
    [InlineData(300, 0)]
    [InlineData(950, 360)]
    public void The_users_of_a_calm_node_are_read_seldom(int used, int listingsInAnHour)
    {
        node.Hold("db", used);
        var before = node.Listings;
        node.Run(3600);
        Assert.InRange(node.Listings - before, 0, listingsInAnHour);
    }
}
