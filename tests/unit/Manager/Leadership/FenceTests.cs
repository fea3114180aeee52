using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Leadership;

public sealed class FenceTests
{
    private readonly Scene scene = new();
    private readonly ToldLog<Fence> log = new();
    private readonly Fence fence;

    public FenceTests() => fence = new(new("control plane", TimeProvider.System, log));

    public static TheoryData<string> RoomNames => [.. ControlTurn.Rooms.Select(r => r.Name)];

    /// <summary>For every reconciler: all other services get their tasks, addresses, ports and nodes.</summary>
    [Theory]
    [MemberData(nameof(RoomNames))]
    public void A_service_on_which_a_room_throws_keeps_no_other_from_running(string name)
    {
        scene.Network("net");
        scene.Create(Scene.On(Scene.Publishing(Scene.Spec("good", 3), new PortConfig { TargetPort = 80 }), "net"));
        scene.Create(Scene.On(Scene.Publishing(Scene.Spec("bad", 3), new PortConfig { TargetPort = 80 }), "net"));
        Settle([.. ControlTurn.Rooms.Select(r => r.Name == name ? r with { Plan = ThrowsOnBad(r) } : r)]);
        Assert.Equal(3, scene.Tasks.Count(t => Of(t) == "good" && t.Status.State == TaskState.Assigned && t.NetworksAttachments.Count > 0));
        Assert.Contains(log.Lines,
            l => l.Contains($"{name} of service bad", StringComparison.Ordinal) && l.Contains("no bad ones", StringComparison.Ordinal));
    }

    [Fact]
    public void A_service_is_looked_at_again_after_a_while_and_at_once_when_it_is_changed()
    {
        var bad = scene.Create(Scene.Spec("bad"));
        var throws = true;
        var room = ControlTurn.Rooms.Single(r => r.Name == "replicas");
        var rooms =
            new[] { room with { Plan = (state, now, ids) => throws && state.Services.Count > 0
                ? throw new InvalidOperationException()
                : room.Plan(state, now, ids) } };
        var wake = Plan(rooms).WakeAt;
        Assert.Equal(scene.Now + Fence.Rest, wake);
        throws = false;
        Assert.Empty(Plan(rooms).Commands);
        scene.Update(bad, s => s with { Labels = new Dictionary<string, string> { ["a"] = "b" } });
        Assert.Single(Plan(rooms).Commands);
        scene.Advance(60);
        Assert.Single(Plan(rooms).Commands);
    }

    [Fact]
    public void A_room_that_throws_whatever_it_sees_loses_its_turn_and_the_others_have_theirs()
    {
        scene.Create(Scene.Spec("web", 2));
        Settle([.. ControlTurn.Rooms.Select(
            r => r.Name == "placement" ? r with { Plan = (_, _, _) => throw new NotSupportedException("never") } : r)]);
        Assert.Equal(2, scene.Tasks.Count);
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Pending, t.Status.State));
        Assert.Contains(log.Lines, l => l.Contains("placement failed", StringComparison.Ordinal));
        scene.Advance(61);
        Settle(null);
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
    }

    [Fact]
    public void A_command_that_would_throw_when_it_is_applied_is_left_out()
    {
        scene.Create(Scene.Spec("web", 2));
        var broken = new Room("broken", (_, now, _) => new([new DeleteTasks([default]) { At = now }, new Turn([null!]) { At = now }]));
        Settle([broken, .. ControlTurn.Rooms]);
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
        Assert.Contains(log.Lines, l => l.Contains("Turn of broken", StringComparison.Ordinal));
    }

    private string Of(ServiceTask task) => scene.State.Services[task.ServiceId].Spec.Name;

    private Decision Plan(IReadOnlyList<Room>? rooms) => ControlTurn.Plan(scene.State, scene.Now, scene.Ids, fence, rooms);

    private void Settle(IReadOnlyList<Room>? rooms)
    {
        for (var turns = 0; turns < 20; turns++)
        {
            var decision = Plan(rooms);
            if (decision.Commands.Count == 0)
                return;
            scene.Do(new Turn(decision.Commands) { At = scene.Now });
        }

        Assert.Fail("the control plane never rests");
    }

    /// <summary>As long as it would do something for the service.</summary>
    private static Func<ClusterState, DateTimeOffset, IdSource, Decision> ThrowsOnBad(Room room) => (state, now, ids) =>
    {
        var without = room.Without(state, state.Services.Values.Where(s => s.Spec.Name == "bad").Select(s => s.Id).ToHashSet());
        return without.Tasks.Count < state.Tasks.Count || without.Services.Count < state.Services.Count
            ? throw new InvalidOperationException("no bad ones")
            : room.Plan(state, now, ids);
    };
}
