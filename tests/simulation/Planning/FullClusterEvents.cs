using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>Gives every service a reservation, so that the cluster is full, and half of them a priority.</summary>
internal sealed class FullClusterEvents(SeededRandom random)
{
    internal Command Adapt(Command command) => command switch
    {
        CreateService create => create with { Spec = WithPriority(Reserving(create.Spec)) },
        UpdateService update when random.Chance(30) => update with { Spec = WithPriority(update.Spec) },
        _ => command,
    };

    private ServiceSpec Reserving(ServiceSpec spec) => spec with
    {
        TaskTemplate = spec.TaskTemplate with
        {
            Resources = new()
            {
                Reservations = new() { MemoryBytes = (1 + random.Below(5)) * (128L << 20), NanoCpus = random.Below(4) * 250_000_000L },
            },
        },
    };

    private ServiceSpec WithPriority(ServiceSpec spec) => spec with
    {
        Orch = (spec.Orch ?? new()) with { Priority = random.Chance(35) ? ServicePriority.Normal : (ServicePriority)(random.Below(3) - 1) },
    };
}
