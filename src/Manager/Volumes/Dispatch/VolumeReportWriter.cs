using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Volumes.Dispatch;

/// <summary>Writes nodes' reports on volumes to the log, except those that change nothing.</summary>
/// <param name="notLeading">Makes the error for reports that arrive when the term of leadership has ended.</param>
internal sealed class VolumeReportWriter(Cluster cluster, Func<RpcException> notLeading, TimeProvider time)
{
    private readonly BatchWriter<NodeVolumeReport> writer = new(
        cluster, reports => new ReportVolumes(reports) { At = cluster.Clock.Now(time) }, r => ModelJson.Write(r.Report).Length, notLeading);

    /// <summary>The reports that the node's roles cover and that change a record, cut to their limits.</summary>
    internal static List<NodeVolumeReport> Select(ClusterState state, NodeId node, IEnumerable<VolumeReport> reports) =>
    [
        .. from report in reports
           let volume = VolumeReports.FindRecord(state, report)
           where volume is not null
           let limited = VolumeReports.Limit(volume, KeepStorable(state, report))
           where VolumeReports.Merge(state, volume, node, limited) is not { } merged
               || !StateJson.Same(volume, merged, StateJson.OwnedVolume)
           select new NodeVolumeReport(node, limited),
    ];

    /// <summary>An older manager would drop the observations, and its record would then have another revision.</summary>
    private static VolumeReport KeepStorable(ClusterState state, VolumeReport report) =>
        ApplyRules.IsInForce(state, ClusterCapabilities.VolumeObservations) ? report : report with
        {
            Download = null, LateWrites = null,
            Status = report.Status is { } status ? status with { OvergrownAt = null, IsServerStarting = false, ServerError = null } : null,
        };

    internal Task RunAsync(CancellationToken stop) => writer.RunAsync(stop);

    /// <summary>Runs before the session's first assignments, so the node never acts on a record that is older than its disk.</summary>
    internal async Task AdoptAsync(SessionRequest request, CancellationToken stop)
    {
        var state = cluster.Current;
        var due = request.VolumeEpochs.DistinctBy(known => known.Name, StringComparer.Ordinal)
            .Where(known => EpochAdoption.Merge(state, request.NodeId, known) is not null).ToList();
        if (due.Count > 0
            && await cluster.ProposeAsync(new AdoptVolumeEpochs(request.NodeId, due) { At = cluster.Clock.Now(time) }, stop)
                is { Refusal: { } refusal })
            throw new RpcException(RpcStatus.Internal, $"the epochs of the node's volumes could not be applied: {refusal.Message}");
    }

    /// <summary>Completes when the reports are stored. After an error the agent repeats them.</summary>
    internal async Task StoreAsync(TaskStatusReport report, CancellationToken stop)
    {
        try
        {
            if (Select(cluster.Current, report.NodeId, report.Volumes) is [_, ..] due
                && await writer.WriteAsync(due, stop) is [var faulty, ..])
                throw new RpcException(RpcStatus.Internal, $"the state of volume {faulty.Report.Name} could not be applied");
        }
        catch (ClusterUnavailableException failure)
        {
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
    }
}
