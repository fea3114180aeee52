using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Processes;

namespace Orchestrator.Worker.Engine.Containers.Usage;

/// <summary>Reads the resource usage of running containers, and lists their processes.</summary>
internal sealed class UsageReader(ContainerServices services, ContainerIndex index)
{
    /// <summary>
    /// Reads the container's usage once, without a previous reading. Only the id and name are set when the container is not running.
    /// </summary>
    internal async Task<ContainerStats> ReadAsync(string reference, CancellationToken stop)
    {
        var snapshot = index.Find(reference).Snapshot;
        var names = new ContainerStats { Id = snapshot.Id, Name = "/" + snapshot.Container.Name };
        if (!snapshot.IsRunning)
            return names;
        try
        {
            var usage = await services.Runtime.ReadUsageAsync(snapshot.Id, stop);
            return UsageView.Build(names, usage, HostCpu.Read(), services.Time.GetUtcNow(), ownNetwork: snapshot.State.Endpoints.Count > 0);
        }
        catch (RuntimeException) when (!index.Find(reference).Snapshot.IsRunning)
        {
            return names; // it has just ended
        }
    }

    /// <summary>The CPU time that the container has used since its start; zero when it is not running.</summary>
    internal async Task<TimeSpan> ReadCpuTimeAsync(string reference, CancellationToken stop)
    {
        var snapshot = index.Find(reference).Snapshot;
        try
        {
            return snapshot.IsRunning
                ? TimeSpan.FromMicroseconds(((await services.Runtime.ReadUsageAsync(snapshot.Id, stop)).Cpu?.Total ?? 0) / 1000)
                : TimeSpan.Zero;
        }
        catch (RuntimeException) when (!index.Find(reference).Snapshot.IsRunning)
        {
            return TimeSpan.Zero;
        }
    }

    /// <summary>Reads the cgroups of running tasks directly, so the shim stays asleep.</summary>
    internal Dictionary<TaskId, TaskCounters> ReadTaskCounters(Func<TaskId, bool> isWanted)
    {
        var tasks = new Dictionary<TaskId, TaskCounters>();
        foreach (var (container, _, _) in index.All().Select(supervisor => supervisor.Snapshot).Where(snapshot => snapshot.IsRunning))
        {
            var labels = container.Config.Labels;
            if (!labels.TryGetValue(TaskLabels.TaskId, out var task) || !labels.TryGetValue(TaskLabels.ServiceId, out var service)
                || !isWanted(new(task)))
                continue;

            // A task that has just ended has no cgroup.
            if (services.CgroupOf(container.Id, container.HostConfig).Totals() is not var (cpu, memory, own))
                continue;
            tasks[new(task)] = new(new(service), cpu, memory)
            {
                OwnMemoryBytes = own, MemoryLimitBytes = container.HostConfig.Memory, NanoCpusLimit = container.HostConfig.NanoCpus,
            };
        }

        return tasks;
    }

    /// <summary>Lists the container's processes, in the columns that the arguments of ps(1) select.</summary>
    /// <exception cref="InvalidContainerException">An argument is not supported.</exception>
    /// <exception cref="ContainerConflictException">The container is not running.</exception>
    internal async Task<ContainerTopReply> ListProcessesAsync(string reference, string? arguments, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        var format = TopFormat.Parse(arguments);
        if (supervisor.Snapshot.State.Status == ContainerStatus.Restarting)
            throw new ContainerConflictException($"Container {supervisor.Id} is restarting, wait until the container is running");
        if (!supervisor.Snapshot.IsRunning)
            throw new ContainerConflictException($"container {supervisor.Id} is not running");
        var pids = await services.Runtime.ListProcessesAsync(supervisor.Id, stop);
        var host = ProcessHost.Read(services.Time);
        return new ContainerTopReply
        {
            Titles = [.. format.Columns.Select(c => c.Title)],
            Processes = [.. format.Sort(pids.Order().Select(ProcessEntry.Read).OfType<ProcessEntry>(), host)
                .Select(IReadOnlyList<string> (p) => [.. format.Columns.Select(c => c.Text(p, host))])],
        };
    }
}
