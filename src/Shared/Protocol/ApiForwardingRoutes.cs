using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The routes of the Engine API that a node offers to managers over the cluster port, for its own objects only. Client and server both
/// use this list. No route here changes the cluster or removes anything that a container uses, and only a one-off command creates a
/// container.
/// </summary>
public static class ApiForwardingRoutes
{
    /// <summary>Routes for a container, which is given by its id, its name or its task.</summary>
    public static IReadOnlyList<ApiForwardingRoute> Containers { get; } =
    [
        new("GET", "/containers/{id}/json") { ShowsTasks = true },
        new("GET", "/containers/{id}/logs"),
        new("GET", "/containers/{id}/top"),
        new("GET", "/containers/{id}/stats"),
        new("GET", "/containers/{id}/changes"),
        new("GET", "/containers/{id}/export"),
        new("HEAD", "/containers/{id}/archive"),
        new("GET", "/containers/{id}/archive"),
        new("PUT", "/containers/{id}/archive"),
        new("GET", "/orch/containers/{id}/files"),
        new("POST", "/containers/{id}/wait"),
        new("POST", "/containers/{id}/kill"), // what an attached client's Ctrl-C becomes
        new("POST", "/containers/{id}/resize"),
        new("POST", "/containers/{id}/attach") { Hijacks = true },
        new("POST", "/containers/{id}/exec") { MakesExec = true },
    ];

    /// <summary>Routes for an exec, which is given by its id.</summary>
    public static IReadOnlyList<ApiForwardingRoute> Execs { get; } =
    [
        new("POST", "/exec/{id}/start") { Hijacks = true },
        new("POST", "/exec/{id}/resize"),
        new("GET", "/exec/{id}/json"),
    ];

    /// <summary>Routes for the files of a volume.</summary>
    public static IReadOnlyList<ApiForwardingRoute> Volumes { get; } =
    [
        new("GET", "/orch/volumes/{name}/stat"),
        new("GET", "/orch/volumes/{name}/archive"),
        new("PUT", "/orch/volumes/{name}/archive"),
    ];

    /// <summary>Routes for the node itself. Managers ask every node, and the responses are put together.</summary>
    public static IReadOnlyList<ApiForwardingRoute> Node { get; } =
    [
        new("GET", "/system/df"),
        new("POST", "/orch/snapshots/list"), // only the node that can reach the repository is asked
        new("POST", "/orch/snapshots/read"), // the same node
        new("POST", "/orch/swarm/snapshots"), // only a leader whose backups fail is asked
        new("GET", "/orch/proxy/traffic"), // only nodes that run a proxy are asked
        new("GET", "/orch/proxy/logs"),
        new("POST", NetworkProbe.Route),
        new("POST", "/containers/prune"),
        new("POST", "/volumes/prune"),
        new("DELETE", "/volumes/{name}"),
        new("POST", "/build/prune"),
        new("POST", "/orch/images/prune"),
        new("POST", "/orch/networks/prune"),
        new("POST", OneOffOrder.Route),
        new("POST", ForwardOrder.Route),
        new("POST", PathQuery.NodeRoute),
        new("GET", Model.Networking.FloatingProbe.NodeRoute),
        new("GET", ImageLookup.NodeRoute),
        new("GET", "/orch/usage/history/node"),
        new("GET", "/orch/usage/node"),
    ];

    /// <summary>
    /// Routes that would start, stop, change or remove a container. They are refused with an error message for a task's container on
    /// another node, because its service decides about it.
    /// </summary>
    public static IReadOnlyList<ApiForwardingRoute> Refused { get; } =
    [
        new("POST", "/containers/{id}/start"),
        new("POST", "/containers/{id}/stop"),
        new("POST", "/containers/{id}/restart"),
        new("POST", "/containers/{id}/pause"),
        new("POST", "/containers/{id}/unpause"),
        new("POST", "/containers/{id}/update"),
        new("POST", "/containers/{id}/rename"),
        new("DELETE", "/containers/{id}"),
    ];
}

/// <summary>One route of the Engine API.</summary>
public sealed record ApiForwardingRoute(string Method, string Template)
{
    /// <summary>Whether the connection becomes the program's stdio. The client may then end its input and go on reading.</summary>
    public bool Hijacks { get; init; }

    /// <summary>Whether the response is the id of a new exec.</summary>
    public bool MakesExec { get; init; }

    /// <summary>
    /// Whether clients try this route first for every kind of object. It does not accept a plain task id then, because that would hide the
    /// task.
    /// </summary>
    public bool ShowsTasks { get; init; }

    /// <summary>The path for an id.</summary>
    public string PathOf(string id) => Template.Replace("{id}", id, StringComparison.Ordinal);
}
