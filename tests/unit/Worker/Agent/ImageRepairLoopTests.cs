using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Tests.Unit.Worker.Images.Repair;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class ImageRepairLoopTests
{
    private static readonly SuspectImage Suspect = new(TestNode.Assign(1).Task);
    private static readonly ServiceTaskStatus Crashed = new() { State = TaskState.Failed, Cause = "TaskExited" };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(TaskState.Failed, "TaskExited", true)]
    [InlineData(TaskState.Failed, "TaskFailed", true)]
    [InlineData(TaskState.Rejected, "TaskProgramMissing", true)]
    [InlineData(TaskState.Starting, "TaskUnhealthy", false)]
    [InlineData(TaskState.Failed, "TaskNodeOutOfMemory", false)]
    [InlineData(TaskState.Rejected, "TaskImageMissing", false)]
    [InlineData(TaskState.Complete, null, false)]
    public void Only_a_failure_that_a_file_can_cause_counts(TaskState state, string? cause, bool counts) =>
        Assert.Equal(counts, ImageRepairPlan.MayBeOfImage(new() { State = state, Cause = cause }));

    [Theory]
    [InlineData(0.01, 60)]
    [InlineData(10, 10_000)]
    [InlineData(5000, 86_400)]
    public void A_sound_image_is_read_again_only_after_three_more_failures_and_a_long_pause(double took, int pause)
    {
        var sound = ImageRepairPlan.AfterSoundCheck(Suspect with { Failures = 3 }, TimeSpan.Zero, TimeSpan.FromSeconds(took));

        Assert.Null(ImageRepairPlan.FindDueTime(sound with { Failures = sound.Failures + 2 }));
        Assert.Equal(TimeSpan.FromSeconds(pause), ImageRepairPlan.FindDueTime(sound with { Failures = 500 }));
    }

    [Fact]
    public void A_repaired_image_is_read_again_as_soon_as_three_more_tasks_have_failed()
    {
        var repaired = ImageRepairPlan.AfterRepair(Suspect with { Failures = 3, FailedRepairs = 2, NotBefore = TimeSpan.FromHours(1) });

        Assert.Null(ImageRepairPlan.FindDueTime(repaired));
        Assert.Equal(TimeSpan.Zero, ImageRepairPlan.FindDueTime(repaired with { Failures = 3 }));
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(50, 120)]
    public void A_failed_repair_is_repeated_without_another_failed_task(int earlier, int pause) => Assert.Equal(
        TimeSpan.FromSeconds(pause),
        ImageRepairPlan.FindDueTime(ImageRepairPlan.AfterFailure(Suspect with { FailedRepairs = earlier }, TimeSpan.Zero)));

    [Theory]
    [InlineData("orch load")]
    [InlineData("orch image rm --force")]
    public async Task An_image_without_a_source_is_a_condition_until_its_advice_is_followed(string advice)
    {
        await using var scene = await RepairScene.StartAsync(ArchiveKind.Split);
        await File.WriteAllBytesAsync(scene.PathOf("usr/bin/app"), [], Stop);
        var conditions = new NodeConditions(TimeProvider.System);
        var loop = new ImageRepairLoop(scene.Repair, conditions, new HastyClock());
        await using var node = new TestNode(repairs: loop);
        for (var failure = 0; failure < 3; failure++)
            loop.Observe(TestNode.Assign(1, image: scene.Image).Task, Crashed);

        await FakeHost.UntilAsync(() => !conditions.Current.IsEmpty, "the image is reported");
        var condition = Assert.Single(conditions.Current);
        Assert.Equal((ConditionTypes.ImageDamaged, scene.Image), (condition.Type, condition.Subject));
        var command = condition.Message.Split('"').Single(quoted => quoted.StartsWith(advice, StringComparison.Ordinal));
        if (command == "orch load")
            await scene.LoadAsync();
        else
            await scene.Store.RemoveAsync(command.Split(' ')[^1], new() { Force = true }, Stop);

        await FakeHost.UntilAsync(() => conditions.Current.All(one => one.Type != ConditionTypes.ImageDamaged), "the condition has ended");
        if (command == "orch load")
            Assert.Equal(scene.Program, await File.ReadAllBytesAsync(scene.PathOf("usr/bin/app"), Stop));
    }

    [Fact]
    public async Task The_agent_repairs_the_image_of_tasks_that_keep_failing()
    {
        await using var scene = await RepairScene.StartAsync(ArchiveKind.Gzip);
        await scene.Store.TagAsync(scene.Image, "app:1", Stop);
        await File.WriteAllBytesAsync(scene.PathOf("usr/bin/app"), [], Stop);
        var conditions = new NodeConditions(TimeProvider.System);
        await using var node = new TestNode(repairs: new(scene.Repair, conditions, TimeProvider.System));
        node.Manager.Send(complete: true, [.. Enumerable.Range(1, 3).Select(task => TestNode.Assign(task))]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(task => task.Value == TaskState.Running) == 3, "all run");

        for (var task = 1; task <= 3; task++)
            node.Host.Runtime.Exit(node.ContainerOf(task), 1);

        await FakeHost.UntilAsync(() => conditions.Current is [{ Type: ConditionTypes.ImageRepaired }], "the repair is reported");
        Assert.NotEmpty(scene.Log.Lines);
        Assert.Equal(scene.Program, await File.ReadAllBytesAsync(scene.PathOf("usr/bin/app"), Stop));
    }
}
