using System.Text.Json.Nodes;

namespace Orchestrator.Cli.Client.Contexts;

/// <summary>The content of a context's <c>meta.json</c>. Fields that only docker or its plugins know stay as they are.</summary>
internal sealed class EngineContext(JsonObject json)
{
    internal JsonObject Json => json;

    internal string Name
    {
        get => (string?)json[nameof(Name)] ?? "";
        set => json[nameof(Name)] = value;
    }

    internal string Description
    {
        get => (string?)(json["Metadata"] as JsonObject)?[nameof(Description)] ?? "";
        set => Part(json, "Metadata")[nameof(Description)] = value;
    }

    /// <summary>The daemon's address, as in <c>-H</c>. Empty: the default socket.</summary>
    internal string Host
    {
        get => (string?)Endpoint?[nameof(Host)] ?? "";
        set => Part(json, "Endpoints")[ContextStore.Endpoint] = new JsonObject { [nameof(Host)] = value, ["SkipTLSVerify"] = false };
    }

    internal bool SkipsVerify => (bool?)Endpoint?["SkipTLSVerify"] ?? false;

    private JsonObject? Endpoint => (json["Endpoints"] as JsonObject)?[ContextStore.Endpoint] as JsonObject;

    private static JsonObject Part(JsonObject parent, string name)
    {
        if (parent[name] is JsonObject found)
            return found;
        var made = new JsonObject();
        parent[name] = made;
        return made;
    }
}
