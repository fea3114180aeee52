using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Describes the consequences of a scenario for one service, from the outcomes of its slots.</summary>
internal static class ServiceOutcomePlan
{
    private const int MaxNamedRoutes = 3;

    internal static IEnumerable<WhatIfFinding> Plan(WhatIfRun run, WhatIfService counts, IReadOnlyList<SlotOutcome> slots) =>
        Findings(run, counts, slots).Select(finding => finding with { Service = counts.Name });

    /// <summary>The number of members that a set needs; null if the service is no such set, or the scenario changes its size.</summary>
    internal static int? Majority(WhatIfRun run, Service service) =>
        run.Scenario.Scales(service.Id) ? null : MemberSets.FindMajority(service.Spec, SlotPlan.Count(service));

    private static IEnumerable<WhatIfFinding> Findings(WhatIfRun run, WhatIfService counts, IReadOnlyList<SlotOutcome> slots)
    {
        var (service, name) = (slots[0].Service, counts.Name);
        var waiting = slots.Where(slot => slot.Task.Outcome == WhatIfTaskOutcome.Waits).ToList();
        var reason = Explain(run, waiting.FirstOrDefault() ?? slots[0]);
        var hadTasks = counts.Before > 0 && !service.Spec.Mode.IsJob;
        var majority = Majority(run, service) is { } needed && counts.Before >= needed ? needed : 0;
        var members = $"of its {SlotPlan.Count(service)} members";
        if (hadTasks && counts.After == 0 && run.Quorum.Holds && run.Scenario.Scaled.Contains((service.Id, 0UL)))
            yield return new(WhatIfVerdict.Survives, $"{name}{Routes(counts)} would have no task");
        else if (hadTasks && counts.After == 0)
            yield return new(WhatIfVerdict.Fails, $"{name}{Routes(counts)} would be down: {reason}");
        else if (counts.After < majority)
            yield return new(WhatIfVerdict.Fails, $"{name} would lose its quorum, with {counts.After} {members}: {reason}");
        else if (waiting.Count > 0)
            yield return new(WhatIfVerdict.Degraded, $"{name} would be missing {Tasks(waiting.Count)}: {reason}");

        if (hadTasks && counts is { Lowest: 0, After: > 0 })
            yield return new(WhatIfVerdict.Survives, $"{name}{Routes(counts)} would be down {Until(run, slots)}");
        else if (counts.Lowest < majority && counts.After >= majority)
            yield return new(WhatIfVerdict.Survives, $"{name} would have only {counts.Lowest} {members}, no quorum, {Until(run, slots)}");
        if (service.UpdateStatus is { IsInProgress: true })
            yield return new(WhatIfVerdict.Survives, $"{name} is being updated, so its tasks may get other nodes than those shown");
        if (FindUnprovenImage(run, service, slots) is { } image)
        {
            yield return new(WhatIfVerdict.Survives, $"{name} has run only on {slots[0].Task.From}, and its image {image} has no digest: "
                + "the new node, a manager or a registry must have that image");
        }
    }

    /// <summary>The scheduler's words for a lost volume advise giving it up, which is wrong while its node is in fact up.</summary>
    private static string? Explain(WhatIfRun run, SlotOutcome slot)
    {
        if (!run.Quorum.Holds || slot.Old is not { } old)
            return slot.Task.Reason;
        var away = TaskVolumes.Used(run.After, old).Where(v => v.PinsTasks(run.After) && run.Scenario.Lost.Contains(v.Primary));
        return away.FirstOrDefault(volume => !UnwrittenVolumeRules.BeginsAgain(run.After, volume)) switch
        {
            null => slot.Task.Reason,
            { NodePath: { } path } => $"its path {path} would be unavailable",
            { Name: var name } => $"its volume {name} would be unavailable",
        };
    }

    private static string Tasks(int count) => count == 1 ? "1 task" : $"{count} tasks";

    private static string Routes(WhatIfService service) => service.Routes.Count == 0 ? ""
        : $" ({string.Join(", ", service.Routes.Take(MaxNamedRoutes))}{(service.Routes.Count > MaxNamedRoutes ? ", …" : "")})";

    private static string Until(WhatIfRun run, IReadOnlyList<SlotOutcome> slots)
    {
        var lost = slots.Select(slot => slot.Old).OfType<ServiceTask>().Where(old => run.Scenario.Lost.Contains(old.NodeId)).ToList();
        if (lost.Count == 0)
            return "from the stop of its task until the new one has started";
        var hasStandIns = run.Scenario.Lost.Count == 1
            && lost.TrueForAll(old => StandInRules.AppliesTo(run.Before, run.Before.Services[old.ServiceId], old));
        if (hasStandIns)
            return $"until the node has been silent for {HumanDuration.Format(StandInRules.Delay(run.Before)).ToLowerInvariant()} "
                + "and a new task has started";
        var timeout = NodeLoss.Timeout(run.Before);
        var wait = lost.SelectMany(old => TaskVolumes.Used(run.Before, old)).Where(volume => volume.Standbys.Count > 0)
            .Select(volume => FailoverPolicy.After(volume) ?? timeout).DefaultIfEmpty(timeout).Max();
        var cause = wait == timeout ? "the node is considered lost" : "a standby takes over";
        return $"until {cause} ({HumanDuration.Format(wait).ToLowerInvariant()}) and a new task has started";
    }

    /// <summary>
    /// An image that was built or loaded on a worker gets no digest and no second copy. Only the nodes on which it has run are sure to
    /// have it.
    /// </summary>
    private static string? FindUnprovenImage(WhatIfRun run, Service service, IReadOnlyList<SlotOutcome> slots) =>
        service.Spec.TaskTemplate is { ImageDigest: null, ContainerSpec.Image: { } image } && !image.Contains('@', StringComparison.Ordinal)
        && run.Before.Images.GetValueOrDefault(image) is not { IsLocal: true }
        && slots.Any(slot => slot.Task.Outcome == WhatIfTaskOutcome.Moves)
        && run.Before.Tasks.OfService(service.Id).Where(task => task.RunningSince is not null)
            .All(task => task.NodeId == slots[0].Old?.NodeId)
            ? image
            : null;
}
