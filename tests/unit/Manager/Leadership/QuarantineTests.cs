using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Leadership;

public sealed class QuarantineTests
{
    private readonly Scene scene = new();
    private readonly RecordingLogger<Quarantine> log = new();
    private readonly Quarantine quarantine;

    public QuarantineTests() => quarantine = new(new("control plane", TimeProvider.System, log));

    public static TheoryData<string> ReconcilerNames => [.. ControlTurn.Reconcilers.Select(r => r.Name)];

    /// <summary>For every reconciler: all other services get their tasks, addresses, ports and nodes.</summary>
    [Theory]
    [MemberData(nameof(ReconcilerNames))]
    public void A_service_on_which_a_reconciler_throws_keeps_no_other_from_running(string name)
    {
        scene.Network("net");
        scene.Create(Scene.On(Scene.Publishing(Scene.Spec("good", 3), new PortConfig { TargetPort = 80 }), "net"));
        scene.Create(Scene.On(Scene.Publishing(Scene.Spec("bad", 3), new PortConfig { TargetPort = 80 }), "net"));
        Settle([.. ControlTurn.Reconcilers.Select(r => r.Name == name ? r with { Plan = ThrowsOnBad(r) } : r)]);
        Assert.Equal(
            3, scene.Tasks.Count(t => ServiceName(t) == "good" && t.Status.State == TaskState.Assigned && t.NetworksAttachments.Count > 0));
        Assert.Contains(log.Lines,
            l => l.Contains($"{name} of service bad", StringComparison.Ordinal) && l.Contains("no bad ones", StringComparison.Ordinal));
    }

    [Fact]
    public void A_service_is_looked_at_again_after_a_while_and_at_once_when_it_is_changed()
    {
        var bad = scene.Create(Scene.Spec("bad"));
        var throws = true;
        var reconciler = ControlTurn.Reconcilers.Single(r => r.Name == "replicas");
        var reconcilers =
            new[] { reconciler with { Plan = (state, now, ids) => throws && state.Services.Count > 0
                ? throw new InvalidOperationException()
                : reconciler.Plan(state, now, ids) } };
        var wake = Plan(reconcilers).WakeAt;
        Assert.Equal(scene.Now + Quarantine.Duration, wake);
        throws = false;
        Assert.Empty(Plan(reconcilers).Commands);
        scene.Update(bad, s => s with { Labels = new Dictionary<string, string> { ["a"] = "b" } });
        Assert.Single(Plan(reconcilers).Commands);
        scene.Advance(60);
        Assert.Single(Plan(reconcilers).Commands);
    }

    [Fact]
    public void A_reconciler_that_always_throws_is_skipped_and_the_others_run()
    {
        scene.Create(Scene.Spec("web", 2));
        Settle([.. ControlTurn.Reconcilers.Select(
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
        var broken =
            new Reconciler("broken", (_, now, _) => new([new DeleteTasks([default]) { At = now }, new Turn([null!]) { At = now }]));
        Settle([broken, .. ControlTurn.Reconcilers]);
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
        Assert.Contains(log.Lines, l => l.Contains("Turn of broken", StringComparison.Ordinal));
    }

    private string ServiceName(ServiceTask task) => scene.State.Services[task.ServiceId].Spec.Name;

    private Decision Plan(IReadOnlyList<Reconciler>? reconcilers) =>
        ControlTurn.Plan(scene.State, scene.Now, scene.Ids, quarantine, reconcilers);

    private void Settle(IReadOnlyList<Reconciler>? reconcilers)
    {
        for (var rounds = 0; rounds < 20; rounds++)
        {
            var decision = Plan(reconcilers);
            if (decision.Commands.Count == 0)
                return;
            scene.Do(new Turn(decision.Commands) { At = scene.Now });
        }

        Assert.Fail("the control plane never rests");
    }

    /// <summary>As long as it would do something for the service.</summary>
    private static Func<ClusterState, DateTimeOffset, IdSource, Decision> ThrowsOnBad(Reconciler reconciler) => (state, now, ids) =>
    {
        var without = reconciler.Without(state, state.Services.Values.Where(s => s.Spec.Name == "bad").Select(s => s.Id).ToHashSet());
        return without.Tasks.Count < state.Tasks.Count || without.Services.Count < state.Services.Count
            ? throw new InvalidOperationException("no bad ones")
            : reconciler.Plan(state, now, ids);
    };
}
