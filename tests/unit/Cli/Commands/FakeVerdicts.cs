using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The verdicts of a fake manager: the managers' own plans, run on a test's tasks.</summary>
internal sealed class FakeVerdicts
{
    private static readonly Dictionary<NodeId, Node> NoneDown = [];

    private readonly Dictionary<string, SlotJudge> judges = new(StringComparer.Ordinal);

    /// <summary>A verdict that the test has stated stays.</summary>
    internal Service AddTo(Service service, IEnumerable<ServiceTask> tasks, ChangeScope scope, DateTimeOffset now) => service with
    {
        ServiceStatus = (service.ServiceStatus ?? new()) with
        {
            Verdict = service.ServiceStatus?.Verdict ?? Judge(service, tasks, scope, now),
        },
    };

    /// <param name="tasks">The tasks of the service's current spec.</param>
    internal ServiceVerdict Judge(Service service, IEnumerable<ServiceTask> tasks, ChangeScope scope, DateTimeOffset now)
    {
        var slots = tasks.Where(task => task.JobIteration == service.JobStatus?.JobIteration)
            .GroupBy(TaskSlotKey.From, StringComparer.Ordinal)
            .ToDictionary(slot => slot.Key, slot => slot.ToList(), StringComparer.Ordinal);
        var failures = new List<SlotFailure>();
        foreach (var (name, slot) in slots)
        {
            if (!judges.TryGetValue($"{service.Id}/{name}", out var judge))
                judges[$"{service.Id}/{name}"] = judge = new(name);
            if (judge.Find(slot, service, NoneDown, now) is { } failure)
                failures.Add(failure);
        }

        return VerdictPlan.Judge(service, new(ProgressPlan.Count(service, slots.Values), failures), scope, now);
    }
}
