using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Disks;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Usage;
using Orchestrator.Worker.Metrics;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker;

public sealed partial class WorkerHost
{
    /// <summary>The counters of the tasks that run.</summary>
    public IReadOnlyDictionary<TaskId, TaskCounters> ReadTaskCounters() => Containers.Usage.ReadTaskCounters(static _ => true);

    /// <summary>The services with a container on this host, also an ended one. Previews have no metrics.</summary>
    public IReadOnlyDictionary<ServiceId, MeasuredService> ListMeasuredServices() => (
        from container in Containers.Snapshots().Select(snapshot => snapshot.Container)
        where TaskLabels.IsTask(container) && !TaskLabels.IsPreview(container)
        let labels = container.Config.Labels
        let stack = labels.GetValueOrDefault(StackSpec.NamespaceLabel, "")
        select (
            Id: new ServiceId(labels.GetValueOrDefault(TaskLabels.ServiceId, "")),
            Names: new MeasuredService(stack, labels.GetValueOrDefault(TaskLabels.ServiceName, ""))))
        .DistinctBy(service => service.Id).ToDictionary();

    public TaskIncidents Incidents { get; } = new();

    internal DiskQuotaExchange DiskQuotas { get; } = new();

    /// <summary>Writes the metrics of this host's engine.</summary>
    public async Task WriteMetricsAsync(MetricList to, CancellationToken stop)
    {
        var facts = MachineFacts.Read();
        to.Info("engine_daemon_engine_info", "The information related to the engine and the OS it is running on",
            ("version", options.EngineVersion), ("architecture", facts.Architecture), ("graphdriver", "overlay2"),
            ("kernel", facts.KernelVersion),
            ("os", facts.OperatingSystem), ("os_type", "linux"), ("os_version", facts.OsVersion), ("daemon_id", Id));
        to.Gauge("engine_daemon_engine_cpus_cpus", "The number of cpus that the host system of the engine has", Environment.ProcessorCount);
        to.Gauge("engine_daemon_engine_memory_bytes", "The number of bytes of memory that the host system of the engine has", facts.Memory);
        var disk = new DriveInfo(options.DataRoot);
        to.Gauge("orch_data_root_size_bytes", "The size of the file system with the data root", disk.TotalSize);
        to.Gauge("orch_data_root_available_bytes", "Its free space", disk.AvailableFreeSpace);
        var raised = Conditions.Current; // every type has a series, so that it does not vanish when its condition is cleared
        to.Gauges("orch_node_conditions", "The conditions of this node", "type",
            ProblemTypes.Conditions.Select(type => type.Code).Union(raised.Select(c => c.Type), StringComparer.Ordinal)
                .Select(type => (type, (double)raised.Count(c => c.Type == type))));
        EngineMetricsWriter.Containers(to, [.. Containers.Snapshots()]);
        EngineMetricsWriter.Actions(to, Containers.Metrics, Images.Metrics);
        OwnedVolumes.WriteMetrics(to);
        to.Gauge("orch_images", "Images of this host", Images.Count);
        to.Counter("engine_daemon_events_total", "The number of events logged", Events.Published);
        to.Gauge("engine_daemon_events_subscribers_total", "The number of current subscribers to events", Events.Watchers);
        EngineMetricsWriter.Network(to, await networks.CountAsync().WaitAsync(stop));
    }

    /// <summary>The folder of the volumes may be on a disk of its own.</summary>
    private FreeResources ReadFreeResources()
    {
        var volumes = Path.Combine(options.DataRoot, "volumes");
        var disk = new SpaceGuard(Directory.Exists(volumes) ? volumes : options.DataRoot);
        return new(HostMemory.Read().Available, disk.AvailableBytes, disk.AvailableInodes);
    }
}
