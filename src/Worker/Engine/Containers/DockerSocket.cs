using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// Docker's socket path, <c>/var/run/docker.sock</c>. On a host without Docker it leads to the daemon's API: for bind mounts always, and
/// for the host's own clients through a symbolic link.
/// </summary>
/// <param name="apiSocket">The daemon's socket; null: it has none.</param>
/// <param name="hostRoot">The host's root directory.</param>
public sealed class DockerSocket(string? apiSocket, string hostRoot = "/")
{
    /// <summary>The link's target if the daemon has the default exec root, as the packaged one has.</summary>
    private const string DefaultTarget = "orch/orch.sock";

    /// <summary>The paths at which Docker's daemon is installed. Its client alone does not count.</summary>
    private static readonly string[] Installations =
        ["usr/bin/dockerd", "usr/sbin/dockerd", "usr/local/bin/dockerd", "usr/local/sbin/dockerd", "snap/docker/current"];

    private string Run => Path.Combine(hostRoot, "run");

    private string SocketPath => Path.Combine(Run, "docker.sock");

    /// <summary>Relative, so that the link also works in a container that mounts all of <c>/run</c>.</summary>
    private string? OwnTarget => apiSocket is null ? null : Path.GetRelativePath(Run, apiSocket);

    private string? Target => new FileInfo(SocketPath).LinkTarget;

    private bool IsInstalled => Installations.Any(path => Path.Exists(Path.Combine(hostRoot, path)));

    /// <summary>Whether systemd can start a stopped Docker. A lab host shares the machine's programs, but not systemd.</summary>
    private bool IsService => IsInstalled && Directory.Exists(Path.Combine(Run, "systemd/system"));

    /// <summary>Creates the link, unless Docker is installed or the path is taken. Docker replaces the link when it starts.</summary>
    /// <returns>Why there is no link; null: the path leads to the daemon.</returns>
    public string? Link()
    {
        if (OwnTarget is not { } target)
            return "the daemon has no unix socket";
        if (IsInstalled)
        {
            Unlink();
            return "Docker is installed";
        }

        if (FileOps.Status(SocketPath) is null)
            File.CreateSymbolicLink(SocketPath, target);
        var reached = File.ResolveLinkTarget(SocketPath, returnFinalTarget: true)?.FullName ?? SocketPath;
        return FileOps.Status(reached) == FileOps.Status(apiSocket!)
            ? null
            : $"another program has created {SocketPath}; if nothing uses it, remove it and restart the daemon";
    }

    /// <summary>Removes the link, if it is the one that <see cref="Link"/> creates.</summary>
    public void Unlink()
    {
        if (Target is { } target && target == OwnTarget)
            File.Delete(SocketPath);
    }

    internal static bool IsNamedBy(string source) =>
        source.Contains("docker.sock", StringComparison.Ordinal)
            && Path.TrimEndingDirectorySeparator(Path.GetFullPath(source)) is "/var/run/docker.sock" or "/run/docker.sock";

    /// <summary>The path that is mounted for the source of a bind.</summary>
    internal string Resolve(string source) => apiSocket is not null && IsNamedBy(source) && !IsForeign() ? apiSocket : source;

    internal ImmutableArray<OciMount> Resolve(ImmutableArray<OciMount> mounts) =>
        [.. mounts.Select(mount => mount is { Type: "bind", Source: { } source } ? mount with { Source = Resolve(source) } : mount)];

    /// <summary>Whether the path belongs to Docker, or to a program or link that takes its place.</summary>
    private bool IsForeign() => FileOps.Status(SocketPath)?.Kind switch
    {
        null => IsService,
        FileKind.Symlink => Target != OwnTarget && Target != DefaultTarget,
        // Docker's socket file outlives its removal, until the next reboot.
        FileKind.Socket => IsService || UnixListener.IsListening(SocketPath),
        // Releases before 0.11 created the missing source of such a bind as a directory.
        FileKind.Directory => Directory.EnumerateFileSystemEntries(SocketPath).Any(),
        _ => true,
    };
}
