namespace Orchestrator.Shared.Model.Problems;

/// <summary>
/// The things that a problem breaks, or depends on. The cause of a problem is another one that breaks what it needs. Of several needs,
/// the first one in this order counts.
/// </summary>
[Flags]
public enum Resources
{
    None = 0,

    /// <summary>The writes of one epoch of a volume.</summary>
    Writes = 1 << 0,

    /// <summary>The node from which a volume has failed over.</summary>
    FormerPrimary = 1 << 1,

    /// <summary>A stack's last deploy.</summary>
    Deploy = 1 << 2,

    /// <summary>The tasks of the service itself.</summary>
    Tasks = 1 << 3,

    /// <summary>The port on which the service's program should listen.</summary>
    Listener = 1 << 4,

    /// <summary>The routes to the service.</summary>
    Routes = 1 << 5,

    /// <summary>The data of the volume, or of the service's volumes.</summary>
    Data = 1 << 6,

    /// <summary>The move of one of those volumes.</summary>
    Move = 1 << 7,

    /// <summary>A node with another copy of the volume.</summary>
    Copy = 1 << 8,

    /// <summary>A node's disk that works.</summary>
    Disk = 1 << 9,

    /// <summary>A node's disk that is not full.</summary>
    DiskSpace = 1 << 10,

    /// <summary>A node's disk that is not nearly full.</summary>
    DiskReserve = 1 << 11,

    /// <summary>A node that is up.</summary>
    Host = 1 << 12,

    /// <summary>A node's memory. A service that is killed for it on several nodes takes it from them.</summary>
    Memory = 1 << 13,

    /// <summary>The other services that the service depends on, or names.</summary>
    Peers = 1 << 14,

    /// <summary>A node's container network.</summary>
    Network = 1 << 15,

    /// <summary>Any manager.</summary>
    Manager = 1 << 16,

    /// <summary>Any node that could take a standby copy.</summary>
    SpareNode = 1 << 17,

    // Many subjects share each of the rest. The problems that both break and need one of them are one problem.

    /// <summary>One kind of traffic through the hosts' firewalls.</summary>
    Firewall = 1 << 18,

    /// <summary>The network between the nodes' tunnels.</summary>
    Tunnels = 1 << 19,

    /// <summary>A published port. The same program, as a web server of the distribution, usually holds it on each node.</summary>
    Port = 1 << 20,

    Image = 1 << 21,

    /// <summary>A repository of backups, as far as it fails with one error.</summary>
    Repository = 1 << 22,

    DnsProvider = 1 << 23,

    /// <summary>One instant of a group of volumes, of which a node keeps a copy for each volume.</summary>
    SnapshotTime = 1 << 24,

    /// <summary>A node's certificate that is valid by its clock.</summary>
    Certificate = 1 << 25,

    /// <summary>All that goes with a node.</summary>
    Node = Host | Copy | Manager | SpareNode,

    /// <summary>A node that runs tasks and takes their writes.</summary>
    WorkingHost = Host | DiskSpace,
}
