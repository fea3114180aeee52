using System.Collections.Frozen;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>A new network, for its driver.</summary>
internal sealed record DriverNetwork
{
    [JsonPropertyName("NetworkID")] public required string NetworkId { get; init; }
    public required DriverNetworkOptions Options { get; init; }
    [JsonPropertyName("IPv4Data")] public IReadOnlyList<DriverRange> Ipv4Data { get => field ?? []; init; } = [];
    [JsonPropertyName("IPv6Data")] public IReadOnlyList<DriverRange> Ipv6Data { get => field ?? []; init; } = [];
}

/// <summary>The settings of a network under Docker's names.</summary>
internal sealed record DriverNetworkOptions
{
    /// <summary>The user's own options (<c>--opt</c>).</summary>
    [JsonPropertyName("com.docker.network.generic")]
    public IReadOnlyDictionary<string, string> Generic { get => field ?? FrozenDictionary<string, string>.Empty; init; } =
        FrozenDictionary<string, string>.Empty;

    [JsonPropertyName("com.docker.network.enable_ipv4")] public bool EnableIpv4 { get; init; } = true;
    [JsonPropertyName("com.docker.network.enable_ipv6")] public bool EnableIpv6 { get; init; }

    /// <summary>Left out if it is false, as Docker does.</summary>
    [JsonPropertyName("com.docker.network.internal")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Internal { get; init; }
}

/// <summary>A range of addresses. <c>Gateway</c> and the auxiliary addresses have the range's prefix length.</summary>
internal sealed record DriverRange(string AddressSpace, string Pool)
{
    /// <summary>Null: the range has none. Plugins refuse an empty text as an invalid address.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public string? Gateway { get; init; }

    public IReadOnlyDictionary<string, string> AuxAddresses { get => field ?? FrozenDictionary<string, string>.Empty; init; } =
        FrozenDictionary<string, string>.Empty;
}

/// <summary>The daemon's <c>DeleteNetwork</c> request to a network plugin.</summary>
internal sealed record DriverNetworkName([property: JsonPropertyName("NetworkID")] string NetworkId);

/// <summary>The daemon's request to a network plugin for calls that only name an endpoint, such as <c>Leave</c>.</summary>
internal sealed record DriverEndpointName(
    [property: JsonPropertyName("NetworkID")] string NetworkId, [property: JsonPropertyName("EndpointID")] string EndpointId);

/// <summary>A request about an endpoint.</summary>
/// <param name="Options">The published ports under Docker's names, and the user's own options for the endpoint.</param>
internal sealed record DriverEndpoint(
    [property: JsonPropertyName("NetworkID")] string NetworkId, [property: JsonPropertyName("EndpointID")] string EndpointId,
    JsonObject Options)
{
    /// <summary>Only for a new endpoint.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public DriverInterface? Interface { get; init; }

    /// <summary>Only for a join: the path of the container's network namespace.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public string? SandboxKey { get; init; }
}

/// <summary>The addresses of an interface. An empty text: none, or not known yet.</summary>
internal sealed record DriverInterface
{
    public string Address { get => field ?? ""; init; } = "";
    [JsonPropertyName("AddressIPv6")] public string AddressIpv6 { get => field ?? ""; init; } = "";
    public string MacAddress { get => field ?? ""; init; } = "";
}

/// <summary>A network plugin's response to <c>GetCapabilities</c>: the scope of its networks.</summary>
internal sealed record DriverCapabilities : PluginResponse
{
    /// <summary><c>local</c> or <c>global</c>.</summary>
    public string? Scope { get; init; }

    /// <summary><c>global</c>: containers of several hosts reach each other. Null: as <see cref="Scope"/>.</summary>
    public string? ConnectivityScope { get; init; }
}

/// <summary>The daemon's <c>DiscoverNew</c> or <c>DiscoverDelete</c> request, which notifies a network plugin of a node.</summary>
/// <param name="DiscoveryType">1: a node.</param>
internal sealed record DriverNotice(int DiscoveryType, DriverNode DiscoveryData);

/// <summary>The node that a <c>DriverNotice</c> announces or withdraws.</summary>
/// <param name="Self">It is the driver's own host.</param>
internal sealed record DriverNode(string Address, [property: JsonPropertyName("self")] bool Self);

/// <summary>A network plugin's response to <c>EndpointOperInfo</c>.</summary>
/// <param name="Value">Facts about an endpoint under Docker's names.</param>
internal sealed record DriverEndpointFacts(JsonObject? Value) : PluginResponse;

/// <summary>A network plugin's response to <c>CreateEndpoint</c>.</summary>
internal sealed record DriverEndpointResponse : PluginResponse
{
    /// <summary>The addresses that the driver has chosen itself.</summary>
    public DriverInterface? Interface { get; init; }
}

/// <summary>A network plugin's response to <c>Join</c>: the interface, gateway and routes for the container.</summary>
internal sealed record DriverJoinResponse : PluginResponse
{
    public DriverLinkName? InterfaceName { get; init; }
    public string? Gateway { get; init; }
    public IReadOnlyList<DriverRoute?>? StaticRoutes { get; init; }

    /// <summary>The container does not get a default gateway from orch if the driver names none.</summary>
    public bool DisableGatewayService { get; init; }
}

/// <summary>The interface that a network plugin made for a container, as part of its response to <c>Join</c>.</summary>
/// <param name="SrcName">The link's name on the host.</param>
/// <param name="DstPrefix">The beginning of its name in the container. A number follows.</param>
internal sealed record DriverLinkName(string? SrcName, string? DstPrefix);

/// <summary>A static route for the container in a network plugin's response to <c>Join</c>.</summary>
/// <param name="RouteType">0: by way of <paramref name="NextHop"/>; 1: the addresses are on the link.</param>
internal sealed record DriverRoute(string? Destination, int RouteType, string? NextHop);

[JsonTypes(
    typeof(NoRequest), typeof(PluginResponse), typeof(DriverNetwork), typeof(DriverNetworkName), typeof(DriverEndpoint),
    typeof(DriverEndpointName), typeof(DriverCapabilities), typeof(DriverEndpointResponse), typeof(DriverJoinResponse),
    typeof(DriverEndpointFacts), typeof(DriverNotice), Options = JsonOptions.IgnoreCase)]
internal static partial class NetworkMessagesJson;
