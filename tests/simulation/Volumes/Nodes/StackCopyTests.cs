using Orchestrator.Shared.Standbys;
using static Orchestrator.Tests.Simulation.Volumes.Nodes.StackLab;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The standby copies of two services of one stack, which share a node and no volume.</summary>
[Trait("Seeded", "true")]
public sealed class StackCopyTests
{
    public static TheoryData<ulong> Runs => [.. Seeds.Take(6)];

    [Theory]
    [MemberData(nameof(Runs))]
    public void Whenever_the_power_is_cut_each_row_has_its_file_and_one_standby_has_one_instant(ulong seed)
    {
        var (workers, copies) = new[] { (2, 1), (3, 1), (3, 2) }[seed % 3];
        using var stack = new StackLab(seed, workers, copies);
        Assert.Equal(seed % 3 == 1, !stack.Volume(Database).Standbys.Intersect(stack.Volume(Uploads).Standbys).Any());
        for (var round = 0; round < 8; round++)
        {
            stack.AddsFiles = stack.Random.Chance(60);
            stack.RunFor(stack.Random.Below(9000) / 1000.0, () =>
            {
                stack.CheckOrder();
                Assert.True(workers > 2 || stack.CopiesOf(Database)[0].SequenceEqual(stack.CopiesOf(Uploads)[0]), "the instants differ");
            });
            Assert.All([Database, Uploads], name => Assert.InRange(stack.AgeOf(name).TotalSeconds, 0, 20));
        }

        stack.First.PowerOff();
        stack.Lab.Until(
            state => state.Volumes.Values.All(volume => volume is { Epoch: 2, IsActive: true }), TimeSpan.FromMinutes(2), "both fail over");
        Assert.Empty(Data(Database).Except(Data(Uploads)));
        Assert.NotEmpty(Data(Database));

        string[] Data(string name) => FilesIn(stack.Node(stack.Volume(name).Primary).DataOf(name));
    }

    [Fact]
    public void A_service_that_writes_nothing_is_not_frozen_for_the_database_and_its_copy_stays_current()
    {
        using var stack = new StackLab(1, workers: 3, copies: 1) { AddsFiles = false };
        stack.Lab.RunFor(TimeSpan.FromSeconds(15));
        var (database, web) = (stack.First.CountFreezes(Database), stack.First.CountFreezes(Uploads));
        stack.RunFor(120, () => Assert.InRange(stack.AgeOf(Uploads).TotalSeconds, 0, 20));
        Assert.Equal(web, stack.First.CountFreezes(Uploads));
        Assert.InRange(stack.First.CountFreezes(Database) - database, 20, 25);
    }

    [Theory]
    [InlineData("slow")]
    [InlineData("failing")]
    [InlineData("without its standby")]
    public void The_database_is_copied_without_uploads_that_are(string fault)
    {
        using var stack = new StackLab(1, workers: 3, copies: 1);
        var (disk, standby) = (stack.First.Device, stack.Node(stack.Volume(Uploads).Standbys[0]));
        if (fault == "slow")
            disk.CopyTimes[Uploads] = TimeSpan.FromSeconds(70);
        else if (fault == "failing")
            disk.Unreadable.Add(Uploads);
        else
            standby.PowerOff();
        stack.RunFor(60, () => Assert.True(stack.AgeOf(Database) < FailoverPolicy.MaxAge(stack.Volume(Database)), "no failover"));
        stack.RunFor(120, () => Assert.InRange(stack.AgeOf(Database).TotalSeconds, 0, 15));
        Assert.Null(stack.Volume(Database).Status.Standbys[0].Error);
        Assert.Equal(fault == "slow", stack.Volume(Uploads).Status.Standbys[0].Error is null);

        disk.CopyTimes.Clear();
        disk.Unreadable.Clear();
        if (!standby.HasDaemon)
            standby.Start();
        stack.Lab.RunFor(TimeSpan.FromSeconds(100));
        stack.RunFor(30, stack.CheckOrder);
    }

    [Fact]
    public void After_a_failure_the_stack_has_one_instant_again_without_waiting_for_the_interval()
    {
        using var stack = new StackLab(1, workers: 2, copies: 1);
        stack.First.Device.Unreadable.Add(Database);
        stack.Lab.Until(_ => stack.Volume(Database).Status.Standbys[0].Error is not null, TimeSpan.FromSeconds(10), "a copy fails");
        stack.First.Device.Unreadable.Clear();
        stack.Lab.Until(_ => stack.Volume(Database).Status.Standbys[0].Error is null, TimeSpan.FromSeconds(10), "a copy succeeds");
        stack.Lab.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(stack.CopiesOf(Database)[0], stack.CopiesOf(Uploads)[0]);
    }

    [Fact]
    public void The_volumes_of_different_stacks_keep_their_own_intervals()
    {
        using var stack = new StackLab(1, workers: 2, copies: 1, stackOfUploads: "other");
        var (database, web) = (stack.First.CountFreezes(Database), stack.First.CountFreezes(Uploads));
        stack.Lab.RunFor(TimeSpan.FromSeconds(70));
        Assert.InRange(stack.First.CountFreezes(Database) - database, 13, 15);
        Assert.InRange(stack.First.CountFreezes(Uploads) - web, 9, 11);
    }
}
