using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>A node of 1000 MiB, whose reserve is 100 MiB.</summary>
public sealed class MemoryPressurePlanTests
{
    private readonly List<string?> changes = [];
    private MemoryPressureState state = new();
    private int second;

    [Fact]
    public void A_kill_names_the_victim_and_the_largest_users_for_five_minutes()
    {
        Pass(1, available: 300, victim: "service worker");
        Pass(295, available: 300);
        Assert.Equal(
            "the node ran out of memory, and service worker had to give way. The largest users of its 1000 MiB were service db (400 MiB), "
            + "program java outside the cluster (200 MiB), the kernel and files in memory (99 MiB): move or stop one, limit a program "
            + "that grows, or add memory",
            Assert.Single(changes));
        Pass(10, available: 300);
        Assert.Null(state.Message);
    }

    [Fact]
    public void A_node_that_is_nearly_out_of_memory_has_the_condition_until_it_has_clearly_recovered()
    {
        Pass(20, available: 50);
        Pass(20, available: 120);
        Assert.Empty(changes);
        Pass(35, available: 50);
        Assert.StartsWith("the node is nearly out of memory. The largest", state.Message, StringComparison.Ordinal);
        Pass(600, available: 120);
        Pass(55, available: 200);
        Assert.Single(changes);
        Pass(10, available: 200);
        Assert.Null(state.Message);
    }

    [Fact]
    public void An_hour_of_kills_writes_one_message()
    {
        for (var kill = 0; kill < 360; kill++)
        {
            Pass(1, available: 300 - (kill % 50), victim: "service worker");
            Pass(9, available: 50);
        }

        Assert.Single(changes);
    }

    [Fact]
    public void Every_victim_is_named()
    {
        Pass(1, available: 300, victim: "a build");
        Pass(1, available: 300, victim: "service leak");
        Assert.Contains("a build and service leak had to give way", state.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "service leak")]
    [InlineData(60, "service db")]
    public void The_peak_has_a_victim_that_has_just_ended(int seconds, string expected)
    {
        MemorySample? peak = null;
        foreach (var (at, leak) in new[] { (0, 300), (1, 700), (2, 690), (3, 0), (2 + seconds, 0) })
        {
            MemoryUser[] users = [new("service db", 200 << 20), new("service leak", (long)leak << 20)];
            peak = MemoryPressurePlan.KeepPeak(peak, new(TimeSpan.FromSeconds(at), 1000 << 20, 0) { Users = users });
        }

        Assert.Equal(expected, peak?.Users.MaxBy(user => user.Bytes)?.Name);
    }

    private void Pass(int seconds, long available, string? victim = null)
    {
        MemoryUser[] users =
        [
            new("service db", 200 << 20), new("service db", 200 << 20), new("program java outside the cluster", 200 << 20),
            new("service idle", 1 << 20),
        ];
        for (var end = second + seconds; second < end; second++)
        {
            var (memory, before) = (new MemorySample(TimeSpan.FromSeconds(second), 1000 << 20, available << 20), state.Message);
            state = MemoryPressurePlan.Next(state, memory, isThrashing: false, victim is null ? [] : [victim]);
            state = state.NeedsUsers ? MemoryPressurePlan.Describe(state, memory, users) : state;
            if (state.Message != before)
                changes.Add(state.Message);
        }
    }
}
