using Orchestrator.Manager.Routes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Predicts whether the addresses of the lost nodes would leave DNS, in a cluster that keeps its routes' records.</summary>
internal static class AddressOutcomePlan
{
    private const int MaxNamed = 3;

    internal static IEnumerable<WhatIfFinding> Plan(WhatIfRun run)
    {
        var lost = run.Scenario.Lost.SelectMany(id => PublicAddresses.List(run.Before.Nodes[id])).ToList();
        var affected = PublicAddresses.AreKept(run.Before)
            ? run.Before.AddressRecords.Values.Where(records => records.Served.Any(lost.Contains))
            : [];
        foreach (var names in affected.GroupBy(records => FindBlocker(run, records), records => records.Host, StringComparer.Ordinal))
        {
            var named = string.Join(", ", names.Take(MaxNamed)) + (names.Count() > MaxNamed ? ", …" : "");
            yield return names.Key is { } reason
                ? new(WhatIfVerdict.Degraded, $"some visitors of {named} would keep trying a lost node, because {reason}")
                : new(WhatIfVerdict.Survives, $"the lost addresses would leave the DNS records of {named}");
        }
    }

    private static string? FindBlocker(WhatIfRun run, AddressRecords records) => records switch
    {
        { Owner: not RecordOwner.Cluster } => "the cluster does not manage those DNS records",
        { Problem: not null } => "the changes of DNS records fail",
        _ => run.Quorum.Holds ? null : "no leader would change DNS",
    };
}
