using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>Tells the paths of a node in which an application keeps data from those that belong to the node's system.</summary>
public static class NodePaths
{
    /// <summary>A service's label with its paths that say <c>data: local</c>, separated by colons. Its change replaces no task.</summary>
    public const string LocalLabel = "orch.local-paths";

    /// <summary>With everything below them.</summary>
    private static readonly string[] SystemTrees =
    [
        "/dev", "/proc", "/sys", "/boot", "/lib/modules", "/var/lib/docker/containers", "/run/dbus", "/var/run/dbus", "/run/udev",
        "/run/systemd", "/tmp/.X11-unix", "/etc/ssl/certs", "/usr/share/zoneinfo",
    ];

    private static readonly string[] SystemPaths =
    [
        "", "/bin", "/etc", "/lib", "/lib64", "/run", "/tmp", "/usr", "/var", "/var/log", "/var/run", "/etc/group", "/etc/hostname",
        "/etc/hosts", "/etc/localtime", "/etc/machine-id", "/etc/passwd", "/etc/resolv.conf", "/etc/timezone", "/usr/src",
        "/var/lib/docker", "/var/lib/docker/volumes",
    ];

    public static bool IsEngineSocket(string? source) => source is "/var/run/docker.sock" or "/run/docker.sock";

    public static Mount? FindSocket(ServiceSpec service) =>
        service.TaskTemplate.ContainerSpec?.Mounts.FirstOrDefault(mount => mount.Type == "bind" && IsEngineSocket(mount.Source));

    public static bool IsOfSystem(string source) => source.EndsWith(".sock", StringComparison.Ordinal)
        || SystemPaths.Contains(source.TrimEnd('/'), StringComparer.Ordinal)
        || SystemTrees.Any(tree => ProjectPath.Below(tree, source) is not null);

    public static bool WritesData(Mount mount) => mount is { Type: "bind", ReadOnly: false, Source: { } source } && !IsOfSystem(source);

    /// <param name="labels">Those of a service.</param>
    public static string[] ListLocal(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(LocalLabel)?.Split(':') ?? [];

    /// <summary>The paths in which a task with this template can leave data on its node.</summary>
    public static IEnumerable<string> Written(TaskSpec template) =>
        (template.ContainerSpec?.Mounts ?? []).Where(WritesData).Select(mount => mount.Source!);
}
