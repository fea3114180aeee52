namespace Orchestrator.Runtime.Wire;

/// <summary>The paths of a host's shim, and the environment variables for the daemon that starts it.</summary>
public static class ShimPaths
{
    public const string ReadyVariable = "ORCH_SHIM_READY_FD";

    /// <summary>The variable with the cgroup that contains only this instance's containers, its shim and its proxy.</summary>
    public const string GroupVariable = "ORCH_SHIM_INSTANCE_GROUP";

    /// <summary>The name of the shim's own cgroup in the instance's.</summary>
    public const string GroupName = "shim";

    /// <summary>The name of the cgroup beside it that has one child for each process of the proxy. The shim leaves it alone.</summary>
    public const string ProxyGroupName = "proxy";

    /// <summary>The cgroup above those of the wireguard-go processes, beside the shim's.</summary>
    public const string WireGuardGroupName = "wireguard";

    /// <summary>The cgroup above those of the clients and the relay of shared folders, beside the shim's.</summary>
    public const string SharesGroupName = "shares";

    /// <summary>The cgroup above those of the keepalived processes, beside the shim's.</summary>
    public const string FloatingGroupName = "floating";

    /// <summary>The cgroups in the instance's that belong to no container.</summary>
    public static IReadOnlyList<string> ProgramGroupNames { get; } =
        [GroupName, ProxyGroupName, WireGuardGroupName, SharesGroupName, FloatingGroupName];

    /// <summary>The socket on which the shim of an exec root listens.</summary>
    public static string SocketPath(string execRoot) => Path.Combine(execRoot, "shim.sock");

    /// <summary>The log of the shim of an exec root.</summary>
    public static string LogPath(string execRoot) => Path.Combine(execRoot, "shim.log");

    /// <summary>The directory with the containers' FIFOs.</summary>
    public static string ContainersPath(string execRoot) => Path.Combine(execRoot, "containers");
}
