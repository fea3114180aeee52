using Orchestrator.Manager.Dispatch.Capacity;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>A service has a task on the first two of three nodes. Figures are in MiB.</summary>
public sealed class MeasurementTableTests
{
    private readonly Scene scene = new(3);
    private readonly ServiceId web;
    private MeasurementTable table = new();
    private int entries;

    public MeasurementTableTests()
    {
        web = scene.Create(Scene.Spec("web", 2));
        scene.Settle();
    }

    private long Peak => scene.State.MeasuredServices[web].TaskMemoryBytes >> 20;

    private long Memory => scene.State.MeasuredNodes[new("node-1")].MemoryBytes >> 20;

    [Fact]
    public void Figures_that_swing_for_a_day_are_stored_once_at_their_worst()
    {
        for (var minute = 0; minute < 24 * 60; minute++)
        {
            Report(1, memory: minute % 2 == 0 ? 800 : 400, task: (minute % 30 == 1 ? 300 : 100) + (minute % 7));
            Pass(60);
        }

        Assert.Equal((2, 400, 301), (entries, Memory, Peak));
    }

    [Fact]
    public void A_node_loses_memory_at_once_and_regains_it_after_a_delay()
    {
        Report(1, memory: 800, task: 100);
        Report(1, memory: 300, task: 100);
        Assert.Equal(300, Memory);
        Report(1, memory: 800, task: 100);
        Assert.Equal((300, scene.Now + MeasurementTable.GainDelay), (Memory, Pass(0)));
        Assert.Null(Pass(MeasurementTable.GainDelay.TotalSeconds));
        Assert.Equal(800, Memory);
    }

    [Fact]
    public void A_service_has_the_peak_of_its_largest_task_in_the_last_hour()
    {
        Report(1, memory: 800, task: 100);
        Report(2, memory: 800, task: 400);
        Report(2, memory: 800, task: 200);
        Pass(1800);
        Report(2, memory: 800, task: 50);
        Assert.Equal(400, Peak);
        Pass(1800);
        Assert.Equal(200, Peak);
        Assert.Null(Pass(3600));
        Assert.Equal(100, Peak);
    }

    [Fact]
    public void A_new_leader_keeps_the_peak_while_a_moved_task_warms_up()
    {
        Report(2, memory: 800, task: 400);
        table = new();
        Report(1, memory: 800, task: 20);
        Pass(600);
        Report(1, memory: 800, task: 390);
        Assert.Null(Pass(7200));
        Assert.Equal(400, Peak);
    }

    [Fact]
    public void A_service_keeps_its_peak_while_it_runs_no_task()
    {
        Report(1, memory: 800, task: 400);
        table.Remove(new("node-1"));
        Pass(0);
        Assert.Null(Pass(7200));
        Assert.Equal(400, Peak);
    }

    [Fact]
    public void A_node_has_no_say_about_a_service_that_it_does_not_run()
    {
        Report(3, memory: 800, task: 400);
        Assert.Empty(scene.State.MeasuredServices);
    }

    [Fact]
    public void A_command_that_was_not_stored_is_made_again()
    {
        table.Add(scene.State, new("node-1"), new() { MemoryBytes = -5, Services = [new(web, long.MaxValue)] });
        Assert.IsType<RecordMeasurements>(Assert.Single(table.Plan(scene.State, scene.Now).Commands));
        Pass(0);
        Assert.Equal((0, 1L << 24), (Memory, Peak));
    }

    private void Report(int node, long memory, long task)
    {
        table.Add(scene.State, new($"node-{node}"), new()
        {
            MemoryBytes = memory << 20, AvailableMemoryBytes = (memory - task) << 20, Services = [new(web, task << 20)],
        });
        Pass(0);
    }

    /// <summary>Stores what is due after this time, and returns the table's time to wake.</summary>
    private DateTimeOffset? Pass(double seconds)
    {
        scene.Advance(seconds);
        var decision = table.Plan(scene.State, scene.Now);
        if (decision.Commands is [var command])
        {
            entries++;
            scene.Do(command);
            decision = table.Plan(scene.State, scene.Now);
        }

        Assert.Empty(decision.Commands);
        return decision.WakeAt;
    }
}
