using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Puts the report of a scenario together.</summary>
internal static class WhatIfReportPlan
{
    internal static WhatIfReport Plan(WhatIfRun run)
    {
        var slots = TaskOutcomePlan.Plan(run);
        var (before, after) = (WhatIfRun.CountServing(run.Before), FreezeOutcomePlan.CountServing(run));
        var (services, findings) = (new List<WhatIfService>(), ClusterFindings(run).ToList());
        findings.AddRange(MemoryOutcomePlan.Plan(run, slots)); // before the other notes, because a survey shows only the first
        foreach (var ofService in slots.GroupBy(slot => slot.Service.Id).OrderBy(own => own.First().Task.Service, StringComparer.Ordinal))
        {
            var id = ofService.Key;
            var lowest = Math.Min(run.LowestOf(id) ?? before(id), after(id));
            var routes = run.Before.RouteIndex.ByService.GetValueOrDefault(id)?.Routes ?? [];
            services.Add(new(ofService.First().Task.Service, before(id), lowest, after(id))
            {
                Routes = [.. routes.Where(r => r.Redirect is null).Select(r => r.Host).Distinct(StringComparer.Ordinal)],
            });
            findings.AddRange(ServiceOutcomePlan.Plan(run, services[^1], [.. ofService]));
        }

        services.AddRange(FreezeOutcomePlan.ListServices(run).ExceptBy([.. services.Select(known => known.Name)], other => other.Name));
        findings.InsertRange(0, FreezeOutcomePlan.ListFindings(run));
        var data = DataOutcomePlan.Plan(run, slots, after);
        findings.AddRange(data.Select(outcome => outcome.Finding));
        findings.AddRange(ImageOutcomePlan.Plan(run));
        findings.AddRange(AddressOutcomePlan.Plan(run));
        return new()
        {
            Verdict = Worst(findings),
            Quorum = run.Quorum,
            Findings = [.. findings.OrderByDescending(finding => finding.Verdict)],
            Services = services,
            Volumes = [.. data.Select(outcome => outcome.Volume).OfType<WhatIfVolume>()],
            Tasks =
            [
                .. slots.Select(slot => slot.Task).OrderBy(task => task.Outcome).ThenBy(task => task.Service, StringComparer.Ordinal)
                    .ThenBy(task => task.Slot),
            ],
        };
    }

    internal static WhatIfVerdict Worst(IEnumerable<WhatIfFinding> findings) =>
        findings.Select(finding => finding.Verdict).DefaultIfEmpty(WhatIfVerdict.Survives).Max();

    private static IEnumerable<WhatIfFinding> ClusterFindings(WhatIfRun run)
    {
        var (managers, left, holds) = run.Quorum;
        var count = $"{left} of {managers} manager{(managers == 1 ? "" : "s")}";
        if (!holds)
        {
            var others = run.Frozen.Count > 0 ? "that are not frozen " : "";
            yield return new(WhatIfVerdict.Fails, $"the quorum would be lost, with {count}: "
                + $"tasks on the other nodes {others}would keep running, but no task would move and nothing could be changed");
            if (run.Scenario.Lost is [var lost] && TakeoverRules.Advise(run.Before, lost) is { } advice)
                yield return new(WhatIfVerdict.Survives, advice);
        }

        if (HasProxy(run.Before) && !HasProxy(run.After))
            yield return new(WhatIfVerdict.Fails, "no node with a proxy would be left, so every route would be down");
    }

    private static bool HasProxy(ClusterState state) =>
        !state.RouteIndex.IsEmpty && ProxyNodes.List(state).Any(node => node.Status.State != NodeState.Down);
}
