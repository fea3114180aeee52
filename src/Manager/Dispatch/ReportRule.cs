using Orchestrator.Manager.State;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Decides which parts of a node's report are written to the log. Apply follows the same rule, whatever is in the log.</summary>
internal static class ReportRule
{
    /// <summary>The report without tasks that have been deleted by now.</summary>
    /// <exception cref="RpcException">It reports on another node's task, which orch's agents never do.</exception>
    internal static TaskStatusReport Own(ClusterState state, TaskStatusReport report)
    {
        if (report.Updates.All(u => state.Tasks.Find(u.TaskId)?.NodeId == report.NodeId))
            return report;
        if (report.Updates.FirstOrDefault(
            u => state.Tasks.TryGetValue(u.TaskId, out var task) && task.NodeId != report.NodeId) is { } foreign)
            throw new RpcException(RpcStatus.PermissionDenied,
                $"task {foreign.TaskId} is not on node {report.NodeId}: a node can report only on its own tasks");
        return report with { Updates = [.. report.Updates.Where(u => state.Tasks.ContainsKey(u.TaskId))] };
    }
}
