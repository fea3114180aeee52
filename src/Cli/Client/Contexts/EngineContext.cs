using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orchestrator.Cli.Client.Contexts;

/// <summary>The content of a context's <c>meta.json</c>. Fields that only docker or its plugins know stay as they are.</summary>
internal sealed class EngineContext(JsonObject json)
{
    /// <summary>A key of the context's metadata, in which docker keeps the keys that it does not know.</summary>
    private const string ClusterKey = "orch.cluster";

    private const string SshOptionsKey = "orch.ssh-options";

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

    /// <summary>The daemon's address, as in <c>-H</c>. Empty: the default socket. A new address may lead to another cluster.</summary>
    internal string Host
    {
        get => (string?)Endpoint?[nameof(Host)] ?? "";
        set
        {
            Part(json, "Endpoints")[ContextStore.Endpoint] = new JsonObject { [nameof(Host)] = value, ["SkipTLSVerify"] = false };
            Cluster = null;
        }
    }

    internal ContextCluster? Cluster
    {
        get => (json["Metadata"] as JsonObject)?[ClusterKey] is JsonObject stored ? ReadCluster(stored) : null;
        set
        {
            if (value is null)
                (json["Metadata"] as JsonObject)?.Remove(ClusterKey);
            else
                Part(json, "Metadata")[ClusterKey] = WriteCluster(value);
        }
    }

    /// <summary>The options of ssh for the cluster's servers, each <c>KEY=VALUE</c>.</summary>
    internal IReadOnlyList<string> SshOptions
    {
        get => [.. ((json["Metadata"] as JsonObject)?[SshOptionsKey] as JsonArray ?? []).Select(option => $"{option}")];
        set
        {
            if (value.Count == 0)
                (json["Metadata"] as JsonObject)?.Remove(SshOptionsKey);
            else
                Part(json, "Metadata")[SshOptionsKey] = new JsonArray([.. value.Select(option => (JsonNode?)option)]);
        }
    }

    internal bool SkipsVerify => (bool?)Endpoint?["SkipTLSVerify"] ?? false;

    private JsonObject? Endpoint => (json["Endpoints"] as JsonObject)?[ContextStore.Endpoint] as JsonObject;

    private static ContextCluster ReadCluster(JsonObject stored) => new(
        $"{stored["Id"]}", $"{stored["NodeId"]}", [.. (stored["Managers"] as JsonArray ?? []).Select(manager => $"{manager}")],
        stored["IsHostAway"]?.GetValueKind() == JsonValueKind.True);

    private static JsonObject WriteCluster(ContextCluster cluster) => new()
    {
        ["Id"] = cluster.Id,
        ["NodeId"] = cluster.NodeId,
        ["Managers"] = new JsonArray([.. cluster.Managers.Select(url => (JsonNode?)url)]),
        ["IsHostAway"] = cluster.IsHostAway,
    };

    private static JsonObject Part(JsonObject parent, string name)
    {
        if (parent[name] is JsonObject found)
            return found;
        var made = new JsonObject();
        parent[name] = made;
        return made;
    }
}
