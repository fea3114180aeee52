using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>Device nodes and the usual links in /dev (runtime-spec, default devices).</summary>
internal sealed class DevicePlan(OciSpec spec, Func<string, PathKind> pathKind)
{
    private const uint CharacterDevice = 0x2000;
    private const uint BlockDevice = 0x6000;
    private const uint Pipe = 0x1000;
    private const uint DefaultMode = 0x1b6;
    private const int AtCwd = -100;

    private static readonly ImmutableArray<OciDevice> Always =
    [
        Character("/dev/null", 1, 3), Character("/dev/zero", 1, 5), Character("/dev/full", 1, 7),
        Character("/dev/random", 1, 8), Character("/dev/urandom", 1, 9), Character("/dev/tty", 5, 0),
    ];

    private static readonly ImmutableArray<(string Link, string To)> Links =
    [
        ("/dev/fd", "/proc/self/fd"), ("/dev/stdin", "/proc/self/fd/0"), ("/dev/stdout", "/proc/self/fd/1"),
        ("/dev/stderr", "/proc/self/fd/2"), ("/dev/ptmx", "pts/ptmx"),
    ];

    /// <summary>All device nodes of a container.</summary>
    internal static ImmutableArray<OciDevice> Nodes(OciSpec spec) =>
        [.. Always.Where(a => !spec.Linux.Devices.Any(d => d.Path == a.Path)), .. spec.Linux.Devices];

    /// <summary>The type of a node for mknod(2).</summary>
    internal static uint Kind(OciDevice device) => device.Type switch
    {
        "c" or "u" => CharacterDevice,
        "b" => BlockDevice,
        "p" => Pipe,
        _ => throw new RuntimeException($"'{device.Type}' is not a device type ({device.Path})."),
    };

    /// <summary>Permission bits of a node.</summary>
    internal static uint Mode(OciDevice device) => device.FileMode ?? DefaultMode;

    /// <param name="made">Whether the nodes already exist.</param>
    internal IEnumerable<LaunchStep> Steps(bool made)
    {
        // The container sees the host's own /dev. It has the nodes, and ours must not be created on the host.
        if (spec.Mounts.Any(m => m.Destination == "/dev" && m.Type != "tmpfs"))
            return [];
        var core = pathKind("/proc/kcore") == PathKind.Missing ? [] : new[] { ("/dev/core", "/proc/kcore") };
        return (made ? [] : Nodes(spec)).SelectMany(Make)
            .Concat(Links.Concat(core)
                .Select(l => new LaunchStep($"link {l.Item1}", SystemCall.symlinkat, l.Item2, AtCwd, l.Item1)
                {
                    Tolerate = [Errno.EEXIST],
                }));
    }

    private static IEnumerable<LaunchStep> Make(OciDevice device)
    {
        var parent = Path.GetDirectoryName(device.Path)!;
        var mode = Kind(device) | Mode(device);
        return
        [
            .. parent == "/dev" ? [] : Step.MakeDirectories(parent),
            new LaunchStep($"mknod {device.Path}", SystemCall.mknodat, AtCwd, device.Path, (long)mode, Number(device.Major, device.Minor))
            {
                Tolerate = [Errno.EEXIST],
            },
            .. device is { Uid: > 0 } or { Gid: > 0 }
                ?
                [
                    new LaunchStep($"chown {device.Path}", SystemCall.fchownat, AtCwd, device.Path, (long)(device.Uid ?? 0),
                        (long)(device.Gid ?? 0), 0),
                ]
                : Step.None,
        ];
    }

    /// <summary>makedev(3) as the kernel's new_encode_dev.</summary>
    private static long Number(long major, long minor) => (minor & 0xff) | ((major & 0xfff) << 8) | ((minor & ~0xffL) << 12);

    private static OciDevice Character(string path, long major, long minor) =>
        new() { Type = "c", Path = path, Major = major, Minor = minor };
}
