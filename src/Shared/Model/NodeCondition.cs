namespace Orchestrator.Shared.Model;

/// <summary>A fault of a node that lasts until the node or its operator repairs it. Not in Docker's API.</summary>
public sealed record NodeCondition
{
    /// <summary>One of <see cref="ConditionTypes"/>. It is text, so that a manager passes on the types of later releases.</summary>
    public string Type { get => field ?? ""; init; } = "";

    /// <summary>Tells apart the conditions of one type, as <c>8080/tcp</c> or <c>/var/lib/orch</c> does; empty if there is only one.</summary>
    public string Subject { get => field ?? ""; init; } = "";

    /// <summary>The fault and its remedy, for the operator.</summary>
    public string Message { get => field ?? ""; init; } = "";

    /// <summary>When the node first noticed the fault, by its own clock.</summary>
    public DateTimeOffset Since { get; init; }
}

/// <summary>The types of <see cref="NodeCondition"/>.</summary>
public static class ConditionTypes
{
    /// <summary>The node has no working tunnels to other nodes.</summary>
    public const string TunnelDown = "TunnelDown";

    /// <summary>A link, route or packet rule of the node's networks is wrong, and its repair fails.</summary>
    public const string NetworkBroken = "NetworkBroken";

    /// <summary>A container has mounted the socket of an earlier daemon, and the mount could not be replaced.</summary>
    public const string SocketLost = "SocketLost";

    /// <summary>Another program holds a published port.</summary>
    public const string PortConflict = "PortConflict";

    /// <summary>A file system that the node writes to is nearly full.</summary>
    public const string DiskPressure = "DiskPressure";

    /// <summary>The node's clock differs from the leader's.</summary>
    public const string ClockSkew = "ClockSkew";

    /// <summary>The host has AppArmor, but the default profile cannot be loaded, so containers run unconfined.</summary>
    public const string AppArmorFailed = "AppArmorFailed";

    /// <summary>The host's firewall drops traffic of the cluster or of containers.</summary>
    public const string FirewallBlocks = "FirewallBlocks";
}
