using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Plugins;

/// <summary>One method of the plugin protocol.</summary>
/// <param name="Name">As in the request's path: <c>VolumeDriver.Create</c>.</param>
/// <param name="Timeout">The time that the plugin may take to respond.</param>
public sealed record PluginMethod<TRequest, TResponse>(
    string Name, JsonType<TRequest> Request, JsonType<TResponse> Response, TimeSpan Timeout);
