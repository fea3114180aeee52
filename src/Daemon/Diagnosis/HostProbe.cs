using System.Collections.Immutable;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>A feature of the kernel that <c>orch system check</c> tries out.</summary>
public enum Trial
{
    Namespaces,
    UserNamespaces,
    SystemCalls,
    Overlay,
    Cgroups,
    Seccomp,

    /// <summary>Only tried where the kernel uses AppArmor.</summary>
    AppArmor,
    Bridge,
    Veth,
    Vxlan,
    Nftables,
    BridgeRules,
    Ipsec,

    /// <summary>The kernel's, or else wireguard-go.</summary>
    WireGuard,
    SocketDiagnostics,

    /// <summary>Only tried where its programs are installed.</summary>
    GlusterFs,
}

/// <summary>The facts about a host, read from the kernel or found out by trying.</summary>
public sealed record HostProbe
{
    public required bool Root { get; init; }
    public required Version Kernel { get; init; }

    /// <summary>The error of each trial that was run; null if it worked. Without privilege none is run.</summary>
    public required ImmutableSortedDictionary<Trial, string?> Trials { get; init; }

    /// <summary>Controllers of cgroup v1 and v2 together.</summary>
    public required ImmutableHashSet<string> Controllers { get; init; }

    /// <summary><c>1</c>, <c>2</c> or <c>hybrid</c>.</summary>
    public required string CgroupVersion { get; init; }

    public required bool SwapAccounting { get; init; }

    /// <summary>A bit for each permitted capability, numbered as in capabilities(7).</summary>
    public required ulong Capabilities { get; init; }

    /// <summary><c>enforcing</c> or <c>permissive</c>; null: SELinux is off.</summary>
    public string? Selinux { get; init; }

    public required ImmutableArray<BlockedTraffic> Blocked { get; init; }

    public required long FreeBytes { get; init; }
    public required string DataRoot { get; init; }
    public required long InotifyInstances { get; init; }
}
