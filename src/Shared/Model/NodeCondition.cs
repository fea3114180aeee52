using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Model;

/// <summary>A fault of a node that lasts until the node or its operator repairs it. Not in Docker's API.</summary>
public sealed record NodeCondition
{
    /// <summary>One of <see cref="ConditionTypes"/>. It is text, so that a manager passes on the types of later releases.</summary>
    public string Type { get => field ?? ""; init; } = "";

    /// <summary>Distinguishes the conditions of one type, as <c>8080/tcp</c> or <c>/var/lib/orch</c> does; may be empty.</summary>
    public string Subject { get => field ?? ""; init; } = "";

    /// <summary>The fault and its remedy, for the operator.</summary>
    public string Message { get => field ?? ""; init; } = "";

    /// <summary>The time at which the node first noticed the fault, by its own clock.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The subject of <see cref="ConditionTypes.FirewallBlocks"/> for the connections to all published ports.</summary>
    public const string PublishedPortsSubject = "published";

    /// <summary>Whether it says that the firewall drops the connections to all published ports.</summary>
    public bool ClosesPublishedPorts() => Type == ConditionTypes.FirewallBlocks && Subject == PublishedPortsSubject;

    /// <summary>Whether it says that another program holds the published port.</summary>
    public bool IsConflictAt(PortConfig port) => Type == ConditionTypes.PortConflict
        && Subject == (string.IsNullOrEmpty(port.HostIp) ? "" : port.HostIp + ":")
            + FormattableString.Invariant($"{port.PublishedPort}/{port.Protocol}");

    /// <summary>Whether it says that the disk with one of the <see cref="DiskUses"/> has failed.</summary>
    public bool IsFailureOf(string use) => Type == ConditionTypes.DiskFailed && Subject.Contains(use, StringComparison.Ordinal);

    /// <summary>Whether it says that the node's proxy serves no route.</summary>
    public bool StopsProxy() => Type == ConditionTypes.ProxyFailing && Subject is not (ProxySubjects.Routes or ProxySubjects.Upgrade)
        && !Subject.EndsWith(ProxySubjects.TcpRoutePort, StringComparison.Ordinal);
}

/// <summary>The things that a node keeps on a disk. Usually one disk has them all.</summary>
public static class DiskUses
{
    public const string DataRoot = "data-root", Volumes = "volumes", Journal = "journal";
}

/// <summary>The types of <see cref="NodeCondition"/>.</summary>
public static class ConditionTypes
{
    /// <summary>The node has no working tunnels to other nodes.</summary>
    public const string TunnelDown = "TunnelDown";

    /// <summary>A link, route or packet rule of the node's networks is wrong, and its repair fails.</summary>
    public const string NetworkBroken = "NetworkBroken";

    /// <summary>WireGuard does not work on the node, or gets no handshake with a peer.</summary>
    public const string EncryptionFailing = "EncryptionFailing";

    /// <summary>The node can only call out, and the cluster does not use WireGuard, through which other nodes would reach it.</summary>
    public const string BehindNat = "BehindNat";

    /// <summary>A container has mounted the socket of an earlier daemon, and the mount could not be replaced.</summary>
    public const string SocketLost = "SocketLost";

    /// <summary>A task runs without the files of its version, because they would replace what the application has written.</summary>
    public const string FilesNotApplied = "FilesNotApplied";

    /// <summary>Another program holds a published port.</summary>
    public const string PortConflict = "PortConflict";

    /// <summary>A file system that the node writes to is nearly full.</summary>
    public const string DiskPressure = "DiskPressure";

    /// <summary>Such a file system is so full that writes fail.</summary>
    public const string DiskFull = "DiskFull";

    /// <summary>The node is nearly out of memory, or a container was just killed for the lack of it.</summary>
    public const string MemoryPressure = "MemoryPressure";

    /// <summary>A disk of the node hangs, is read-only, or has I/O errors. The subject lists its <see cref="DiskUses"/>.</summary>
    public const string DiskFailed = "DiskFailed";

    /// <summary>The node's disk is frozen, and the failover of the volume in the subject waits for a last copy.</summary>
    public const string LastCopyPending = "LastCopyPending";

    /// <summary>The node's clock differs from the leader's.</summary>
    public const string ClockSkew = "ClockSkew";

    /// <summary>The node gets so little CPU time that its daemon is late again and again.</summary>
    public const string CpuPressure = "CpuPressure";

    /// <summary>A second host has the node's identity. The leader raises it, with that host's address as the subject.</summary>
    public const string NodeCloned = "NodeCloned";

    /// <summary>The node's disk or memory was put back to a snapshot.</summary>
    public const string NodeWentBack = "NodeWentBack";

    /// <summary>The host has AppArmor, but the default profile cannot be loaded, so containers run unconfined.</summary>
    public const string AppArmorFailed = "AppArmorFailed";

    /// <summary>The host's firewall drops traffic of the cluster or of containers.</summary>
    public const string FirewallBlocks = "FirewallBlocks";

