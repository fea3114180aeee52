using System.Collections.Immutable;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Daemon.Roots;

/// <summary>The owner of a folder that is named as a root.</summary>
internal enum RootOwner
{
    /// <summary>The folder is missing or empty.</summary>
    Nobody,
    Orch,
    Docker,
    /// <summary>Both have written to the folder, which earlier releases allowed.</summary>
    OrchAndDocker,
    Other,
}

/// <summary>The layout of a data root or an exec root: the names that orch creates in it, and those that show whose it is.</summary>
internal sealed record RootLayout
{
    /// <summary>The socket on which the agent calls this node's manager, in the exec root.</summary>
    internal const string ClusterSocketName = "cluster.sock";

    /// <summary>The file in the exec root that tells this boot of the host from others.</summary>
    internal const string BootIdName = "boot-id";

    internal static RootLayout Data { get; } = new()
    {
        Flag = "--data-root",
        Marker = DataRootNames.Marker,
        Names = DataRootNames.All,
        LegacyMarkers = ["cgroup-root"],
        LegacyFirstFiles = ["daemon.lock"],
        DockerPaths =
        [
            "overlay2", "image/overlay2/imagedb", "image/vfs", "image/btrfs", "image/zfs", "image/identity-cache.db", "rootfs/overlayfs",
            "buildkit", "containerd/daemon", "network/files", "swarm/docker-state.json", "swarm/state.json", "swarm/raft",
        ],
        DockerNames = ["image", "runtimes", "containerd", "vfs", "engine-id", "volumes/metadata.db"],
    };

    internal static RootLayout Exec { get; } = new()
    {
        Flag = "--exec-root",
        Marker = "orch-exec-root",
        Names =
        [
            "bridges", "build", "containers", "csi", "files", "forwarding", "netns", "plugins", "userns", "tunnel.key", "cluster.sock",
            "orch.sock", "registry.sock", "shim.sock", "shim.log", "shim.lock", "orch.pid", "proxy.log", "proxy.build", "wireguard",
            "unfenced", "private.sock", "proxy.launch", "floating", BootIdName,
        ],
        LegacyMarkers = ["shim.lock", "orch.pid"],
        LegacyFirstFiles = ["shim.log", "orch.sock"],
        DockerPaths = ["libnetwork", "runtime-runc", "containerd/containerd.toml", "swarm/control.sock"],
        DockerNames = ["containerd", "metrics.sock", "netns/default", "netns/ingress_sbox"],
    };

    internal required string Flag { get; init; }

    /// <summary>The file that orch creates first and deletes last.</summary>
    internal required string Marker { get; init; }

    /// <summary>Every other name that a release creates directly in the root. A teardown deletes no others.</summary>
    internal required ImmutableArray<string> Names { get; init; }

    /// <summary>Files that identify a root of a release before 0.11, which wrote no marker.</summary>
    private ImmutableArray<string> LegacyMarkers { get; init; }

    /// <summary>Files that such a release created before those. Their names are too common to identify a root with other files.</summary>
    private ImmutableArray<string> LegacyFirstFiles { get; init; }

    /// <summary>Paths that only Docker creates.</summary>
    private ImmutableArray<string> DockerPaths { get; init; }

    /// <summary>Paths that suggest Docker in a folder that is not orch's. They only choose the error message.</summary>
    private ImmutableArray<string> DockerNames { get; init; }

    /// <summary>Whether orch creates the name. That includes a file that is being replaced, and numbered copies of the shim's.</summary>
    internal bool IsOwn(string name) => Names.Contains(name)
        || (Names.Contains(Path.GetFileNameWithoutExtension(name)) && Path.GetExtension(name) is ['.', .. var suffix]
            && (suffix == "new" || (name.StartsWith("shim.", StringComparison.Ordinal) && suffix.All(char.IsAsciiDigit))));

    /// <param name="otherRoot">The instance's other root, which may lie in this one.</param>
    internal RootOwner FindOwner(string root, string otherRoot)
    {
        bool Has(string path) => Path.Exists(Path.Combine(root, path));

        var content = Content(root, otherRoot);
        if (content.Count == 0)
            return RootOwner.Nobody;
        if (Has(Marker) || LegacyMarkers.Any(Has) || (LegacyFirstFiles.Any(Has) && content.TrueForAll(IsOwn)))
            return DockerPaths.Any(Has) ? RootOwner.OrchAndDocker : RootOwner.Orch;
        return DockerPaths.Any(Has) || DockerNames.Any(Has) || HasDockerContainer(root) ? RootOwner.Docker : RootOwner.Other;
    }

    /// <summary>The reason why orch must not use a root of this owner; null if it may.</summary>
    internal string? Refusal(string root, string otherRoot, RootOwner owner) => owner switch
    {
        RootOwner.Nobody or RootOwner.Orch => null,
        RootOwner.Docker => $"'{root}' holds Docker's data, which orch would damage: name another folder",
        RootOwner.OrchAndDocker => $"'{root}' holds Docker's data beside orch's, and orch would damage it: name another folder. If Docker "
            + "no longer needs it, move these out of the folder instead: "
            + List(DockerPaths.Where(path => Path.Exists(Path.Combine(root, path)))),
        RootOwner.Other => $"'{root}' is not a data root or exec root of orch, and is not empty (it has {List(Content(root, otherRoot))}): "
            + "name an empty or a new folder",
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <summary>The first few of many names.</summary>
    internal static string List(IEnumerable<string> names)
    {
        const int maxShown = 8;
        var all = names.Order(StringComparer.Ordinal).ToList();
        return string.Join(", ", all.Take(maxShown)) + (all.Count > maxShown ? $" and {all.Count - maxShown} more" : "");
    }

    /// <summary>
    /// The names in a root, without those that exist before a first start: a new file system's <c>lost+found</c>, the file to which the
    /// daemon's output is redirected, the CSI plugins' folder, the path to the other root, and empty folders or disks for orch's data.
    /// </summary>
    private List<string> Content(string root, string otherRoot) => !Directory.Exists(root) ? [] :
    [
        .. Entries(root).Where(name => name is not ("daemon.log" or "csi")
            && !(otherRoot + "/").StartsWith(Path.Combine(root, name) + "/", StringComparison.Ordinal)
            && !(IsOwn(name) && Directory.Exists(Path.Combine(root, name)) && !Entries(Path.Combine(root, name)).Any())),
    ];

    /// <summary>The names in a folder, without <c>lost+found</c>.</summary>
    internal static IEnumerable<string> Entries(string folder) =>
        Directory.EnumerateFileSystemEntries(folder).Select(path => Path.GetFileName(path)).Where(name => name != "lost+found");

    private static bool HasDockerContainer(string root) => Directory.Exists(Path.Combine(root, "containers"))
        && Directory.EnumerateDirectories(Path.Combine(root, "containers")).Any(own => File.Exists(Path.Combine(own, "config.v2.json")));
}
