using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

public sealed class AutoscalePlanTests
{
    private const int Cooldown = AutoscaleScene.Cooldown;

    private static readonly AutoscaleConfig ByRequests = new() { Max = 20, Requests = 10 };
    private static readonly AutoscaleConfig ByCpu = new() { Max = 20, Cpu = 50 };

    [Fact]
    public void The_count_rises_at_once_and_falls_after_the_cooldown()
    {
        var scene = new AutoscaleScene(ByRequests) { Requests = 95 };
        Assert.Equal(10, scene.Pass(2));
        scene.Requests = 25;
        Assert.Equal(10, scene.Pass(Cooldown - 1));
        Assert.Equal(3, scene.Pass(4));
        Assert.Equal(
            ["95 requests a second, and the target is 10 for each replica", "the load has needed at most 3 for 20s"],
            scene.Status.Decisions.Select(decision => decision.Reason));
        scene.Pass(2);
        Assert.Equal(3, scene.Web.Serving.Count);
    }

    [Fact]
    public void A_load_that_wavers_around_the_target_changes_nothing()
    {
        var scene = new AutoscaleScene(ByRequests, replicas: 4);
        for (var round = 0; round < 6; round++)
        {
            scene.Requests = round % 2 == 0 ? 43.9 : 30.1;
            scene.Pass(Cooldown + 5);
        }

        Assert.Empty(scene.Written);
    }

    [Fact]
    public void The_measure_with_the_highest_count_wins()
    {
        var scene = new AutoscaleScene(ByRequests with { MemoryBytes = 100 << 20 }) { Requests = 20, Memory = 450 << 20 };
        Assert.Equal(5, scene.Pass(2));
        Assert.Equal("memory is at 450 MiB, and the target is 100 MiB", scene.Status.Decisions[^1].Reason);
    }

    [Theory]
    [InlineData(100, 2000, 12)]
    [InlineData(0, 800, 2)]
    [InlineData(0, 0, 2)]
    public void The_CPU_is_a_share_of_the_reservation_or_else_the_limit_or_else_one_CPU(long reserved, long limit, int expected)
    {
        var resources = new ResourceRequirements
        {
            Reservations = new() { NanoCpus = reserved * 1_000_000 }, Limits = new() { NanoCpus = limit * 1_000_000 },
        };
        Assert.Equal(expected, new AutoscaleScene(ByCpu, 1, resources) { Cpu = task => task.Slot == 1 ? 600 : 0 }.Pass(2));
    }

    [Fact]
    public void The_work_of_starting_tasks_adds_no_replicas()
    {
        var scene = new AutoscaleScene(ByCpu);
        scene.Cpu = task => scene.Web.Scene.Now - task.RunningSince < TimeSpan.FromSeconds(12) ? 3000 : 800 / scene.Web.Serving.Count;
        Assert.Equal(2, scene.Pass(60));
        Assert.Single(scene.Written);
    }

    [Fact]
    public void Saturated_tasks_reach_a_tenfold_load_in_a_few_steps()
    {
        var scene = new AutoscaleScene(ByCpu, 1, new() { Limits = new() { NanoCpus = 200_000_000 } });
        scene.Cpu = _ => Math.Min(200, 1000 / scene.Web.Serving.Count);
        Assert.Equal(10, scene.Pass(15));
        Assert.InRange(scene.Written.Count, 2, 4);
    }

    [Fact]
    public void One_busy_task_beside_idle_ones_does_not_drive_the_count_to_the_maximum() =>
        Assert.Equal(2, new AutoscaleScene(ByCpu) { Cpu = task => task.Slot == 1 ? 1000 : 0 }.Pass(60));

    [Fact]
    public void A_new_leader_waits_a_whole_cooldown_before_the_count_falls()
    {
        var scene = new AutoscaleScene(ByRequests, replicas: 6);
        scene.Pass(Cooldown - 3);
        scene.ChangeLeader();
        Assert.Equal(6, scene.Pass(Cooldown - 1));
        Assert.Equal(1, scene.Pass(4));
    }

    [Fact]
    public void A_clock_that_jumps_ahead_does_not_end_the_cooldown()
    {
        var scene = new AutoscaleScene(ByRequests, replicas: 6);
        scene.Pass(5);
        scene.Web.Scene.Advance(3600);
        Assert.Equal(6, scene.Pass(Cooldown - 1));
    }

    [Theory]
    [InlineData(true, "the requests are not known: the proxy of node host-2 does not report them")]
    [InlineData(false, "CPU and memory are not known: node host-2 sends no samples")]
    public void A_measure_that_stays_away_keeps_the_replicas_and_is_reported_once(bool byRequests, string problem)
    {
        var scene = new AutoscaleScene(byRequests ? ByRequests : ByCpu, replicas: 4) { Silent = "node-2" };
        Assert.Equal(4, scene.Pass(5 * Cooldown));
        Assert.Equal(problem, Assert.Single(scene.Written).Problem);
        scene.Silent = null;
        Assert.Equal((1, null), (scene.Pass(Cooldown + 6), scene.Status.Problem));
    }

    [Fact]
    public void Without_a_node_for_more_replicas_the_count_stops_rising_and_that_is_reported_once()
    {
        var scene = new AutoscaleScene(ByRequests, 1, new() { Reservations = new() { NanoCpus = 1_000_000_000 } }) { Requests = 60 };
        scene.Pass(4);
        scene.Requests = 150;
        Assert.Equal((6, 4), (scene.Pass(60), scene.Web.Serving.Count));
        Assert.StartsWith("no node can take another replica: no suitable node", scene.Status.Problem, StringComparison.Ordinal);
        Assert.Equal(2, scene.Written.Count);

        scene.Requests = 35;
        Assert.Equal((4, 4, null), (scene.Pass(60), scene.Web.Serving.Count, scene.Status.Problem));
    }

    [Theory]
    [InlineData(3, "the load needs more than the maximum of 3 replicas")]
    [InlineData(1, null)]
    public void A_load_above_the_maximum_is_a_problem_unless_the_service_has_only_one_size(int max, string? problem)
    {
        var scene = new AutoscaleScene(ByRequests with { Max = (ulong)max }) { Requests = 1e300 };
        Assert.Equal((max, problem), (scene.Pass(30), scene.Status.Problem));
    }

    [Fact]
    public void A_service_stops_without_requests_and_starts_with_the_next_one()
    {
        var scene = new AutoscaleScene(new() { Min = 0, Max = 1 }) { Requests = 0 }; // an open WebSocket
        Assert.Equal(1, scene.Pass(3 * Cooldown));
        scene.Requests = null;
        Assert.Equal(1, scene.Pass(Cooldown - 1));
        Assert.Equal(0, scene.Pass(4));

        // The first moments of a term, in which not all proxies have reported, start nothing.
        scene.ChangeLeader();
        scene.Silent = "node-2";
        Assert.Equal(0, scene.Pass(5));
        scene.Requests = 0;
        Assert.Equal(1, scene.Pass(1));
        Assert.Equal(["no request for 20s", "a request has arrived"], scene.Status.Decisions.Select(decision => decision.Reason));
    }
}
