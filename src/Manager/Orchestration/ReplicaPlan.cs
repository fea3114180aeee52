using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Reconciles replicated services: fills the slots 1 to N and empties those above.</summary>
internal static class ReplicaPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var create = new List<NewTask>();
        var remove = new List<DesiredChange>();
        var dependencies = new DependencyConditions(state);
        foreach (var (service, slots) in Slot.All(state))
        {
            if (service.Spec.Mode.IsGlobal || service.Spec.Mode.IsJob)
                continue;
            var replicas = (int)(service.Spec.Mode.Replicated?.Replicas ?? 1);
            var byNumber = slots.ToDictionary(s => s.Number);
            for (var number = 1; number <= replicas; number++)
            {
                var slot = byNumber.GetValueOrDefault(number);
                if (slot is not { IsFilled: true })
                    create.Add(new(ids.NextTask(), service.Id, service.SpecVersion.Index, number, default,
                        Slot.FirstDesired(dependencies.HoldsStart(service), service, slot)));
            }

            remove.AddRange(slots.Where(s => s.Number > replicas).SelectMany(s => s.Tasks)
                .Where(t => t.DesiredState < TaskState.Remove).Select(t => new DesiredChange(t.Id, TaskState.Remove)));
        }

        return new(SlotCommands.Build(create, remove, now));
    }
}
