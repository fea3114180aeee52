using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Containers;

/// <summary>Pauses running containers, updates their limits and reads their usage, all through their cgroups.</summary>
internal sealed class ContainerResources(ContainerTable containers, WorkThreads threads, CgroupLayout layout, ILogger log)
{
    internal Task PauseAsync(string id) => OnRunningAsync(id, container =>
    {
        container.Freezer.Pause();
        return true;
    });

    internal Task ResumeAsync(string id) => OnRunningAsync(id, container =>
    {
        container.Freezer.Resume();
        return true;
    });

    internal async Task<IReadOnlyList<string>> UpdateAsync(string id, OciResources resources)
    {
        var warnings = await OnRunningAsync(id, container => container.Cgroup.Update(layout, resources));
        foreach (var warning in warnings)
            log.Warned(id, warning);
        return warnings;
    }

    // While there is no exit, the first process has not been collected, so its pid cannot belong to another process.
    internal Task<ContainerUsage> ReadUsageAsync(string id) =>
        OnRunningAsync(id, container => ReadUsage(id, container.Pid, container.Cgroup, layout));

    /// <param name="pid">The container's first process, which shows its network interfaces.</param>
    internal static ContainerUsage ReadUsage(string id, int pid, Cgroup cgroup, CgroupLayout layout)
    {
        var reader = cgroup.Reader(layout);
        return new ContainerUsage
        {
            Id = id,
            Cpu = reader.Cpu(),
            Memory = reader.Memory(),
            Processes = reader.Processes(),
            Devices = reader.Devices(),
            Interfaces = CgroupStatParser.Interfaces(KernelFile.ReadOrNull($"/proc/{pid}/net/dev")),
        };
    }

    internal Task<IReadOnlyList<int>> ListProcessesAsync(string id) => OnRunningAsync(id, container => container.Cgroup.Processes());

    private async Task<T> OnRunningAsync<T>(string id, Func<Container, T> work)
    {
        var container = containers.Get(id);
        if (container.Exit is not null)
            throw new RuntimeException($"The container {id} does not run.");
        try
        {
            return await threads.RunAsync(() => work(container));
        }
        catch (LinuxException refused)
        {
            throw new RuntimeException(refused.Message, refused);
        }
    }
}
