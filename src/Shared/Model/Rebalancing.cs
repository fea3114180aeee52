using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The swarm's setting for whether the leader moves tasks by itself after a node has joined or returned.</summary>
[JsonNames]
public enum RebalanceMode
{
    [JsonStringEnumMemberName("off")] Off,
    [JsonStringEnumMemberName("auto")] Auto,
}

/// <summary>The stage of a <see cref="RebalanceMove"/>.</summary>
[JsonNames]
public enum RebalanceMoveState
{
    [JsonStringEnumMemberName("waiting")] Waiting,
    [JsonStringEnumMemberName("moving")] Moving,
    [JsonStringEnumMemberName("done")] Done,

    /// <summary>The new task did not come up on its node.</summary>
    [JsonStringEnumMemberName("failed")] Failed,

    /// <summary>The move was cancelled, or the cluster has changed since it was planned.</summary>
    [JsonStringEnumMemberName("skipped")] Skipped,
}

/// <summary>The cluster's present or last rebalancing, and the response of <c>/orch/rebalance</c>.</summary>
public sealed record RebalanceRun
{
    /// <summary>Empty in a response if the cluster has never rebalanced.</summary>
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
    public bool IsAutomatic { get; init; }

    /// <summary>The time at which it began, or at which a move began or ended last.</summary>
    public DateTimeOffset UpdatedAt { get; init; }

    /// <summary>In the order in which they begin.</summary>
    public IReadOnlyList<RebalanceMove> Moves { get; init => field = value ?? []; } = [];

    /// <summary>The failed moves of this run and of earlier ones. Automatic runs do not repeat them.</summary>
    public IReadOnlyList<RebalanceFailure> Failures { get; init => field = value ?? []; } = [];

    [JsonIgnore] public bool IsActive => Moves.Any(move => !move.HasEnded);
}

/// <summary>The move of one slot's task to another node.</summary>
public sealed record RebalanceMove
{
    /// <summary>The task that leaves its node.</summary>
    [JsonPropertyName("TaskID")] public TaskId TaskId { get; init; }
    [JsonPropertyName("ServiceID")] public ServiceId ServiceId { get; init; }
    public string ServiceName { get => field ?? ""; init; } = "";

    /// <summary>The version of the service's spec for which the move was planned.</summary>
    public ulong SpecVersion { get; init; }
    public int Slot { get; init; }
    public NodeId From { get; init; }
    public string FromName { get => field ?? ""; init; } = "";
    public NodeId To { get; init; }
    public string ToName { get => field ?? ""; init; } = "";

    /// <summary>The imbalance that the move lessens, for people.</summary>
    public string Reason { get => field ?? ""; init; } = "";

    /// <summary>The old task stops before the new one starts.</summary>
    public bool StopsFirst { get; init; }

    /// <summary>The owned volumes that are copied.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];
    public RebalanceMoveState State { get; init; }
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The reason why the move has failed or was skipped.</summary>
    public string? Error { get; init; }

    [JsonIgnore] public bool HasEnded => State > RebalanceMoveState.Moving;
}

/// <summary>A node on which a moved task of one version of a service did not come up.</summary>
public sealed record RebalanceFailure
{
    [JsonPropertyName("ServiceID")] public ServiceId ServiceId { get; init; }
    public ulong SpecVersion { get; init; }
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
}

/// <summary>Response of <c>GET /orch/rebalance/preview</c>.</summary>
public sealed record RebalanceDryRun
{
    /// <summary>Identifies these moves in a <see cref="RebalanceRequest"/>.</summary>
    public string Digest { get => field ?? ""; init; } = "";
    public IReadOnlyList<RebalanceMove> Moves { get; init => field = value ?? []; } = [];
    public IReadOnlyList<RebalanceStay> Stays { get; init => field = value ?? []; } = [];

    /// <summary>The nodes that lose or gain tasks.</summary>
    public IReadOnlyList<RebalanceNode> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>The moves have reached the limit of one run, so another run may find further ones.</summary>
    public bool IsPartial { get; init; }
}

/// <summary>A service whose tasks stay on their nodes.</summary>
public sealed record RebalanceStay
{
    public string ServiceName { get => field ?? ""; init; } = "";
    public string Reason { get => field ?? ""; init; } = "";

    /// <summary>The reason passes by itself, as an update does.</summary>
    public bool IsTemporary { get; init; }
}

/// <summary>The number of a node's tasks before and after a rebalancing.</summary>
public sealed record RebalanceNode(string Name, int Before, int After);

/// <summary>Body of <c>POST /orch/rebalance</c>.</summary>
public sealed record RebalanceRequest
{
    /// <summary>Names or ids; empty: all services.</summary>
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];

    /// <summary>Also moves tasks that have owned volumes, or that must stop before their replacements start.</summary>
    public bool WithData { get; init; }

    /// <summary>That of a dry run. The request is refused if it would make other moves. Null: any moves are accepted.</summary>
    public string? Digest { get; init; }
}
