namespace Orchestrator.Shared.Model;

/// <summary>The label by which a worker gets a copy of the cluster's state, with all secrets and the key of the CA.</summary>
public static class TakeoverLabel
{
    public const string Key = "orch.takeover", Value = "true";

    public static string Command(string node) => $"orch node update --label-add {Key}={Value} {node}";
}

/// <summary>The body of <c>POST /orch/swarm/takeover</c>.</summary>
public sealed record TakeoverRequest
{
    /// <summary>Only checks that the node can take over, and needs no key.</summary>
    public bool DryRun { get; init; }

    public string? UnlockKey { get; init; }
}

/// <summary>The response of <c>POST /orch/swarm/takeover</c>.</summary>
public sealed record TakeoverReply
{
    /// <summary>The manager that this node replaces: its host name, or its address. Null: this node is the only manager already.</summary>
    public string? Replaces { get; init; }

    /// <summary>The time of a worker's copy of the state; null on a manager.</summary>
    public DateTimeOffset? CopiedAt { get; init; }

    /// <summary>The copy needs the cluster's unlock key.</summary>
    public bool IsLocked { get; init; }

    /// <summary>This node's cluster port, <c>host:port</c>.</summary>
    public required string Addr { get; init; }
}
