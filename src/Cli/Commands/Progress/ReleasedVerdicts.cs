using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>
/// A manager of a released version sends no verdict. The client then runs the managers' own plans on the tasks that it watches.
/// </summary>
internal sealed class ReleasedVerdicts
{
    private static readonly Dictionary<NodeId, Node> NoneDown = [];

    private readonly Dictionary<string, SlotJudge> judges = new(StringComparer.Ordinal);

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

        return VerdictPlan.Judge(service, new(ServiceProgress.Count(service, slots.Values), failures), scope, now);
    }
}
