using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Replication;

public sealed class StackCopyPlanTests
{
    private static readonly NodeId Near = new("near"), Far = new("far");

    [Fact]
    public void A_stack_with_one_group_that_is_copied_serves_each_standby_alone()
    {
        var own = new CopyTarget("db", Near, ["db"]);
        OwnedVolume[][] groups = [[Volume("db", 10) with { Standbys = [Near, Far] }], [Volume("uploads", 10)]];
        Assert.Equal(3, StackCopyPlan.ListTargets(groups, own, (_, _) => true).Count);
        Assert.Equal([own], StackCopyPlan.ListTargets(groups, own, (name, _) => name == "db"));
        Assert.Equal([own], StackCopyPlan.ListTargets(groups, own, (name, node) => (name, node) != ("db", Near)));
    }

    [Fact]
    public void A_database_commits_last_and_with_the_files_of_its_standby_if_it_has_only_one()
    {
        Assert.Equal(
            [new(Near, IsLast: true), new(Near, IsLast: true), new(Far, IsLast: false)],
            StackCopyPlan.OrderCommits([(Near, true), (Near, false), (Far, false)]));
        Assert.Equal(
            [new(Near, IsLast: true), new(Near, IsLast: false), new(Far, IsLast: true), new(Far, IsLast: false)],
            StackCopyPlan.OrderCommits([(Near, true), (Near, false), (Far, true), (Far, false)]));
    }

    [Theory]
    [InlineData(3600, false, 2, 1.5, true)]
    [InlineData(3600, false, 2, 0.5, false)]
    [InlineData(5, false, 30, 1.5, false)]
    [InlineData(5, true, 30, 0.1, true)]
    [InlineData(5, true, 10, 0.1, false)]
    public void A_volume_is_copied_alone_while_it_is_slow_or_a_shorter_interval_would_repeat_its_long_freeze(
        int every, bool wasSeparate, double took, double frozen, bool isSeparate)
    {
        var uploads = Volume("uploads", every);
        Assert.Equal(isSeparate, StackCopyPlan.IsSeparate(
            uploads, [Volume("db", 5), uploads], wasSeparate, TimeSpan.FromSeconds(took), TimeSpan.FromSeconds(frozen)));
    }

    private static OwnedVolume Volume(string name, int every) => new()
    {
        Name = name, Id = name, Epoch = 1, Primary = new("primary"), Origin = new() { Kind = VolumeOriginKind.Existing },
        Standbys = [Near], Policy = new() { Copies = 1, Every = TimeSpan.FromSeconds(every) },
    };
}
