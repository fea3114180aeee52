using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>Response of <c>GET /system/df</c>.</summary>
public sealed record DiskUsageReply
{
    /// <summary>Bytes of all image layers.</summary>
    public long LayersSize { get; init; }
    public IReadOnlyList<ImageSummary> Images { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ContainerSummary> Containers { get; init => field = value ?? []; } = [];
    public IReadOnlyList<Volume> Volumes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<BuildCacheRow> BuildCache { get; init => field = value ?? []; } = [];

    /// <summary>orch's own; null if the node keeps no such logs.</summary>
    public TaskLogUsage? TaskLogs { get; init; }

    /// <summary>orch's own; null if the node has no files of stacks. They are not among the images.</summary>
    public StackFileUsage? StackFiles { get; init; }

    /// <summary>orch's own: the whole response to <c>totals=1</c>, and null otherwise.</summary>
    public IReadOnlyList<DiskTotal>? Totals { get; init; }
}

/// <summary>One kind of content on a node's disk.</summary>
/// <param name="Active">The number of those that a container or a build uses.</param>
public sealed record DiskTotal(string Type, int Count, int Active)
{
    /// <summary>The allocated bytes. Files that two kinds share count once.</summary>
    public long Size { get; init; }

    /// <summary>The part of them that a prune of everything frees.</summary>
    public long Reclaimable { get; init; }
}

/// <summary>The number and the bytes of the versions of stacks' files that a node keeps.</summary>
public sealed record StackFileUsage(int Count, long Size);

/// <summary>The number and the bytes of the logs that a node keeps of tasks whose containers are gone.</summary>
public sealed record TaskLogUsage(int Count, long Size);

/// <summary>The images and volumes of one node: a part of the response of <c>GET /orch/storage</c>.</summary>
public sealed record NodeStorage
{
    [JsonPropertyName("NodeID")] public required NodeId NodeId { get; init; }
    public string Hostname { get => field ?? ""; init; } = "";

    /// <summary>Without the list of containers; null: not known.</summary>
    public DiskUsageReply? Usage { get; init; }

    /// <summary>The reason why the usage is not known.</summary>
    public string? Problem { get; init; }
}

/// <summary>A step of an earlier build that later builds can reuse.</summary>
public sealed record BuildCacheRow
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    public string Type { get => field ?? "regular"; init; } = "regular";
    public string Description { get => field ?? ""; init; } = "";
    public bool InUse { get; init; }
    public bool Shared { get; init; }
    /// <summary>Bytes.</summary>
    public long Size { get; init; }
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset LastUsedAt { get; init; }
    public int UsageCount { get; init; }
}

/// <summary>Response of <c>POST /containers/prune</c>.</summary>
public sealed record ContainerPruneReply
{
    public IReadOnlyList<string> ContainersDeleted { get; init => field = value ?? []; } = [];
    public long SpaceReclaimed { get; init; }
}

/// <summary>Response of <c>POST /images/prune</c>.</summary>
public sealed record ImagePruneReply
{
    public IReadOnlyList<ImageDeleteItem> ImagesDeleted { get; init => field = value ?? []; } = [];
    public long SpaceReclaimed { get; init; }
}

/// <summary>Response of <c>POST /build/prune</c>.</summary>
public sealed record BuildPruneReply
{
    public IReadOnlyList<string> CachesDeleted { get; init => field = value ?? []; } = [];
    public long SpaceReclaimed { get; init; }
}
