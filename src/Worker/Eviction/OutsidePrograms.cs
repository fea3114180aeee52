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
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var pid)
                || ProcessMemory.Read(pid) is not { Bytes: > 0 } process)
                continue;
            if (pid == Environment.ProcessId)
                yield return new("orch's daemon", process.Bytes);
            else if (KernelFile.ReadOrNull($"{directory}/cgroup") is { } groups && IsOutside(groups, instanceGroup))
                yield return new(NameOf(process.Name), process.Bytes);
        }
    }

    /// <param name="groups">A text with the paths of a process's cgroups.</param>
    internal static bool IsOutside(string groups, string instanceGroup) =>
        !groups.Contains($"/{Path.GetFileName(instanceGroup)}/", StringComparison.Ordinal);

    internal static string NameOf(string program) => $"program {program} outside the cluster";
}
