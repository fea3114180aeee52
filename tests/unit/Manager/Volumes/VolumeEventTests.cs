using Orchestrator.Manager.Api;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class VolumeEventTests : VolumeScene
{
    private readonly FakeNode cluster = new();

    public VolumeEventTests() => Scene.Observe = applied =>
    {
        foreach (var change in applied.Changes)
            cluster.Changes.Writer.TryWrite(new(applied.State, change.Kind, change.Before, change.After));
    };

    [Fact]
    public async Task A_move_has_events_for_its_start_and_for_its_end_or_cancellation()
    {
        Begin(VolumeDataMode.Follow);
        Move(Third);
        Move(First);
        Move(Second);
        FinishMove();
        Assert.Equal(
            [
                "move-start epoch=1 node=host-1 target=host-3", "move-cancel epoch=1 node=host-1 target=host-3",
                "move-start epoch=1 node=host-1 target=host-2", "move epoch=2 node=host-2",
            ],
            await EventsAsync());
    }

    [Fact]
    public async Task A_failover_and_a_repair_have_events()
    {
        Begin(null, copies: 1);
        var repair = new CopyRepair { Node = Second, At = Scene.Now };
        Scene.Report(Volume, Volume.Status with { Standbys = [new() { Node = Second, Epoch = 1 }], Repair = repair });
        Lose();
        var events = await EventsAsync();
        Assert.Equal(2, events.Count);
        Assert.Equal("repair epoch=1 node=host-2", events[0]);
        Assert.Matches(@"^failover epoch=2 missing\.until=2026\S+Z node=host-2$", events[1]);
    }

    [Fact]
    public async Task A_restore_and_an_abandon_have_events()
    {
        Begin(VolumeDataMode.Follow);
        Restore();
        Lose();
        Do(new AbandonVolume("data") { At = Scene.Now });
        Assert.Equal(["restore epoch=2 node=host-1 snapshot=latest", "abandon epoch=3 node=host-2"], await EventsAsync());
    }

    private async Task<List<string>> EventsAsync()
    {
        var events = new List<string>();
        cluster.Changes.Writer.Complete();
        await ClusterEvents.RunAsync(cluster, _ => true, new(), message =>
        {
            var attributes = message.Actor.Attributes.Where(a => a.Key != "name").Select(a => $"{a.Key}={a.Value}");
            if (message is { Type: "volume", Scope: "swarm", Actor.Id: "data" })
                events.Add(string.Join(' ', attributes.Order(StringComparer.Ordinal).Prepend(message.Action)));
        }, TestContext.Current.CancellationToken);
        return events;
    }
}
