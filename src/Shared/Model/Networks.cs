using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Model;

/// <summary>A network of the cluster (scope <c>swarm</c>) or of one host (scope <c>local</c>).</summary>
public sealed record Network
{
    public required string Name { get; init; }
    public required NetworkId Id { get; init; }
    public ObjectVersion? Version { get; init; }
    public DateTimeOffset Created { get; init; }
    public string Scope { get => field ?? "swarm"; init; } = "swarm";
    public string Driver { get => field ?? "overlay"; init; } = "overlay";
    [JsonPropertyName("EnableIPv4")] public bool EnableIpv4 { get; init; } = true;
    [JsonPropertyName("EnableIPv6")] public bool EnableIpv6 { get; init; }
    [JsonPropertyName("IPAM")] public Ipam Ipam { get => field ?? new(); init; } = new();
    public bool Internal { get; init; }
    public bool Attachable { get; init; }
    public bool Ingress { get; init; }
    public bool ConfigOnly { get; init; }
    /// <summary>The network whose settings this one has.</summary>
    public NetworkReference? ConfigFrom { get; init; }
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    /// <summary>By container id; filled in by inspect only.</summary>
    public IReadOnlyDictionary<string, NetworkContainer>? Containers { get; init; }
    /// <summary>By name; filled in by inspect with <c>verbose</c> only.</summary>
    public IReadOnlyDictionary<string, NetworkService>? Services { get; init; }
}

/// <summary>A configuration-only network, by name.</summary>
public sealed record NetworkReference
{
    public string Network { get => field ?? ""; init; } = "";
}

/// <summary>A service on a network.</summary>
public sealed record NetworkService
{
    [JsonPropertyName("VIP")] public string Vip { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Ports { get; init => field = value ?? []; } = [];
    [JsonPropertyName("LocalLBIndex")] public int LocalLbIndex { get; init; }
    public IReadOnlyList<NetworkTask> Tasks { get; init => field = value ?? []; } = [];
}

/// <summary>A task on a network.</summary>
public sealed record NetworkTask
{
    public string Name { get => field ?? ""; init; } = "";
    [JsonPropertyName("EndpointID")] public string EndpointId { get => field ?? ""; init; } = "";
    [JsonPropertyName("EndpointIP")] public string EndpointIp { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Info { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>A container's endpoint, as an entry of <c>Containers</c> in the response of <c>GET /networks/{id}</c>.</summary>
public sealed record NetworkContainer
{
    public string Name { get => field ?? ""; init; } = "";
    [JsonPropertyName("EndpointID")] public string EndpointId { get => field ?? ""; init; } = "";
    public string MacAddress { get => field ?? ""; init; } = "";
    [JsonPropertyName("IPv4Address")] public string Ipv4Address { get => field ?? ""; init; } = "";
    [JsonPropertyName("IPv6Address")] public string Ipv6Address { get => field ?? ""; init; } = "";
}

/// <summary>A network's IP address management: the driver that allocates its addresses, and its subnets.</summary>
public sealed record Ipam
{
    public string Driver { get => field ?? "default"; init; } = "default";
    public IReadOnlyDictionary<string, string>? Options { get; init; }
    public IReadOnlyList<IpamConfig> Config { get; init => field = value ?? []; } = [];
}

/// <summary>One subnet of a network, with its gateway, its range for allocation and its reserved addresses.</summary>
public sealed record IpamConfig
{
    public string? Subnet { get; init; }
    [JsonPropertyName("IPRange")] public string? IpRange { get; init; }
    public string? Gateway { get; init; }
    public IReadOnlyDictionary<string, string>? AuxiliaryAddresses { get; init; }
}

/// <summary>Body of <c>POST /networks/create</c>.</summary>
public sealed record NetworkCreateRequest
{
    public string Name { get => field ?? ""; init; } = "";
    public bool CheckDuplicate { get; init; }
    public string? Driver { get; init; }
    public string? Scope { get; init; }
    public bool Internal { get; init; }
    public bool Attachable { get; init; }
    public bool Ingress { get; init; }
    public bool ConfigOnly { get; init; }
    public NetworkReference? ConfigFrom { get; init; }
    [JsonPropertyName("IPAM")] public Ipam? Ipam { get; init; }
    [JsonPropertyName("EnableIPv4")] public bool? EnableIpv4 { get; init; }
    [JsonPropertyName("EnableIPv6")] public bool? EnableIpv6 { get; init; }
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>Response of <c>POST /networks/create</c>.</summary>
public sealed record NetworkCreateReply
{
    public required string Id { get; init; }
    public string Warning { get => field ?? ""; init; } = "";
}

/// <summary>Body of <c>POST /networks/{id}/connect</c>.</summary>
public sealed record NetworkConnectRequest
{
    public string Container { get => field ?? ""; init; } = "";
    public EndpointSettings? EndpointConfig { get; init; }
}

/// <summary>Body of <c>POST /networks/{id}/disconnect</c>.</summary>
public sealed record NetworkDisconnectRequest
{
    public string Container { get => field ?? ""; init; } = "";
    public bool Force { get; init; }
}

/// <summary>Response of <c>POST /networks/prune</c>.</summary>
public sealed record NetworkPruneReply
{
    public IReadOnlyList<string> NetworksDeleted { get; init => field = value ?? []; } = [];
}
