using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A node's measurements for placement. It is sent once in each session, and again when a figure has changed noticeably.</summary>
public sealed record CapacityReport
{
    /// <summary>The memory that the tasks use, and the available memory. Other programs have the rest.</summary>
    public long MemoryBytes { get; init; }

    public long AvailableMemoryBytes { get; init; }

    /// <summary>The free space that copies of volumes may take.</summary>
    public long DiskBytes { get; init; }

    public long Inodes { get; init; }

    public IReadOnlyList<ServiceMemory> Services { get; init => field = value ?? []; } = [];
}

/// <summary>The memory of a service's largest task, without the page cache.</summary>
public sealed record ServiceMemory([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, long Bytes);

/// <summary>The change of a figure that is not worth a log entry. A node reports half of it, so that the two errors stay small.</summary>
public static class CapacityTolerance
{
    public static long ForTask(long bytes) => Math.Max(8 << 20, bytes / 8);

    /// <summary>A node's figure has to be exact only when little is left.</summary>
    public static long ForMemory(long availableBytes) => Math.Max(32 << 20, availableBytes / 4);

    public static long ForDisk(long bytes) => Math.Max(16 << 20, bytes / 8);

    public static long ForInodes(long inodes) => Math.Max(256, inodes / 8);
}
