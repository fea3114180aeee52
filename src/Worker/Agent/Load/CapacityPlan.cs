using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>A host's available memory, and the free space that copies of volumes may take.</summary>
internal sealed record FreeResources(long MemoryBytes, long DiskBytes, long Inodes);

/// <summary>Makes a node's report on its capacity, and decides whether the leader needs it.</summary>
internal static class CapacityPlan
{
    internal static CapacityReport Measure(FreeResources free, IEnumerable<TaskCounters> tasks)
    {
        var (used, services) = (0L, new Dictionary<string, ServiceMemory>(StringComparer.Ordinal));
        foreach (var task in tasks)
        {
            used += task.OwnMemoryBytes;
            if (!services.TryGetValue(task.Service.Value, out var max) || task.OwnMemoryBytes > max.Bytes)
                services[task.Service.Value] = new(task.Service, task.OwnMemoryBytes);
        }

        return new()
        {
            MemoryBytes = free.MemoryBytes + used, AvailableMemoryBytes = free.MemoryBytes, DiskBytes = free.DiskBytes,
            Inodes = free.Inodes, Services = [.. services.Values.OrderBy(service => service.ServiceId.Value, StringComparer.Ordinal)],
        };
    }

    internal static bool HasChanged(CapacityReport reported, CapacityReport next) =>
        Differ(reported.MemoryBytes, next.MemoryBytes, CapacityTolerance.ForMemory(next.AvailableMemoryBytes))
        || Differ(reported.DiskBytes, next.DiskBytes, CapacityTolerance.ForDisk(next.DiskBytes))
        || Differ(reported.Inodes, next.Inodes, CapacityTolerance.ForInodes(next.Inodes))
        || reported.Services.Count != next.Services.Count
        || reported.Services.Where((service, i) => HasChanged(service, next.Services[i])).Any();

    /// <summary>A task that has grown, started or ended has changed the available memory.</summary>
    internal static bool MayHaveOtherTasks(CapacityReport measured, FreeResources free) =>
        Math.Abs(free.MemoryBytes - measured.AvailableMemoryBytes) > Math.Max(16 << 20, free.MemoryBytes / 128);

    private static bool HasChanged(ServiceMemory reported, ServiceMemory next) =>
        reported.ServiceId != next.ServiceId || Differ(reported.Bytes, next.Bytes, CapacityTolerance.ForTask(next.Bytes));

    private static bool Differ(long a, long b, long tolerance) => Math.Abs(a - b) > tolerance / 2;
}
