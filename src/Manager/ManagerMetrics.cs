using System.Globalization;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager;

/// <summary>Writes a manager's metrics. Those that a Docker Swarm has, too, have its names, so that its dashboards work.</summary>
internal static class ManagerMetrics
{
    internal static void ClusterAndProblems(
        MetricList to, ClusterState state, TaskFailures failures, ProblemFinder finder, DateTimeOffset now)
    {
        Cluster(to, state, failures);
        var report = finder.Report();
        Problems(to, report.Problems);
        VolumeMetrics.Write(to, report);
        CertificateMetrics.Write(to, state, now);
    }

    /// <summary>Every manager writes the same numbers. Alerts use those of single services, so previews have none.</summary>
    internal static void Cluster(MetricList to, ClusterState state, TaskFailures failures)
    {
        to.Gauges("swarm_manager_nodes", "The number of nodes", "state", ByState<NodeState>(state.NodeIndex.ByState));
        to.Gauges("orch_cluster_node_conditions", "The conditions of the nodes that are not down",
            NodeHealth.FromNodes(NodeLookup.WithConditions(state)).SelectMany(
                node => node.Conditions.CountBy(c => c.Type, StringComparer.Ordinal),
                (node, type) => new MetricPoint([("node", node.Hostname), ("node_id", node.NodeId), ("type", type.Key)], type.Value)));
        to.Gauges("swarm_manager_tasks_total", "The number of tasks in the cluster object store", "state",
            ByState<TaskState>(state.Tasks.ByState));
        to.Gauge("orch_cluster_tasks_asked", "The tasks that all services ask for", TaskAdmission.Asked(state));
        to.Gauge("orch_cluster_tasks_limit", "The most tasks that all services may ask for", TaskLimit.Wanted(state));
        to.Gauge("swarm_manager_services_total", "The number of services in the cluster object store", state.Services.Count);
        to.Gauge("swarm_manager_networks_total", "The number of networks in the cluster object store", state.Networks.Count);
        to.Gauge("swarm_manager_secrets_total", "The number of secrets in the cluster object store", state.Secrets.Count);
        to.Gauge("swarm_manager_configs_total", "The number of configs in the cluster object store", state.Configs.Count);
        var statuses = new ServiceStatuses(state);
        var services = state.ServiceIndex.ByName.Values.Where(s => !StackLifetime.IsOfPreview(state, s.Spec.Labels))
            .Select(s => (s.Spec.Name, s.Id, Status: statuses.For(s))).ToList();
        to.Gauges("orch_service_tasks_desired", "The tasks that a service should run", "service",
            services.Select(s => (s.Name, (double)s.Status.DesiredTasks)));
        to.Gauges("orch_service_tasks_running", "The tasks of a service that run", "service",
            services.Select(s => (s.Name, (double)s.Status.RunningTasks)));
        to.Gauges("orch_service_tasks_not_ready", "The tasks of a service whose readiness check fails", "service",
            services.Select(s => (s.Name, (double)s.Status.NotReadyTasks)));
        to.Counters("orch_service_task_failures_total", "The tasks of a service that failed or were rejected, since this manager started",
            "service", services.Select(s => (s.Name, (double)failures.CountFor(s.Id))));
    }

    internal static void Problems(MetricList to, IReadOnlyList<ClusterProblem> problems) => to.Gauges(
        "orch_problems", "The problems that \"orch problems --all\" lists",
        problems.GroupBy(one => $"{one.Code}/{one.Severity}/{one.IsOfPreview}/{one.Subject}", StringComparer.Ordinal).Select(same =>
        {
            var first = same.First();
            return new MetricPoint(
                [("code", first.Code), ("kind", first.Kind), ("subject", first.Subject), ("severity", first.SeverityWord)], same.Count());
        }));

    internal static void Raft(MetricList to, RaftNode raft, Histogram commits, Cluster cluster)
    {
        var (leadership, log) = (raft.Current, raft.Status.Log);
        to.Gauge("swarm_manager_leader", "Indicates if this manager node is a leader", leadership.IsLeader ? 1 : 0);
        to.Gauge("orch_raft_has_leader", "Whether this manager knows a leader", leadership.Leader is null ? 0 : 1);
        to.Gauge("orch_raft_term", "The Raft term of this manager", leadership.Term);
        to.Gauge("orch_raft_voters", "The managers that have a vote", raft.Members.Voters.Length);
        to.Gauge("orch_raft_silent_members", "The managers that do not answer the leader", raft.Members.Silent.Length);
        to.Gauge("orch_raft_last_index", "The last entry of this manager's log", log.Last);
        to.Gauge("orch_raft_commit_index", "The last entry that is durable on a majority, as far as this manager knows", log.Committed);
        to.Gauge("orch_raft_applied_index", "The last entry that this manager's state contains", log.Applied);
        to.Gauge("orch_raft_log_bytes", "The size of the entries that this manager holds in memory until its next snapshot", log.Bytes);
        to.Histogram("swarm_raft_transaction_latency_seconds", "Raft transaction latency.", raft.Status.Proposals);
        to.Histogram("orch_raft_append_seconds",
            "The time until votes and entries are durable in this manager's journal, with the wait for earlier ones", raft.Status.Appends);
        to.Histogram(
            "orch_raft_journal_commit_seconds", "The time of one transaction of this manager's journal, with its sync to disk", commits);
        to.Counter("orch_raft_entries_refused_total",
            "Entries of the log that were refused and changed nothing, since this manager started", cluster.Refusals);
        to.Counter("orch_raft_entries_faulted_total", "Those of them that could not be applied because of a fault", cluster.Faults);
        to.Counter("orch_raft_messages_dropped_total", "Messages of other managers that this one had no room for", raft.Dropped);
    }

    internal static void Dispatcher(MetricList to, SessionTable sessions)
    {
        to.Gauge("orch_dispatcher_sessions", "The nodes that have a session with this manager: all of them if it leads", sessions.Count);
        to.Counter(
            "orch_dispatcher_heartbeats_total", "The heartbeats of nodes that this manager has received", sessions.HeartbeatCount.Value);
    }

    /// <summary>Names every state, also without objects, so that a series does not vanish.</summary>
    private static IEnumerable<(string, double)> ByState<TState>(BTreeMap<int, int> counts) where TState : struct, Enum =>
        Enum.GetValues<TState>().Select(state =>
            (state.ToString().ToLowerInvariant(), (double)counts.GetValueOrDefault(Convert.ToInt32(state, CultureInfo.InvariantCulture))));
}
