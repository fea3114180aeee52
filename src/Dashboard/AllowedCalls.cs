namespace Orchestrator.Dashboard;

/// <summary>The dashboard's allow-lists, as <c>METHOD /path</c>. No call in them shows the swarm's join tokens or its unlock key.</summary>
internal static class AllowedCalls
{
    /// <summary>
    /// The calls that <c>--read-only</c> allows; it refuses all others. The method is not enough to decide that: a GET may open a terminal
    /// or download a task's secrets, and the dry run of a stack uses the operator's registry logins and reveals whether a guessed secret is
    /// right.
    /// </summary>
    internal static readonly string[] ReadOnly =
    [
        "GET /api/version", "GET /api/info", "GET /api/events", "GET /api/system/df",
        "GET /api/orch/watch", "GET /api/orch/problems", "GET /api/orch/health", "GET /api/orch/audit", "GET /api/orch/storage",
        "GET /api/orch/usage", "GET /api/orch/usage/history",
        "GET /api/orch/stacks", "GET /api/orch/stacks/{name}", "GET /api/orch/stacks/{name}/history",
        "GET /api/orch/stacks/{name}/deploys", "GET /api/orch/stacks/{name}/env", "GET /api/orch/stacks/{name}/sources",
        "GET /api/services", "GET /api/services/{id}", "GET /api/services/{id}/logs", "GET /api/orch/services/{id}/history",
        "GET /api/tasks", "GET /api/tasks/{id}", "GET /api/tasks/{id}/logs",
        "GET /api/nodes", "GET /api/nodes/{id}",
        "GET /api/orch/what-if/nodes", "GET /api/orch/rebalance", "GET /api/orch/rebalance/preview",
        "GET /api/containers/json", "GET /api/containers/{id}/json", "GET /api/containers/{id}/logs", "GET /api/containers/{id}/stats",
        "GET /api/networks", "GET /api/networks/{id}",
        "GET /api/orch/routes", "GET /api/orch/routes/traffic", "GET /api/orch/routes/logs",
        "GET /api/images/json", "GET /api/orch/outdated",
        "GET /api/volumes", "GET /api/volumes/{name}", "GET /api/orch/volumes",
        "GET /api/secrets", "GET /api/secrets/{id}", "GET /api/configs", "GET /api/configs/{id}",
        "GET /own/session", "GET /own/stacks/{name}/file",
    ];

    /// <summary>The other calls of the Engine API that the pages make.</summary>
    private static readonly string[] FullAccess =
    [
        "GET /api/containers/{id}/top", "GET /api/orch/containers/{id}/files", "GET /api/orch/whoami/scope",
        "GET /api/images/{name*}/json", "GET /api/images/{name*}/history",
        "POST /api/services/{id}/update", "DELETE /api/services/{id}",
        "POST /api/orch/services/{id}/rollback", "POST /api/orch/stacks/{name}/rollback",
        "POST /api/orch/services/{id}/rollback/preview", "POST /api/orch/stacks/{name}/rollback/preview",
        "POST /api/orch/services/{id}/pause", "POST /api/orch/services/{id}/resume", "POST /api/orch/services/{id}/promote",
        "POST /api/orch/services/{id}/run",
        "POST /api/orch/problems/ack", "POST /api/orch/problems/silence",
        "GET /api/orch/what-if", "DELETE /api/orch/nodes/{id}/volumes/{name}",
        "POST /api/nodes/{id}/update", "DELETE /api/nodes/{id}", "POST /api/orch/rebalance", "DELETE /api/orch/rebalance",
        "POST /api/orch/volumes/{name}/move", "POST /api/orch/volumes/{name}/abandon", "POST /api/orch/volumes/{name}/backup",
        "POST /api/orch/volumes/{name}/verify",
        "POST /api/orch/volumes/{name}/restore/cancel",
        "GET /api/orch/volumes/{name}/snapshots", "POST /api/orch/volumes/{name}/restore", "POST /api/orch/swarm/snapshots",
        "POST /api/containers/{id}/start", "POST /api/containers/{id}/stop", "POST /api/containers/{id}/restart",
        "POST /api/containers/{id}/kill", "DELETE /api/containers/{id}",
        "POST /api/containers/{id}/exec", "POST /api/exec/{id}/resize",
        "PUT /api/orch/stacks/{name}", "DELETE /api/orch/stacks/{name}", "POST /api/orch/stacks/{name}/env",
        "POST /api/orch/stacks/{name}/start", "PUT /api/orch/watches/{name}", "POST /api/orch/watches/{name}/preview",
        "GET /api/orch/users", "POST /api/orch/users/create", "POST /api/orch/users/{name}/update", "POST /api/orch/users/{name}/rotate",
        "DELETE /api/orch/users/{name}",
        "POST /api/networks/create", "DELETE /api/networks/{id}",
        "DELETE /api/images/{name*}", "DELETE /api/volumes/{name}", "DELETE /api/secrets/{id}", "DELETE /api/configs/{id}",
        "POST /api/secrets/create", "POST /api/configs/create", "POST /api/configs/{id}/update", "PUT /api/orch/secrets/{id}/data",
        "PUT /api/orch/configs/{id}/data",
        "POST /api/containers/prune", "POST /api/images/prune", "POST /api/volumes/prune", "POST /api/networks/prune",
    ];

    /// <summary>The calls that are passed on to the daemon. No others are.</summary>
    internal static IEnumerable<string> Proxied =>
        ReadOnly.Concat(FullAccess).Where(call => call.Contains(" /api/", StringComparison.Ordinal));
}
