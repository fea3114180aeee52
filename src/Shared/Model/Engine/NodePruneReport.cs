using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>One node's part of the response of <c>POST /orch/prune</c>.</summary>
public sealed record NodePruneReport
{
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
    public string Hostname { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> ContainersDeleted { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> NetworksDeleted { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> VolumesDeleted { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ImageDeleteItem> ImagesDeleted { get; init => field = value ?? []; } = [];
    public long SpaceReclaimed { get; init; }

    /// <summary>The reason why the node was not pruned, or only in part; the other members list what it had removed until then.</summary>
    public string? Problem { get; init; }
}
