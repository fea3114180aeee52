using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Plugins;

/// <summary>The content of a plugin's <c>.json</c> file: its address and certificates.</summary>
public sealed record PluginFile
{
    public string? Addr { get; init; }

    [JsonPropertyName("TLSConfig")]
    public PluginTls? Tls { get; init; }
}

/// <summary>The response to <c>Plugin.Activate</c>: the protocols that the plugin speaks, such as <c>VolumeDriver</c>.</summary>
public sealed record PluginManifest
{
    public IReadOnlyList<string> Implements { get => field ?? []; init; } = [];
}

/// <summary>The body of a response, with the reason if the call failed.</summary>
public record PluginResponse
{
    public string? Err { get; init; }

    /// <summary>The same, as address drivers name it.</summary>
    public string? Error { get; init; }

    /// <summary>Null: the call succeeded.</summary>
    public string? ErrorMessage => !string.IsNullOrEmpty(Err) ? Err : !string.IsNullOrEmpty(Error) ? Error : null;
}

/// <summary>The empty request of a plugin call that takes no arguments.</summary>
public sealed record NoRequest
{
    public static NoRequest Value { get; } = new();
}

[JsonTypes(typeof(PluginFile), typeof(PluginManifest), typeof(PluginResponse), typeof(NoRequest), Options = JsonOptions.IgnoreCase)]
public static partial class PluginJson;
