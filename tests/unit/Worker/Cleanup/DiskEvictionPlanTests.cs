using Orchestrator.Worker.Cleanup;
using Orchestrator.Worker.Engine.Disk;

namespace Orchestrator.Tests.Unit.Worker.Cleanup;

public sealed class DiskEvictionPlanTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DiskCapacity Full = Disk(49, 500);
    private static readonly CleanupFacts Facts = new(Now, TimeSpan.FromMinutes(2)) { DisposableTasks = ["swarm"] };

    [Theory]
    [InlineData("swarm", false, false, "Replace")]
    [InlineData("swarm", false, true, "Name")] // a database without a volume, which its next task would not get
    [InlineData("compose", true, false, "Stop")]
    [InlineData("compose", true, true, "Stop")]
    [InlineData("unknown", false, false, "Name")] // no manager has responded
    [InlineData(null, false, false, "Stop")]
    public void Only_files_that_no_later_task_gets_and_that_hold_no_database_are_deleted(
        string? task, bool isReplica, bool hasDatabase, string action)
    {
        var writer = Writer("c", 600, 1) with
        {
            Container = new("c") { Task = task, IsReplica = isReplica }, Usage = new(600, 1) { Changed = Now, HasMatch = hasDatabase },
        };
        Assert.Equal(action, DiskEvictionPlan.Plan([writer], Full, Facts, [])!.Action.ToString());
    }

    [Fact]
    public void The_container_with_the_most_of_what_the_disk_lacks_gives_way()
    {
        DiskItem[] writers = [Writer("bytes", 600, 60), Writer("files", 60, 600)];
        Assert.Equal("bytes", DiskEvictionPlan.Plan(writers, Full, Facts, [])!.Subject);
        Assert.Equal("files", DiskEvictionPlan.Plan(writers, Disk(300, 49), Facts, [])!.Subject);
        Assert.Null(DiskEvictionPlan.Plan(writers, Disk(50, 500), Facts, []));
    }

    [Fact]
    public void A_container_that_is_small_or_idle_does_not_pay_for_a_full_volume()
    {
        var idle = Writer("idle", 300, 1) with { Usage = new(300, 1) { Changed = Now.AddHours(-1) } };
        Assert.Null(DiskEvictionPlan.Plan([Writer("small", 49, 1), idle], Full, Facts, []));
    }

    [Fact]
    public void A_container_that_a_person_has_started_again_is_only_named()
    {
        var plan = DiskEvictionPlan.Plan([Writer("c", 600, 1)], Full, Facts, ["c"])!;
        Assert.Equal(EvictionAction.Name, plan.Action);
        Assert.Matches("^container c has filled the disk .*\"orch rm --force c\"", plan.Explain(Full));
    }

    private static DiskCapacity Disk(long freeBytes, long freeInodes) => DiskCapacity.From(new(1000, freeBytes, 1000, freeInodes, 0));

    private static DiskItem Writer(string name, long bytes, long inodes) =>
        new(DiskItemKind.Container, name, []) { IsActive = true, Container = new(name), Usage = new(bytes, inodes) { Changed = Now } };
}
