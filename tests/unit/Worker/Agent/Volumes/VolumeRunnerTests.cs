using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Agent.Volumes;

/// <summary>Each message has the roles of all volumes of a node. Each wake costs a turn of the volume's loop and jobs.</summary>
public sealed class VolumeRunnerTests : IDisposable
{
    private static readonly NodeId Self = new("self");

    private static readonly OwnedVolume Active = new()
    {
        Name = "data", Id = "id", Epoch = 1, Primary = Self, Origin = new() { Kind = VolumeOriginKind.Existing },
        Status = new() { ActiveEpoch = 1 },
    };

    private readonly TemporaryDirectory root = new();
    private readonly VolumeRunner runner;

    public VolumeRunnerTests()
    {
        var time = new FakeTimeProvider();
        var store = new VolumeStore(new() { Root = root["volumes"], Time = time, Log = NullLogger<VolumeStore>.Instance });
        runner = new("data", new(
            store, Containers: null!, Freezer: null!, new(time), root["state"], new(root.Path, time), () => default, time,
            NullLogger.Instance));
    }

    [Fact]
    public void An_unchanged_role_of_a_settled_volume_wakes_nothing() => Assert.Equal([1, 0, 0], CountWakes(Active, Active, Active));

    [Fact]
    public void A_changed_role_is_taken_also_if_it_returns_to_an_earlier_one()
    {
        Assert.Equal([1, 1, 1], CountWakes(Active, Active with { Revision = "2" }, Active));
        Assert.Null(runner.Context.Newest!.Record.Revision);
    }

    [Fact]
    public void A_role_is_taken_again_after_the_node_has_lost_it()
    {
        CountWakes(Active);
        runner.Context.Newest = null;
        Assert.Equal([1], CountWakes(Active));
        Assert.NotNull(runner.Context.Newest);
    }

    [Fact]
    public void A_role_of_the_last_daemon_stays_if_the_leader_repeats_it()
    {
        var stored = runner.Context.Newest = new(Self, new() { Volume = Active });
        CountWakes(Active);
        Assert.Same(stored, runner.Context.Newest);
    }

    [Fact]
    public void A_volume_that_may_wait_for_others_is_woken_by_each_message()
    {
        OwnedVolume[] unsettled =
        [
            Active with { Epoch = 2 }, Active with { Primary = new("other") }, Active with { Standbys = [new("other")] },
            Active with { Origin = new() { Kind = VolumeOriginKind.Failover } },
        ];
        Assert.All(unsettled, record => Assert.Equal([1, 1], CountWakes(record, record)));
    }

    public void Dispose() => root.Dispose();

    private List<long> CountWakes(params OwnedVolume[] records) => [.. records.Select(record =>
    {
        var before = runner.Context.Version;
        runner.Assign(new(Self, new() { Volume = record with { } }));
        return runner.Context.Version - before;
    })];
}
