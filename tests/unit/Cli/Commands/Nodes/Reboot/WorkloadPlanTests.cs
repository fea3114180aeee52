using Orchestrator.Cli.Commands.Nodes.Reboot;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot.RebootScene;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot;

public sealed class WorkloadPlanTests
{
    private static readonly OwnedVolume Data = VolumeOf(TasksOf(Replicated("db", 1, 1), "a")[0], "b");
    private static readonly StandbyStatus Copy = Data.Status.Standbys[0];

    [Fact]
    public void A_service_lacks_replicas_but_a_job_does_not()
    {
        var job = Replicated("job", 0, 1);
        Service[] services =
        [
            Replicated("web", 2, 3), Replicated("stopped", 0, 0), Replicated("moving", 2, 1),
            job with { Spec = job.Spec with { Mode = new() { ReplicatedJob = new() } } },
        ];

        Assert.Equal("web", Assert.Single(WorkloadPlan.ListShortfalls(StateOf(LeaderOf("a")), new(services, [], []))).Subject);
    }

    [Fact]
    public void A_standby_counts_once_its_node_is_up_and_its_copy_is_from_after_the_reboot()
    {
        Assert.False(Lacks(Data, WorkerOf("b")));
        Assert.True(Lacks(Data, WorkerOf("b") with { Status = new() { State = NodeState.Down } }));
        Assert.True(Lacks(Data with { KnownStops = [new(new("b"), new("b"))] }, WorkerOf("b")));
        Assert.True(Lacks(Data with { Status = new() { Standbys = [Copy with { Epoch = 1 }] } }, WorkerOf("b")));
        Assert.True(Lacks(Data with { Status = new() { Standbys = [Copy with { Error = "full" }] } }, WorkerOf("b")));
        Assert.True(Lacks(Data with { Standbys = [] }, WorkerOf("b")));
    }

    [Fact]
    public void A_copy_that_no_node_could_have_or_that_no_service_needs_is_not_missing()
    {
        Assert.False(Lacks(Data with { Standbys = [] }));
        Assert.False(Lacks(Data with { Standbys = [] }, WorkerOf("b") with { Spec = new() { Availability = NodeAvailability.Drain } }));
        Assert.False(Lacks(Data with { Standbys = [], Users = [] }, WorkerOf("b")));
    }

    [Fact]
    public void An_ignored_volume_needs_no_copy() => Assert.Empty(WorkloadPlan.ListShortfalls(
        StateOf(LeaderOf("a"), WorkerOf("b")), new Workload([], [], [Data with { Standbys = [] }]).Without([Data.Name])));

    private static bool Lacks(OwnedVolume volume, params Node[] others) =>
        WorkloadPlan.ListShortfalls(StateOf([LeaderOf("a"), .. others]), new([], [], [volume])).Count > 0;
}
