using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Writes nodes' reports on their tasks to the log.</summary>
/// <param name="notLeading">Makes the error for reports that arrive when the term of leadership has ended.</param>
internal sealed class ReportWriter(Cluster cluster, Func<RpcException> notLeading, TimeProvider time, ILogger log)
{
    /// <summary>The size of an update without its texts.</summary>
    private const int UpdateBytes = 300;

    private readonly BatchWriter<NodeUpdate> writer = new(
        cluster, updates => Command(updates, cluster.Clock.Now(time)),
        u => UpdateBytes + (u.Update.Status.Message?.Length ?? 0) + (u.Update.Status.Err?.Length ?? 0), notLeading);

    /// <summary>See <see cref="BatchWriter{T}.IsBehind"/>.</summary>
    internal bool IsBehind => writer.IsBehind;

    internal Task RunAsync(CancellationToken stop) => writer.RunAsync(stop);

    /// <summary>Completes when the report is stored. After an error the agent repeats it, with growing delays.</summary>
    internal async Task StoreAsync(TaskStatusReport report, CancellationToken stop)
    {
        try
        {
            var updates = report.Updates.Select(update => new NodeUpdate(report.NodeId, TaskMasks.Hide(cluster.Current, update)));
            var faulty = await writer.WriteAsync([.. updates], stop);
            foreach (var (node, update) in faulty)
                log.ReportFaulty(node, update.TaskId, update.Status.State);
            if (faulty is [var first, ..])
                throw new RpcException(RpcStatus.Internal, $"the state of task {first.Update.TaskId} could not be applied");
        }
        catch (ClusterUnavailableException failure)
        {
            log.ReportDropped(report.NodeId, failure.Message);
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
    }

    /// <summary>Completes when the node's reports on its cluster volumes are stored.</summary>
    internal async Task StoreUnpublishedAsync(TaskStatusReport report, CancellationToken stop)
    {
        var now = cluster.Clock.Now(time);
        try
        {
            if (ClusterVolumeFeedPlan.Steps(cluster.Current, report, now) is [_, ..] steps)
                await cluster.ProposeAsLeaderAsync(new Turn(steps) { At = now }, stop);
        }
        catch (ClusterUnavailableException failure)
        {
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
    }

    private static ReportTasks Command(ImmutableArray<NodeUpdate> updates, DateTimeOffset at) =>
        new([.. updates.GroupBy(u => u.Node, u => u.Update).Select(node => new NodeReport(node.Key, [.. node]))]) { At = at };

    private sealed record NodeUpdate(NodeId Node, TaskStatusUpdate Update);
}
