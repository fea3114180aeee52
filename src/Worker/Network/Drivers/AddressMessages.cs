using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>Asks for a range of addresses. Empty texts: the driver chooses.</summary>
internal sealed record PoolRequest(string AddressSpace, string Pool, string SubPool)
{
    public IReadOnlyDictionary<string, string> Options { get => field ?? FrozenDictionary<string, string>.Empty; init; } =
        FrozenDictionary<string, string>.Empty;

    [JsonPropertyName("V6")]
    public bool IsIpv6 { get; init; }
}

/// <summary>The daemon's <c>ReleasePool</c> request to an IPAM plugin.</summary>
internal sealed record PoolName([property: JsonPropertyName("PoolID")] string PoolId);

/// <summary>The daemon's <c>RequestAddress</c> or <c>ReleaseAddress</c> request to an IPAM plugin.</summary>
/// <param name="Address">Empty: the driver chooses.</param>
internal sealed record AddressRequest([property: JsonPropertyName("PoolID")] string PoolId, string Address)
{
    public IReadOnlyDictionary<string, string> Options { get => field ?? FrozenDictionary<string, string>.Empty; init; } =
        FrozenDictionary<string, string>.Empty;
}

/// <summary>An IPAM plugin's response to <c>GetCapabilities</c>.</summary>
internal sealed record AddressCapabilities : PluginResponse
{
    /// <summary>The driver needs an interface's MAC to choose its address.</summary>
    [JsonPropertyName("RequiresMACAddress")]
    public bool RequiresMac { get; init; }

    /// <summary>The driver forgets its ranges when it ends, and is asked for them again after a start of the daemon.</summary>
    public bool RequiresRequestReplay { get; init; }
}

/// <summary>An IPAM plugin's response to <c>GetDefaultAddressSpaces</c>.</summary>
internal sealed record AddressSpaces : PluginResponse
{
    public string? LocalDefaultAddressSpace { get; init; }
}

/// <summary>An IPAM plugin's response to <c>RequestPool</c>: the subnet that it allocated, and its id for it.</summary>
internal sealed record PoolResponse : PluginResponse
{
    [JsonPropertyName("PoolID")]
    public string PoolId { get => field ?? ""; init; } = "";

    public string? Pool { get; init; }
    public IReadOnlyDictionary<string, string>? Data { get; init; }
}

/// <summary>An IPAM plugin's response to <c>RequestAddress</c>.</summary>
internal sealed record AddressResponse : PluginResponse
{
    /// <summary>With a prefix length.</summary>
    public string? Address { get; init; }
}

[JsonTypes(
    typeof(NoRequest), typeof(PluginResponse), typeof(PoolRequest), typeof(PoolName), typeof(AddressRequest), typeof(AddressCapabilities),
    typeof(AddressSpaces), typeof(PoolResponse), typeof(AddressResponse), Options = JsonOptions.IgnoreCase)]
internal static partial class AddressMessagesJson;
