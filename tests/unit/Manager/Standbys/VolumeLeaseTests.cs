using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Standbys.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

public sealed class VolumeLeaseTests : VolumeScene
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider clock = new();
    private readonly FakeNode cluster = new();
    private readonly VolumeLeases leases;

    public VolumeLeaseTests() => leases = new(cluster, clock);

    [Fact]
    public async Task A_lease_counts_from_the_last_confirmation_by_a_quorum()
    {
        Begin(null, copies: 1);
        Assert.Equal(0, Seconds(First));
        await ConfirmAsync();
        clock.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(11, Seconds(First));
        clock.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(0, Seconds(First));
    }

    [Fact]
    public async Task A_primary_that_is_down_gets_no_lease()
    {
        Begin(null, copies: 1);
        await ConfirmAsync();
        Scene.Do(new SetNodeState(First, NodeState.Down, "silent", Scene.Now) { At = Scene.Now, Rules = 8 });
        Assert.Equal(0, Seconds(First));
    }

    [Fact]
    public async Task A_former_primary_gets_no_lease_until_it_has_retired_its_copy()
    {
        Begin(null, copies: 1);
        Scene.Report(Volume, Volume.Status with { Standbys = [new() { Node = Second, Epoch = 1 }] });
        Lose();
        Do(new RegisterNode(First, Scene.State.Nodes[First].Description!, "") { At = Scene.Now });
        await ConfirmAsync();
        Assert.Equal(0, Seconds(First));
        FormerCopy[] kept = [Volume.FormerCopies.Single() with { KeptAs = "data.diverged-1" }];
        Do(new ReportVolumes([new(First, new() { Name = "data", Id = Volume.Id, Epoch = 2, FormerCopies = kept })]) { At = Scene.Now });
        Assert.Equal(15, Seconds(First));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Only_standby_copies_make_heartbeats_more_frequent(int copies, bool isFrequent)
    {
        Begin(VolumeDataMode.Follow, copies);
        cluster.Current = Scene.State;
        Assert.Equal(isFrequent ? TimeSpan.FromSeconds(3) : TimeSpan.MaxValue, leases.Grant(First, Period).MaxPeriod);
    }

    private Task ConfirmAsync() => leases.ConfirmAsync(TestContext.Current.CancellationToken);

    private double Seconds(NodeId node)
    {
        cluster.Current = Scene.State;
        return leases.Grant(node, Period).Lease.TotalSeconds;
    }
}
