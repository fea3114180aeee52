using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class WatchTests
{
    [Fact]
    public async Task A_watcher_sees_every_change_after_its_call_even_before_its_first_read()
    {
        var broadcast = new ChangeBroadcast();
        using var stop = new CancellationTokenSource();
        var changes = broadcast.Subscribe(() => ClusterState.Empty, stop.Token);
        broadcast.Publish(Entry("a", "b"));
        broadcast.Publish(Entry("c"));
        var seen = new List<object?>();
        await foreach (var change in changes)
        {
            seen.Add(change.After);
            if (seen.Count == 3)
                break;
        }

        Assert.Equal(["a", "b", "c"], seen);
    }

    [Fact]
    public async Task An_entry_of_any_size_reaches_a_watcher_without_a_lag()
    {
        var broadcast = new ChangeBroadcast();
        var changes = broadcast.Subscribe(() => ClusterState.Empty, CancellationToken.None);
        broadcast.Publish(Entry([.. Enumerable.Repeat("x", ChangeBroadcast.BufferedChanges), "last"]));
        var seen = await changes.Take(ChangeBroadcast.BufferedChanges + 1).ToListAsync(TestContext.Current.CancellationToken);
        Assert.DoesNotContain(seen, change => change.Lagged);
        Assert.Equal("last", seen[^1].After);
    }

    [Fact]
    public async Task A_watcher_that_falls_behind_is_notified_once_gets_the_net_changes_and_then_follows_again()
    {
        var (broadcast, scene) = (new ChangeBroadcast(), new Scene());
        await using var changes = broadcast.Subscribe(() => scene.State, CancellationToken.None).GetAsyncEnumerator();
        for (var i = 0; i < ChangeBroadcast.BufferedEntries + 2; i++)
            broadcast.Publish(scene.Do(Config($"c{i}")));
        broadcast.Publish(scene.Do(new RemoveConfig("c0") { At = scene.Now }));
        for (var i = 0; i < ChangeBroadcast.BufferedEntries; i++)
            Assert.Equal($"create c{i}", await NextAsync());
        Assert.Equal("events_dropped ", await NextAsync());
        broadcast.Publish(scene.Do(Config("later")));
        foreach (var expected in new[] { "remove c0", "create c4096", "create c4097", "create later" })
            Assert.Equal(expected, await NextAsync());

        CreateConfig Config(string name) => new(name, new() { Name = name, Data = [1] }) { At = scene.Now };

        async Task<string> NextAsync()
        {
            Assert.True(await changes.MoveNextAsync());
            var message = ClusterEvents.FromChange(changes.Current)!;
            return $"{message.Action} {message.Actor.Id}";
        }
    }

    [Fact]
    public async Task After_a_snapshot_only_objects_that_were_written_have_changed_and_failed_tasks_are_counted()
    {
        var scene = new Scene();
        scene.Create(Scene.Spec("old"));
        scene.Settle();
        var before = scene.State;
        var web = scene.Create(Scene.Spec("web"));
        scene.Settle();
        scene.Report(scene.Tasks.Single(t => t.ServiceId == web), TaskState.Failed);
        using var bytes = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(line => line)]);
        var restored = await StateSnapshot.ReadAsync(bytes, TestContext.Current.CancellationToken);
        var changes = StateDiff.Between(before, restored).ToList();
        Assert.Equal([ChangeKind.Created, ChangeKind.Created], changes.Select(c => c.Kind));
        var failures = new TaskFailures();
        changes.ForEach(c => failures.Follow(new(restored, c.Kind, c.Before, c.After)));
        Assert.Equal(1, failures.CountFor(web));
    }

    [Fact]
    public void A_watcher_that_has_lagged_learns_of_records_without_a_version()
    {
        var alert = new Alert { Key = "disk" };
        var volume = new OwnedVolume { Name = "db", Id = "v", Epoch = 1, Primary = new("n"), Origin = new() { Kind = VolumeOriginKind.Existing } };
        var before = ClusterState.Empty with { Alerts = ClusterState.Empty.Alerts.SetItem(alert.Key, alert) };
        var after = before with { Alerts = before.Alerts.SetItem(alert.Key, alert with { }), Volumes = before.Volumes.SetItem("db", volume) };

        Assert.Equal([new(ChangeKind.Created, null, volume)], StateDiff.Between(before, after));
    }

    [Fact]
    public async Task A_restored_state_wakes_an_idle_watcher()
    {
        var broadcast = new ChangeBroadcast();
        await using var changes = broadcast.Subscribe(() => ClusterState.Empty, CancellationToken.None).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        broadcast.Restored(ClusterState.Empty);
        Assert.True(await next);
        Assert.True(changes.Current.Lagged);
    }

    [Fact]
    public async Task A_waiter_sleeps_through_changes_that_it_does_not_watch()
    {
        var stop = TestContext.Current.CancellationToken;
        var broadcast = new ChangeBroadcast();
        var seen = new ClusterState { Index = 1 };
        var current = seen;
        var work = broadcast.WantedAsync(() => current, s => s.Differs(seen, StateParts.Work), stop);
        var members = broadcast.WantedAsync(() => current, s => s.Differs(seen, StateParts.Members), stop);
        var any = broadcast.WantedAsync(() => current, s => s.Index > 1, stop);
        Assert.False(any.IsCompleted);

        Apply(current with { Index = 2, Configs = current.Configs.SetItem("c", new() { Id = "c", Spec = new() }) });
        Assert.Equal(2u, (await any).Index);
        Assert.False(work.IsCompleted || members.IsCompleted);

        Apply(current with { Index = 3, Nodes = current.Nodes.SetItem(new("n"), new() { Id = new("n") }) });
        Assert.Equal(3u, (await members).Index);
        Assert.False(work.IsCompleted);

        Apply(
            current with { Index = 4, Services = current.Services.SetItem(new("s"), new() { Id = new("s"), Spec = new() { Name = "s" } }) });
        Assert.Equal(4u, (await work).Index);

        void Apply(ClusterState state)
        {
            current = state;
            broadcast.Publish(new(state, new(state.Index), []));
        }
    }

    [Fact]
    public async Task A_waiter_is_notified_of_a_restored_state_and_ends_when_cancelled()
    {
        var broadcast = new ChangeBroadcast();
        var current = ClusterState.Empty;
        using var stop = new CancellationTokenSource();
        var wanted = broadcast.WantedAsync(() => current, s => s.Index >= 9, CancellationToken.None);
        var never = broadcast.WantedAsync(() => current, _ => false, stop.Token);
        current = new() { Index = 9 };
        broadcast.Restored(current);
        Assert.Same(current, await wanted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => never);
    }

    [Fact]
    public void A_write_of_one_kind_leaves_the_other_parts_as_they_were()
    {
        // What the loops' sleep stands on: Apply makes no new collection for what it does not change.
        var scene = new Scene();
        var before = scene.State;
        scene.Do(new CreateConfig("c", new() { Name = "c", Data = [1] }) { At = scene.Now, RequestId = "r" });
        Assert.Single(scene.State.Configs);
        Assert.False(scene.State.Differs(before, StateParts.Members | StateParts.Work));
    }

    private static Applied Entry(params string[] objects) =>
        new(ClusterState.Empty, new(1), [.. objects.Select(o => new ObjectChange(ChangeKind.Created, null, o))]);
}
