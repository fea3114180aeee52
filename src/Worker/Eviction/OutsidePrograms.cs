using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Lists the processes of the host that are in no container of this engine.</summary>
internal static class OutsidePrograms
{
    /// <param name="instanceGroup">The cgroup of the shim, the proxy and all containers.</param>
    internal static IEnumerable<MemoryUser> List(string instanceGroup)
    {
        var group = $"/{Path.GetFileName(instanceGroup)}/";
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var pid)
                || ProcessMemory.Read(pid) is not { Bytes: > 0 } process)
                continue;
            if (pid == Environment.ProcessId)
                yield return new("orch's daemon", process.Bytes);
            else if (KernelFile.ReadOrNull($"{directory}/cgroup")?.Contains(group, StringComparison.Ordinal) == false)
                yield return new($"program {process.Name} outside the cluster", process.Bytes);
        }
    }
}
