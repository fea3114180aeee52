using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Routes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Metrics;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Metrics;

/// <summary>Reads the metrics of all parts of the daemon.</summary>
internal sealed class DaemonReport(
    WorkerHost worker, ProxySupervisor proxy, NodeMembership membership, RequestCounts requests, Action<MetricList> writeUsage)
{
    internal async Task<MetricList> ReadAsync(CancellationToken stop)
    {
        var metrics = new MetricList();
        await worker.WriteMetricsAsync(metrics, stop);
        var info = membership.Info();
        metrics.Gauge("swarm_node_manager", "Whether this node is a manager or not", info.ControlAvailable ? 1 : 0);
        if (info.NodeId.Length > 0)
            metrics.Info(
                "swarm_node_info", "Information related to the swarm", ("swarm_id", info.Cluster?.Id ?? ""), ("node_id", info.NodeId));
        if (membership.Node is { Ready: true } member)
        {
            metrics.Gauge("orch_node_certificate_expiry_timestamp_seconds",
                "When this node's certificate expires, in seconds since the unix epoch",
                member.Credentials.Current.Validity.Ends.ToUnixTimeSeconds());
            writeUsage(metrics);
            member.Manager.Host?.WriteMetrics(metrics);
        }

        if (await proxy.TryStatusAsync(stop) is { } status)
            RouteMetrics.Write(metrics, status);
        requests.Write(metrics);
        ProcessReport.Write(metrics);
        return metrics;
    }

    /// <summary>The resource attributes that identify this daemon, named by OpenTelemetry's conventions where these have a name.</summary>
    internal IEnumerable<KeyValuePair<string, string>> Resource()
    {
        var info = membership.Info();
        (string Name, string Value)[] all =
        [
            ("service.name", "orch"), ("service.version", Release.Version), ("host.name", Environment.MachineName),
            ("service.instance.id", worker.Id),
            ("swarm.id", info.Cluster?.Id ?? ""), ("swarm.node.id", info.NodeId),
        ];
        return all.Where(a => a.Value.Length > 0).Select(a => KeyValuePair.Create(a.Name, a.Value));
    }
}
