using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Unit.Worker.Agent.Load;

public sealed class CapacityReporterTests
{
    private static readonly ServiceId Web = new("web");

    private readonly FakeTimeProvider time = new();
    private readonly Dictionary<TaskId, TaskCounters> tasks = [];
    private readonly CapacityReporter reporter;
    private FreeResources free = new(400 << 20, 1000 << 20, 50_000);
    private int readings;

    public CapacityReporterTests() => reporter = new(
        new() { Node = new("n"), Description = new(), Jitter = () => 0, FreeResources = () => free, TaskCounters = _ => ReadTasks() },
        time, NullLogger.Instance);

    [Fact]
    public void Tasks_that_start_are_reported_by_their_largest_and_leave_the_nodes_figure_as_it_is()
    {
        Sample();
        Start("a", 100);
        Start("b", 50);
        var report = Sample();
        Assert.Equal((400 << 20, 250 << 20), (report.MemoryBytes, report.AvailableMemoryBytes));
        Assert.Equal([new(Web, 100 << 20)], report.Services);
    }

    [Fact]
    public void An_idle_node_has_nothing_to_send_and_reads_its_tasks_once_a_minute()
    {
        Start("a", 100);
        var first = Sample();
        for (var i = 0; i < 120; i++)
        {
            free = new((300 + (i % 5)) << 20, (1000 - (i % 9)) << 20, 50_000 - i);
            Assert.Same(first, Sample());
        }

        Assert.Equal(11, readings);
    }

    [Fact]
    public void Memory_disk_space_and_inodes_that_other_programs_take_are_reported()
    {
        Sample();
        free = free with { MemoryBytes = 100 << 20 };
        Assert.Equal(100 << 20, Sample().MemoryBytes);
        free = free with { DiskBytes = 500 << 20 };
        Assert.Equal(500 << 20, Sample().DiskBytes);
        free = free with { Inodes = 10 };
        Assert.Equal(10, Sample().Inodes);
    }

    private Dictionary<TaskId, TaskCounters> ReadTasks()
    {
        readings++;
        return tasks;
    }

    private void Start(string task, long mebibytes)
    {
        tasks[new(task)] = new(Web, 0, MemoryBytes: 1 << 30) { OwnMemoryBytes = mebibytes << 20 };
        free = free with { MemoryBytes = free.MemoryBytes - (mebibytes << 20) };
    }

    private CapacityReport Sample()
    {
        time.Advance(TimeSpan.FromSeconds(5));
        reporter.Sample();
        return reporter.Current!;
    }
}
