using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Leadership;

public sealed class QuarantineTests
{
    private readonly RecordingLogger<Quarantine> log = new();
    private readonly Quarantine quarantine;
    private Scene scene = new();

    public QuarantineTests() => quarantine = new(new("control plane", TimeProvider.System, log));

    [Theory]
    [InlineData("planning")]
    [InlineData("placing tasks")]
    public void A_service_on_which_a_plan_throws_keeps_no_other_from_running_and_the_operator_learns_of_it(string stage)
    {
        scene.Network("net");
        var bad = scene.Create(Scene.On(Scene.Publishing(Scene.Spec("bad", 3), new PortConfig { TargetPort = 80 }), "net"));
        scene.Create(Scene.On(Scene.Publishing(Scene.Spec("good", 3), new PortConfig { TargetPort = 80 }), "net"));
        Corrupt(bad, spec =>
            stage == "planning" ? spec with { Orch = new() { DependsOn = [UnknownCondition] } } : WithNullConstraint(spec));

        Settle();

        Assert.Equal(
            3, scene.Tasks.Count(t => t is { ServiceName: "good", Status.State: TaskState.Assigned, NetworksAttachments.Count: 1 }));
        Assert.Contains(log.Lines, l => l.Contains($"{stage} for service bad", StringComparison.Ordinal));
        Assert.StartsWith($"{stage} for service bad fails inside orch", Assert.Single(quarantine.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_service_is_tried_again_after_a_minute_and_at_once_when_it_is_changed()
    {
        var bad = scene.Create(Scene.Spec("bad", 2));
        Corrupt(bad, WithNullConstraint);
        Settle();
        Assert.Equal(scene.Now + Quarantine.Duration, scene.Plan(quarantine).WakeAt);

        scene.Advance(60);
        Assert.Equal(scene.Now + Quarantine.Duration, scene.Plan(quarantine).WakeAt);
        Assert.Single(quarantine.Problems);

        scene.Update(bad, _ => Scene.Spec("bad", 2));
        Settle();
        Assert.Equal([TaskState.Assigned, TaskState.Assigned], scene.Tasks.Select(t => t.Status.State));
        Assert.Empty(quarantine.Problems);
    }

    [Fact]
    public void A_service_in_quarantine_can_be_removed()
    {
        var bad = scene.Create(Scene.Spec("bad", 2));
        Corrupt(bad, WithNullConstraint);
        Settle();

        scene.Do(new RemoveService(bad) { At = scene.Now });
        Settle();

        Assert.Empty(scene.State.Services);
        Assert.Empty(quarantine.Problems);
    }

    private static ServiceDependency UnknownCondition => new() { Service = "good", Condition = (DependencyCondition)99 };

    private static ServiceSpec WithNullConstraint(ServiceSpec spec) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [null!] } } };

    /// <summary>Stores a spec that validation would refuse.</summary>
    private void Corrupt(ServiceId id, Func<ServiceSpec, ServiceSpec> change)
    {
        var service = scene.State.Services[id];
        scene = new(scene.State with { Services = scene.State.Services.SetItem(id, service with { Spec = change(service.Spec) }) });
    }

    private void Settle()
    {
        for (var rounds = 0; scene.Plan(quarantine).Commands is [_, ..] commands; rounds++)
        {
            Assert.InRange(rounds, 0, 20);
            scene.Do(new Turn(commands) { At = scene.Now });
        }
    }
}
