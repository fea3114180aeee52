namespace Orchestrator.Shared.Model.Engine;

/// <summary>
/// The managers of a daemon's cluster. A client gets them when it multiplexes a connection, and keeps them in its context.
/// </summary>
public sealed record ManagerListing
{
    /// <summary>The route after whose response a connection carries HTTP/2, each stream of which is a connection to the API.</summary>
    public const string Route = "/orch/multiplex";

    /// <summary>The node label that says how to log in to the node's host: <c>[USER@]HOST[:PORT]</c>.</summary>
    public const string LoginLabel = "orch.ssh";

    /// <summary>Empty unless a manager runs on the daemon's node.</summary>
    public string ClusterId { get => field ?? ""; init; } = "";

    public string NodeId { get => field ?? ""; init; } = "";

    /// <summary>The node that the request names is in the cluster.</summary>
    public bool HasNode { get; init; }

    public IReadOnlyList<ListedManager> Managers { get; init => field = value ?? []; } = [];
}

/// <summary>An entry of <see cref="ManagerListing"/>.</summary>
public sealed record ListedManager
{
    public string NodeId { get => field ?? ""; init; } = "";

    /// <summary>Its IP address in the cluster.</summary>
    public string? Address { get; init; }

    /// <summary>The value of its label <see cref="ManagerListing.LoginLabel"/>.</summary>
    public string? Login { get; init; }

    public bool IsReady { get; init; }
}
