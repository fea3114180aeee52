using System.Collections.Immutable;

namespace Orchestrator.Runtime.Disks;

/// <summary>The names that a release creates directly in a data root.</summary>
public static class DataRootNames
{
    /// <summary>The file that orch creates first and deletes last.</summary>
    public const string Marker = "orch-data-root";

    /// <summary>The file whose writes show that the disk works.</summary>
    public const string Probe = ".disk-probe";

    /// <summary>Without the marker. A teardown deletes no others.</summary>
    public static ImmutableArray<string> All { get; } =
    [
        "agent", "build", "build-cache", "build-history", "cache-mounts", "containers", "content", "engine-id", "image", "layers",
        "manager", "network", "plugins", "proxy", "registry", "restic", "swarm", "unreadable", "volumes", "cgroup-root", "daemon.lock",
        "log", "history", Probe,
    ];

    /// <summary>Whether somebody else has put it there. A file that is being replaced has a further extension.</summary>
    public static bool IsForeign(string name) =>
        name is not (Marker or "lost+found") && !All.Contains(name.EndsWith(".new", StringComparison.Ordinal) ? name[..^4] : name);
}
