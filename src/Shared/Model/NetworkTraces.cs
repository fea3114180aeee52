using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The result of a trace or of a check of the nodes' network.</summary>
[JsonNames]
public enum TraceVerdict
{
    /// <summary>No fault was found, but no reply has confirmed the path. UDP servers often send none.</summary>
    [JsonStringEnumMemberName("unconfirmed")] Unconfirmed,

    /// <summary>Every real attempt has succeeded.</summary>
    [JsonStringEnumMemberName("passes")] Passes,

    /// <summary>Some backends fail, or large packets are lost.</summary>
    [JsonStringEnumMemberName("degraded")] Degraded,
    [JsonStringEnumMemberName("fails")] Fails,
}

[JsonNames]
public enum TraceHopKind
{
    [JsonStringEnumMemberName("name")] Name,
    [JsonStringEnumMemberName("route")] Route,

    /// <summary>A virtual address or a published port.</summary>
    [JsonStringEnumMemberName("balancer")] Balancer,

    /// <summary>A rule of orch's own: an internal network, or the isolation of networks or containers.</summary>
    [JsonStringEnumMemberName("rule")] Rule,

    /// <summary>The rules of another program.</summary>
    [JsonStringEnumMemberName("firewall")] Firewall,
    [JsonStringEnumMemberName("tunnel")] Tunnel,
    [JsonStringEnumMemberName("address")] Address,
    [JsonStringEnumMemberName("socket")] Socket,
    [JsonStringEnumMemberName("mtu")] Mtu,

    /// <summary>The real attempt.</summary>
    [JsonStringEnumMemberName("connection")] Connection,
}

[JsonNames]
public enum TraceStatus
{
    /// <summary>Not examined.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("ok")] Ok,
    [JsonStringEnumMemberName("warning")] Warning,
    [JsonStringEnumMemberName("failed")] Failed,
}

/// <summary>Response of <c>POST /orch/network/trace</c>.</summary>
/// <param name="From">The source and its node, as a phrase.</param>
public sealed record TraceReport(string From, string To, TraceVerdict Verdict)
{
    /// <summary>The hop that explains a verdict other than <see cref="TraceVerdict.Passes"/>.</summary>
    public TraceHop? Cause { get; init; }

    public IReadOnlyList<TraceHop> Hops { get; init => field = value ?? []; } = [];
}

/// <summary>One step on the path of a connection.</summary>
/// <param name="Node">The name of the node on which the step happens.</param>
public sealed record TraceHop(TraceHopKind Kind, TraceStatus Status, string Node, string Text)
{
    /// <summary>The command or step that removes the fault.</summary>
    public string? Fix { get; init; }

    /// <summary>The backend to whose path the hop belongs.</summary>
    public string? Backend { get; init; }
}

/// <summary>Response of <c>POST /orch/network/check</c>.</summary>
/// <param name="Nodes">The number of nodes in the cluster.</param>
/// <param name="OmittedPairs">The number of pairs that were not tried, because the cluster is large.</param>
public sealed record NetworkCheckReport(TraceVerdict Verdict, int Nodes, long OmittedPairs)
{
    /// <summary>One for each direction of a pair.</summary>
    public IReadOnlyList<NodePathReport> Paths { get; init => field = value ?? []; } = [];

    /// <summary>The faults, and the nodes that were not examined.</summary>
    public IReadOnlyList<TraceHop> Findings { get; init => field = value ?? []; } = [];

    public IReadOnlyList<MissingNode> MissingNodes { get; init => field = value ?? []; } = [];
}

/// <summary>A node that was asked and gave no result, with the reason.</summary>
public sealed record MissingNode([property: JsonPropertyName("NodeID")] NodeId NodeId, string Hostname, string Problem);

/// <summary>The path from one node to another.</summary>
public sealed record NodePathReport(string From, string To, TraceStatus ClusterPort, TraceStatus Tunnel)
{
    /// <summary>The size in bytes of the largest packet that has passed the tunnel.</summary>
    public int? MaxPacket { get; init; }

    public double? RoundTripMilliseconds { get; init; }
}
