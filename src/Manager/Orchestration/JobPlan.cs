using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Runs replicated jobs: each of the slots 1 to N has to complete once, and the job says how many run at the same time. A slot that failed
/// for good is left as it is. Tasks of earlier runs are removed before their slots are used again.
/// </summary>
internal static class JobPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var create = new List<NewTask>();
        var remove = new List<DesiredChange>();
        var dependencies = new DependencyConditions(state);
        foreach (var all in Slot.All(state))
        {
            var (service, slots) = all;
            remove.AddRange(Removed(all.Former));
            if (service.Spec.Mode.ReplicatedJob is not { } job)
                continue;
            var total = (int)(job.TotalCompletions ?? job.MaxConcurrent ?? 1);
            var stops = all.Former.Where(t => !t.IsGone).Select(t => t.Slot).ToHashSet();
            var filled = slots.Where(s => s.IsFilled).Select(s => s.Number).ToHashSet();
            var free = (int)(job.MaxConcurrent ?? 1) - slots.Count(s => s.HasLive && s.Number <= total);
            for (var number = 1; number <= total && free > 0; number++)
            {
                if (filled.Contains(number))
                    continue;
                free--;
                if (!stops.Contains(number))
                    create.Add(new(ids.NextTask(), service.Id, service.SpecVersion.Index, number, default,
                        Slot.FirstDesired(dependencies.HoldsStart(service))));
            }

            remove.AddRange(Removed(slots.Where(s => s.Number > total).SelectMany(s => s.Tasks)));
        }

        return new(SlotCommands.Build(create, remove, now));
    }

    private static IEnumerable<DesiredChange> Removed(IEnumerable<ServiceTask> tasks) =>
        tasks.Where(t => t.DesiredState < TaskState.Remove).Select(t => new DesiredChange(t.Id, TaskState.Remove));
}
