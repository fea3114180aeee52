using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker.Metrics;

/// <summary>Writes the engine's metrics. Those that dockerd has, too, have its names, so that its dashboards work.</summary>
internal static class EngineMetricsWriter
{
    private static readonly HealthStatus[] healths = [HealthStatus.Starting, HealthStatus.Healthy, HealthStatus.Unhealthy];

    /// <summary>The containers by state. Docker counts every container that does not run as stopped.</summary>
    internal static void Containers(MetricList to, IReadOnlyCollection<ContainerSnapshot> containers)
    {
        var running = containers.Count(c => ContainerViews.RunState(c.State) == ContainerRunState.Running);
        var paused = containers.Count(c => ContainerViews.RunState(c.State) == ContainerRunState.Paused);
        to.Gauges("engine_daemon_container_states_containers", "The count of containers in various states", "state",
        [
            ("running", running), ("paused", paused), ("stopped", containers.Count - running - paused),
        ]);
        to.Gauges("orch_checked_containers", "Running containers with a health check by their health", "health",
            healths.Select(s => (s.ToWireName(), (double)containers.Count(c => c.IsRunning && c.State.Health?.Status == s))));
    }

    internal static void Actions(MetricList to, ContainerMetrics containers, ImageMetrics images) => to
        .Histograms("engine_daemon_container_actions_seconds", "The number of seconds it takes to process each container action", "action",
            containers.Actions)
        .Histograms(
            "engine_daemon_image_actions_seconds", "The number of seconds it takes to process each image action", "action", images.Actions)
        .Counter("engine_daemon_health_checks_total", "The total number of health checks", containers.HealthChecks.Value)
        .Counter("engine_daemon_health_checks_failed_total", "The total number of failed health checks",
            containers.HealthChecksFailed.Value)
        .Counter("builder_builds_triggered_total", "Number of triggered image builds", images.Builds.Value)
        .Counter("builder_builds_failed_total", "Number of failed image builds", images.BuildsFailed.Value);

    internal static void Network(MetricList to, NetworkCounts counts) => to
        .Gauge("orch_networks", "Networks that exist on this host", counts.Networks)
        .Gauge("orch_network_endpoints", "Connections of this host's containers to networks", counts.Endpoints)
        .Gauge("orch_published_ports", "Ports that this host forwards to containers and services", counts.Ports)
        .Gauge("orch_service_backends", "Addresses of service tasks to which this host can send connections", counts.Backends)
        .Gauge("orch_service_backends_left_out", "Those that get no new connections from this host, because they did not answer",
            counts.Ejected)
        .Counter("orch_network_repairs_total", "Links, routes, rules and settings that had changed and were repaired", counts.Repairs)
        .Counters("orch_refused_packets_total", "Packets that a rule about who may connect has refused on this host",
            counts.Refused.Select(one => new MetricPoint([("service", one.Rule.Service), ("rule", one.Rule.Name)], one.Packets)));
}
