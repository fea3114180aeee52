using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Predicts the loss of each single node, for as many nodes as the time allows.</summary>
internal static class NodeSurvey
{
    /// <summary>The notes that are kept for one node. All worse findings are, because a deployer's verdict depends on them.</summary>
    private const int MaxRemarks = 10;

    /// <param name="timeout">Ends the survey with the nodes that are done. So the nodes whose loss tends to cost most come first.</param>
    internal static async Task<WhatIfSurvey> RunAsync(VirtualCluster cluster, ManagersView managers, CancellationToken timeout)
    {
        var state = cluster.Start;
        var nodes = state.Nodes.Values.Where(node => node.Status.State != NodeState.Down)
            .OrderByDescending(node => state.NodeIndex.Managers.ContainsKey(node.Id))
            .ThenByDescending(node => state.VolumeIndex.OnNode(node.Id).Any())
            .ThenByDescending(node => state.Tasks.IndexFor(node.Id).Usage.LiveTasks).ToList();
        var results = new List<WhatIfNode>();
        try
        {
            foreach (var node in nodes)
            {
                var report = await WhatIfRun.PredictAsync(cluster, new() { Lost = [node.Id] }, managers, timeout);
                var kept = report.Findings.Count(finding => finding.Verdict != WhatIfVerdict.Survives) + MaxRemarks;
                results.Add(new(node.Id, node.Description?.Hostname ?? node.Id.Value, report.Verdict)
                {
                    Findings = [.. report.Findings.Take(kept)],
                });
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The survey reports the number of nodes that are left.
        }

        return Summarize(new() { At = cluster.Now, Unchecked = nodes.Count - results.Count }, results);
    }

    /// <summary>Returns the survey with these nodes, the worst first.</summary>
    internal static WhatIfSurvey Summarize(WhatIfSurvey survey, IReadOnlyList<WhatIfNode> nodes) => survey with
    {
        Verdict = WhatIfReportPlan.Worst(nodes.SelectMany(node => node.Findings)),
        Nodes = [.. nodes.OrderByDescending(node => node.Verdict).ThenBy(node => node.Name, StringComparer.Ordinal)],
    };
}
