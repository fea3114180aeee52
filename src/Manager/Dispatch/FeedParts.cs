namespace Orchestrator.Manager.Dispatch;

/// <summary>The parts of a node's assignments that may have changed since its last message.</summary>
[Flags]
internal enum FeedParts
{
    None = 0,

    /// <summary>Managers, the node's role, trusted roots, removed nodes, the registry, floating addresses and access rules.</summary>
    Cluster = 1,

    /// <summary>Secrets, configs and registry logins.</summary>
    Payloads = 2,

    /// <summary>The networks that the node uses, or its own address. Everything in its tables depends on these.</summary>
    Networks = 4,

    Peers = 8,

    /// <summary>The names, locations or backends on its networks and behind published ports.</summary>
    Rows = 16,

    /// <summary>The owned volumes in which the node has a role.</summary>
    Volumes = 256,

    /// <summary>The cluster volumes that are published on the node, or that its tasks wait for.</summary>
    ClusterVolumes = 512,

    /// <summary>The routes, certificates and settings of the node's proxy, or whether it runs one.</summary>
    Proxy = 1024,

    All = Cluster | Payloads | Networks | Peers | Rows | Volumes | ClusterVolumes | Proxy,

    /// <summary>Not a part: the node's proxy gets a message to confirm, even if its table is the same.</summary>
    Confirmation = 2048,

    /// <summary>Not a part: the message goes ahead of others in the <see cref="SendQueue"/>.</summary>
    Urgent = 32,
}