    /// <summary>The node is on the subnet of the floating address in the subject, and cannot hold it.</summary>
    public const string FloatingAddressFailing = "FloatingAddressFailing";

    /// <summary>The advertised address is on none of the node's interfaces, and no other address can take its packets.</summary>
    public const string AddressNotLocal = "AddressNotLocal";

    /// <summary>The data root's disk is above the high mark, and the clean-up may remove nothing more.</summary>
    public const string CleanupBlocked = "CleanupBlocked";

    /// <summary>A container's own files have brought a disk below its floor, or a preview is paused there.</summary>
    public const string ContainerFillsDisk = "ContainerFillsDisk";

    /// <summary>The node has stopped the writers of a deployer that is above its disk quota.</summary>
    public const string DiskQuotaExceeded = "DiskQuotaExceeded";

    /// <summary>A layer of an image is damaged, and its repair fails. The subject is the image's name.</summary>
    public const string ImageDamaged = "ImageDamaged";

    /// <summary>A layer of an image was damaged, and has been repaired a short time ago. The subject is the image's name.</summary>
    public const string ImageRepaired = "ImageRepaired";

    /// <summary>A CDI file cannot be used, so its devices are missing.</summary>
    public const string CdiSpecInvalid = "CdiSpecInvalid";

    /// <summary>A container uses an address of a cluster's network that the managers have not assigned to it.</summary>
    public const string AddressConflict = "AddressConflict";

    /// <summary>The node has no session with a manager. Only the node itself shows this one.</summary>
    public const string ManagerUnreachable = "ManagerUnreachable";

    /// <summary>A volume's lease has ended, so its containers are frozen. Only the node itself shows this one.</summary>
    public const string VolumeFrozen = "VolumeFrozen";

    /// <summary>A worker without a session has a copy of the cluster's state. Only the node itself shows this one.</summary>
    public const string TakeoverPossible = "TakeoverPossible";

    /// <summary>Another node has taken over from this manager, which has stopped its tasks, and is in no cluster until it joins.</summary>
    public const string ManagerReplaced = "ManagerReplaced";

    /// <summary>The node's manager is locked, has lost its journal's server, or could not apply log entries.</summary>
    public const string ManagerDegraded = "ManagerDegraded";

    /// <summary>The node's certificate cannot be renewed, or the new certificates of its API cannot be used.</summary>
    public const string CertificateStale = "CertificateStale";

    /// <summary>By the node's clock, its own certificate has expired or is not valid yet.</summary>
    public const string CertificateTimeInvalid = "CertificateTimeInvalid";

    /// <summary>Scheduled backups fail.</summary>
    public const string BackupFailing = "BackupFailing";

    /// <summary>The cluster's registry cannot be used at this node.</summary>
    public const string RegistryDown = "RegistryDown";

    /// <summary>The daemon runs with other settings than its configuration file has.</summary>
    public const string SettingsNotApplied = "SettingsNotApplied";

    /// <summary>The daemon runs without records that it could not read.</summary>
    public const string RecordsUnreadable = "RecordsUnreadable";

    /// <summary>The daemon could not take over everything that the previous one left.</summary>
    public const string RecoveryIncomplete = "RecoveryIncomplete";

    /// <summary>An enabled managed plugin cannot be started.</summary>
    public const string PluginDown = "PluginDown";

    /// <summary>A CSI plugin of the node does not respond, so the node gets no tasks with its volumes.</summary>
    public const string CsiPluginDown = "CsiPluginDown";

    /// <summary>A cluster volume that the node has to give up cannot be unmounted.</summary>
    public const string VolumeStillMounted = "VolumeStillMounted";

    /// <summary>A receiver of metrics or of containers' logs does not take them.</summary>
    public const string ExportFailing = "ExportFailing";

    /// <summary>A receiver of alerts does not take the leader's notifications. The subject is the receiver's id.</summary>
    public const string NotificationFailing = "NotificationFailing";

    /// <summary>The node cannot retire its former copy of an owned volume.</summary>
    public const string VolumeStuck = "VolumeStuck";

    /// <summary>The node cannot serve or mount the shared folder in the subject.</summary>
    public const string SharedFolderFailing = "SharedFolderFailing";

    /// <summary>A check has found a change of a volume that the kernel had not reported, and that earlier copies therefore lack.</summary>
    public const string VolumeWriteMissed = "VolumeWriteMissed";

    /// <summary>The node's proxy does not run, cannot open a port, or does not serve a part of its table.</summary>
    public const string ProxyFailing = "ProxyFailing";

    /// <summary>The manager cannot open the port at which it serves users.</summary>
    public const string UserPortClosed = "UserPortClosed";

    /// <summary>Work of the daemon fails again and again.</summary>
    public const string RepeatedFailure = "RepeatedFailure";

    /// <summary>Whether a new task is likely to fail, or to be cut off, on a node with this condition. Such nodes come last.</summary>
    public static bool ImpairsTasks(string type) =>
        type is DiskPressure or DiskFailed or MemoryPressure or TunnelDown or NetworkBroken or FirewallBlocks or EncryptionFailing
            or BehindNat;
}
