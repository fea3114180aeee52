using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>The daemon's <c>Create</c> request to a volume plugin: the volume's name and driver options.</summary>
internal sealed record PluginCreateRequest(string Name)
{
    public IReadOnlyDictionary<string, string> Opts { get =>
        field ?? FrozenDictionary<string, string>.Empty; init; } = FrozenDictionary<string, string>.Empty;
}

/// <summary>The daemon's <c>Get</c>, <c>Path</c> or <c>Remove</c> request to a volume plugin, which only names the volume.</summary>
internal sealed record PluginNameRequest(string Name);

/// <summary>The daemon's <c>List</c> or <c>Capabilities</c> request. Its body is <c>{}</c>, because some plugins decode it.</summary>
internal sealed record PluginEmptyRequest;

/// <summary>The daemon's <c>Mount</c> or <c>Unmount</c> request to a volume plugin.</summary>
/// <param name="Id">One mount of the volume. The plugin counts them.</param>
internal sealed record PluginMountRequest(string Name, [property: JsonPropertyName("ID")] string Id);

/// <summary>A volume as its plugin knows it.</summary>
internal sealed record PluginVolume
{
    public string Name { get => field ?? ""; init; } = "";
    public string Mountpoint { get => field ?? ""; init; } = "";

    /// <summary>A time in RFC 3339; older plugins leave it out.</summary>
    public string? CreatedAt { get; init; }
}

/// <summary>A volume plugin's response to <c>Mount</c> or <c>Path</c>: the path at which the volume is mounted.</summary>
internal sealed record PluginMountpoint : PluginResponse
{
    public string? Mountpoint { get; init; }
}

/// <summary>A volume plugin's response to <c>Get</c>.</summary>
internal sealed record PluginVolumeResponse : PluginResponse
{
    public PluginVolume? Volume { get; init; }
}

/// <summary>A volume plugin's response to <c>List</c>.</summary>
internal sealed record PluginVolumesResponse : PluginResponse
{
    public IReadOnlyList<PluginVolume?>? Volumes { get; init; }
}

/// <summary>A volume plugin's response to <c>Capabilities</c>.</summary>
internal sealed record PluginCapabilities : PluginResponse
{
    public PluginScope? Capabilities { get; init; }
}

/// <summary>The part of <c>PluginCapabilities</c> that says whether hosts share the plugin's volumes.</summary>
/// <param name="Scope"><c>global</c>: every host with this driver sees the same volumes. Otherwise <c>local</c>.</param>
internal sealed record PluginScope(string? Scope);

[JsonTypes(
    typeof(PluginEmptyRequest), typeof(PluginResponse), typeof(PluginCreateRequest), typeof(PluginNameRequest),
    typeof(PluginMountRequest), typeof(PluginMountpoint), typeof(PluginVolumeResponse), typeof(PluginVolumesResponse),
    typeof(PluginCapabilities), Options = JsonOptions.IgnoreCase)]
internal static partial class VolumeMessagesJson;
