using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Cdi;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>A device that a container gets, and how it may use it. Empty access adds no rule to its cgroup.</summary>
internal sealed record GrantedDevice(OciDevice Node, string Access);

/// <summary>Looks devices up on the host when a container starts.</summary>
internal static class HostDevices
{
    private const string Root = "/dev";
    private const uint PermissionBits = 0xfff;

    /// <summary>Directories of /dev that are skipped: every container has its own, or they are other programs' records.</summary>
    private static readonly string[] OwnDirectories = ["pts", "shm", "fd", "mqueue", ".lxc", ".lxd-mounts", ".udev"];

    /// <summary>Nodes of terminals, which every container has for itself.</summary>
    private static readonly string[] OwnNodes = ["console", "ptmx"];

    /// <summary>Returns the devices that a container asks for, or all of the host's if it is privileged.</summary>
    /// <exception cref="InvalidContainerException">A device does not exist.</exception>
    internal static ImmutableArray<GrantedDevice> For(HostConfig host)
    {
        var devices = new Dictionary<string, GrantedDevice>(StringComparer.Ordinal);
        if (host.Privileged)
        {
            foreach (var (path, status) in Below(Root))
                devices[path] = new GrantedDevice(Node(path, status), DeviceValidation.AllAccess);
        }

        var problems = new List<Problem>();
        foreach (var asked in host.Devices.Where(device => CdiName.Parse(device.PathOnHost) is null))
        {
            foreach (var (path, status) in Find(asked.PathOnHost, asked.PathInContainer, problems))
                devices[path] = new GrantedDevice(
                    Node(path, status), asked.CgroupPermissions.Length > 0 ? asked.CgroupPermissions : DeviceValidation.AllAccess);
        }

        return problems.Count == 0 ? [.. devices.Values] : throw new InvalidContainerException(problems);
    }

    /// <summary>Adds the device nodes of CDI edits. One without an owner belongs to the container's user.</summary>
    /// <exception cref="InvalidContainerException">A device does not exist.</exception>
    internal static ImmutableArray<GrantedDevice> For(HostConfig host, IReadOnlyList<CdiEdits> edits, OciUser user) =>
    [
        .. edits.SelectMany(edit => edit.DeviceNodes).Select(node => Grant(node, user)).Concat(For(host))
            .DistinctBy(device => device.Node.Path, StringComparer.Ordinal),
    ];

    private static GrantedDevice Grant(CdiDeviceNode wanted, OciUser user)
    {
        var onHost = string.IsNullOrEmpty(wanted.HostPath) ? wanted.Path : wanted.HostPath;
        var node = wanted switch
        {
            { Type: "p" } or { Type.Length: > 0, Major: not 0 } => new OciDevice
            {
                Type = wanted.Type == "u" ? "c" : wanted.Type!, Path = wanted.Path, Major = wanted.Major, Minor = wanted.Minor,
            },
            _ when FileOps.Status(Resolve(onHost)) is { Kind: FileKind.Character or FileKind.Block } status => Node(wanted.Path, status),
            _ => throw new InvalidContainerException("HostConfig.DeviceRequests", $"{onHost}, which a CDI file names, is not a device node"),
        };
        return new(
            node with
            {
                FileMode = (wanted.FileMode & PermissionBits) ?? node.FileMode, Uid = wanted.Uid ?? user.Uid, Gid = wanted.Gid ?? user.Gid,
            },
            wanted.Permissions switch
            {
                _ when node.Type == "p" => "",
                null or "" => DeviceValidation.AllAccess,
                "none" => "",
                var access => access,
            });
    }

    private static IEnumerable<(string Path, FileStatus Status)> Find(string onHost, string inContainer, List<Problem> problems)
    {
        var real = Resolve(onHost);
        var target = inContainer.Length > 0 ? inContainer : onHost;
        switch (FileOps.Status(real))
        {
            case null:
                problems.Add(
                    new Problem("HostConfig.Devices",
                        $"error gathering device information while adding custom device \"{onHost}\": no such file or directory"));
                return [];
            case { Kind: FileKind.Character or FileKind.Block } device:
                return [(target, device)];
            case { Kind: FileKind.Directory }:
                var found = Below(real).Select(d => (target.TrimEnd('/') + d.Path[real.TrimEnd('/').Length..], d.Status)).ToList();
                if (found.Count == 0)
                    problems.Add(new Problem("HostConfig.Devices", $"\"{onHost}\": not a device node, and no device is in this directory"));
                return found;
            default:
                problems.Add(
                    new Problem("HostConfig.Devices",
                        $"error gathering device information while adding custom device \"{onHost}\": not a device node"));
                return [];
        }
    }

    private static string Resolve(string path) =>
        FileOps.Status(path) is { Kind: FileKind.Symlink }
            ? new FileInfo(path).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? path
            : path;

    private static IEnumerable<(string Path, FileStatus Status)> Below(string directory)
    {
        foreach (var path in Directory.EnumerateFileSystemEntries(directory).Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(path);
            var top = directory == Root;
            switch (FileOps.Status(path))
            {
                case { Kind: FileKind.Directory } when !(top && OwnDirectories.Contains(name)):
                    foreach (var below in Below(path))
                        yield return below;
                    break;
                case { Kind: FileKind.Character or FileKind.Block } device when !(top && OwnNodes.Contains(name)):
                    yield return (path, device);
                    break;
                default:
                    break;
            }
        }
    }

    private static OciDevice Node(string path, FileStatus status) => new()
    {
        Type = status.Kind == FileKind.Block ? "b" : "c",
        Path = path,
        Major = status.Major,
        Minor = status.Minor,
        FileMode = status.Permissions,
        Uid = status.Uid,
        Gid = status.Gid,
    };
}
