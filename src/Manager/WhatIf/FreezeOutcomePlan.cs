using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Describes the tasks that a scenario would freeze on the nodes that remain.</summary>
internal static class FreezeOutcomePlan
{
    /// <summary>Counts the tasks of any service that serve after the scenario, and are not frozen.</summary>
    internal static Func<ServiceId, int> CountServing(WhatIfRun run)
    {
        var (serving, frozen) = (WhatIfRun.CountServing(run.After), ListTasks(run).CountBy(task => task.ServiceId).ToDictionary());
        return service => serving(service) - frozen.GetValueOrDefault(service);
    }

    internal static IEnumerable<WhatIfService> ListServices(WhatIfRun run)
    {
        var (before, after) = (WhatIfRun.CountServing(run.Before), CountServing(run));
        return ListTasks(run).DistinctBy(task => task.ServiceId)
            .Select(task => new WhatIfService(task.ServiceName, before(task.ServiceId), after(task.ServiceId), after(task.ServiceId)));
    }

    internal static IEnumerable<WhatIfFinding> ListFindings(WhatIfRun run) =>
        from volume in run.Frozen
        from task in ListTasks(run, volume).DistinctBy(task => task.ServiceId)
        let standby = run.Hostname(volume.Standbys.First(run.Scenario.Lost.Contains))
        let advice = FreezeRules.FindVitalStandby(run.Before, volume) is null ? "" : $": {ProblemTypes.FreezeAdvice}"
        select new WhatIfFinding(
            WhatIfVerdict.Fails,
            $"{task.ServiceName} would freeze on {run.Hostname(volume.Primary)}, because volume {volume.Name} needs the quorum or its "
            + $"standby on {standby}{advice}") { Service = task.ServiceName, Volume = volume.Name };

    private static IEnumerable<ServiceTask> ListTasks(WhatIfRun run) =>
        run.Frozen.SelectMany(volume => ListTasks(run, volume)).DistinctBy(task => task.Id);

    private static IEnumerable<ServiceTask> ListTasks(WhatIfRun run, OwnedVolume volume) =>
        volume.Tasks(run.Before).Where(task => task.IsServing && task.NodeId == volume.Primary);
}
