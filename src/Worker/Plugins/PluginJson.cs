using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Plugins;

/// <summary>The content of a plugin's <c>.json</c> file: its address and certificates.</summary>
internal sealed record PluginFile
{
    public string? Addr { get; init; }

    [JsonPropertyName("TLSConfig")]
    public PluginTls? Tls { get; init; }
}

/// <summary>The response to <c>Plugin.Activate</c>: the protocols that the plugin speaks, such as <c>VolumeDriver</c>.</summary>
internal sealed record PluginManifest
{
    public IReadOnlyList<string> Implements { get => field ?? []; init; } = [];
}

/// <summary>The body of a response, with the reason if the call failed.</summary>
internal record PluginResponse
{
    public string? Err { get; init; }

    /// <summary>The same, as address drivers name it.</summary>
    public string? Error { get; init; }

    /// <summary>Null: the call succeeded.</summary>
    internal string? ErrorMessage => !string.IsNullOrEmpty(Err) ? Err : !string.IsNullOrEmpty(Error) ? Error : null;
}

/// <summary>The empty request of a plugin call that takes no arguments.</summary>
internal sealed record NoRequest
{
    internal static NoRequest Value { get; } = new();
}

[JsonTypes(typeof(PluginFile), typeof(PluginManifest), typeof(PluginResponse), typeof(NoRequest), Options = JsonOptions.IgnoreCase)]
internal static partial class PluginJson;
