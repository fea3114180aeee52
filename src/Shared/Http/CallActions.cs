namespace Orchestrator.Shared.Http;

/// <summary>A call's action in the words of the commands, such as <c>container exec</c>.</summary>
public sealed record CallAction(string Type, string Verb)
{
    /// <summary>The query parameter that says more, such as the path of a copy.</summary>
    internal string? DetailQuery { get; init; }
}

/// <summary>The actions of the calls that write no entry of the cluster's log. Apply records the other calls' changes.</summary>
internal static class CallActions
{
    internal static CallAction? Find(ApiRoute route) => (route.Method, route.Template) switch
    {
        ("POST", ["containers", "create" or "prune"]) => new("container", route.Template[1]),
        ("POST", ["containers", _, "rename"]) => new("container", "rename") { DetailQuery = "name" },
        ("POST", ["containers", _, var verb]) => new("container", verb),
        ("DELETE", ["containers", _]) => new("container", "remove"),
        ("GET", ["containers", _, "attach", "ws"]) => new("container", "attach"),
        ("GET", ["containers", _, "export"]) => new("container", "copy-from"),
        (var method, ["containers", _, "archive"]) => Copy("container", method),
        (var method, ["orch", "volumes", _, "archive"]) => Copy("volume", method),
        ("GET", ["orch", "volumes", _, "snapshots", _, "file"]) => Copy("volume", "GET"),
        ("DELETE", ["volumes", _]) => new("volume", "remove"),
        ("POST", ["volumes", "prune"]) => new("volume", "prune"),
        ("POST", ["orch", "services", _, "forward"]) => new("service", "forward") { DetailQuery = "port" },
        ("POST", ["build"] or ["orch", "build"]) => new("image", "build"),
        ("POST", ["images", _, "tag"]) => new("image", "tag") { DetailQuery = "repo" },
        ("POST", ["images", _, "push"]) => new("image", "push"),
        ("DELETE", ["images", _]) => new("image", "remove"),
        ("POST", ["orch", "prune"]) => new("swarm", "prune"),
        ("POST", ["orch", "swarm", "backup"]) => new("swarm", "backup"),
        ("GET", ["swarm", "unlockkey"]) => new("swarm", "unlock-key"),
        _ => null,
    };

    private static CallAction Copy(string type, string method) =>
        new(type, method == "PUT" ? "copy-to" : "copy-from") { DetailQuery = "path" };
}
