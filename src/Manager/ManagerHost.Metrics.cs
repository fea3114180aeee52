using Orchestrator.Manager.Acme;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Manager;

/// <summary>The metrics of a manager.</summary>
public sealed partial class ManagerHost
{
    /// <summary>Writes the metrics of this manager and of the cluster's state.</summary>
    public void WriteMetrics(MetricList to)
    {
        ManagerMetrics.Cluster(to, cluster.Current, Failures);
        var report = Finder.Report();
        ManagerMetrics.Problems(to, report.Problems);
        VolumeMetrics.Write(to, report);
        CertificateMetrics.Write(to, cluster.Current, options.Time.GetUtcNow());
        ManagerMetrics.Raft(to, raft, options.Commits, cluster);
        ManagerMetrics.Dispatcher(to, dispatcher.Sessions);
    }
}
