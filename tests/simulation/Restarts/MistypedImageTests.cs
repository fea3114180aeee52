using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Restarts;

/// <summary>Managers, agents and their pulls, with a registry that does not have an image.</summary>
public sealed class MistypedImageTests
{
    private const string Mistyped = "wbe:1";

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_mistyped_image_costs_the_registry_a_request_every_few_minutes_and_the_state_nothing(int nodes)
    {
        var lab = Begin(nodes);
        lab.Create(Service("web", Mistyped, replicas: 10));
        lab.RunFor(TimeSpan.FromMinutes(10));
        Assert.All(lab.Hosts, h => Assert.InRange(h.RegistryRequests.Count, 6, 12));
        var entries = lab.State.Index;
        lab.RunFor(TimeSpan.FromHours(6));
        Assert.All(lab.Hosts, h => Assert.InRange(h.RegistryRequests.Count, 6 * 12, (6 * 24) + 12));
        Assert.InRange(lab.State.Index - entries, 1ul, (ulong)nodes * 6 * 24 * 10);
        Assert.All(lab.State.Tasks.Scan().GroupBy(t => t.Slot), slot => Assert.InRange(slot.Count(), 1, 5));
        lab.Until(_ => Live(lab)
            .All(t => t.Status.Err?.Contains("No such image: wbe:1 (the registry has none)", StringComparison.Ordinal) == true),
            TimeSpan.FromMinutes(1), "each task says why it waits");
    }

    [Fact]
    public void Ten_tasks_of_one_image_on_one_node_ask_the_registry_once()
    {
        var lab = Begin(nodes: 1);
        lab.Create(Service("web", "web:1", replicas: 10));
        lab.UntilSettled(TimeSpan.FromSeconds(10));
        Assert.Single(lab.Hosts[0].RegistryRequests);
    }

    [Fact]
    public void A_waiting_task_runs_soon_after_the_image_comes_and_at_once_when_the_service_is_updated()
    {
        var lab = Begin(nodes: 1);
        var id = lab.Create(Service("web", Mistyped, replicas: 2));
        lab.RunFor(TimeSpan.FromHours(1));
        lab.Until(_ => Live(lab).All(t => t.Status.NextAttempt > lab.Now), TimeSpan.FromMinutes(1),
            "both tasks say when the next attempt comes");
        lab.Hosts[0].Images.Add(Mistyped);
        lab.Hosts[0].Pulls.Forget(Mistyped);
        Assert.InRange(lab.UntilSettled(TimeSpan.FromSeconds(10)), TimeSpan.Zero, TimeSpan.FromSeconds(8));

        Update(lab, id, "wbe:2");
        lab.RunFor(TimeSpan.FromHours(1));
        Assert.Equal(UpdateState.Paused, lab.State.Services[id].UpdateStatus!.State);
        Update(lab, id, "web:2");
        lab.Until(
            s => s.Tasks.Scan().Count(
                t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running }
                    && t.Spec.ContainerSpec!.Image == "web:2") == 2,
            TimeSpan.FromSeconds(20), "the new image runs");
    }

    [Fact]
    public void An_update_learns_at_once_that_its_image_is_known_to_be_missing()
    {
        var lab = Begin(nodes: 1);
        lab.Create(Service("other", Mistyped, replicas: 1));
        lab.RunFor(TimeSpan.FromHours(1));
        var id = lab.Create(Service("web", "web:1", replicas: 3));
        lab.Until(s => s.Tasks.Scan().Count(t => t.ServiceId == id && t.Status.State == TaskState.Running) == 3, TimeSpan.FromSeconds(10),
            "it runs");
        Update(lab, id, Mistyped);
        lab.Until(s => s.Services[id].UpdateStatus?.State == UpdateState.Paused, TimeSpan.FromSeconds(3), "the update is paused");
    }

    [Fact]
    public void A_service_that_waits_for_its_image_goes_at_once_when_it_is_removed()
    {
        var lab = Begin(nodes: 1);
        var id = lab.Create(Service("web", Mistyped, replicas: 3));
        lab.RunFor(TimeSpan.FromHours(1));
        lab.Do(at => new RemoveService(id) { At = at });
        lab.Until(s => s.Tasks.Count == 0 && s.Services.Count == 0, TimeSpan.FromSeconds(3), "nothing is left of it");
    }

    private static LivenessLab Begin(int nodes)
    {
        var lab = new LivenessLab(1, managers: 1, nodes);
        foreach (var host in lab.Hosts)
            host.Registry = image =>
                image.StartsWith("wbe", StringComparison.Ordinal) ? new ImageException(ImageFault.NotFound, "the registry has none") : null;
        return lab;
    }

    private static IEnumerable<ServiceTask> Live(LivenessLab lab) => lab.State.Tasks.Scan().Where(t => t.DesiredState <= TaskState.Running);

    private static ServiceSpec Service(string name, string image, ulong replicas) => new()
    {
        Name = name,
        Mode = new() { Replicated = new() { Replicas = replicas } },
        TaskTemplate = new() { ContainerSpec = new() { Image = image } },
    };

    private static void Update(LivenessLab lab, ServiceId id, string image) => Assert.Null(lab.Do(at =>
    {
        var service = lab.State.Services[id];
        var template = service.Spec.TaskTemplate;
        return new UpdateService(id, service.Version.Index, service.Spec with
        {
            TaskTemplate = template with { ContainerSpec = template.ContainerSpec! with { Image = image } },
        }) { At = at };
    }).Refusal);
}
