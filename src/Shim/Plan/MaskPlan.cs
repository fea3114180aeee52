using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>Hides paths that a container must not see, and makes others read-only.</summary>
internal sealed class MaskPlan(OciSpec spec, Func<string, PathKind> pathKind, bool freshDev, Func<string, MountOptions, string> detach)
{
    private const int AtCwd = -100;
    private const int MoveEmptyPath = 4;

    /// <summary>Mounts /dev/null over files, and an empty read-only directory over directories.</summary>
    internal IEnumerable<LaunchStep> Steps()
    {
        string? empty = null;
        foreach (var path in spec.Linux.MaskedPaths)
        {
            switch (Kind(path))
            {
                case PathKind.File:
                    yield return HideFile(path);
                    break;
                case PathKind.Directory:
                    yield return empty is null
                        ? Step.Mount("tmpfs", path, "tmpfs", MountOptions.ReadOnly, "size=0k")
                        : Step.Mount(empty, path, null, MountOptions.BindFlag);
                    empty ??= path;
                    break;
                case PathKind.Missing:
                    // What it is, and whether it exists, is only known inside the container: a path of the image or of a mount, or one of
                    // the kernel's that the host's own /proc does not show (subset=pid). One of the two mounts works, or the path does not
                    // exist.
                    yield return HideFile(path) with { Tolerate = [Errno.ENOENT, Errno.ENOTDIR, Errno.EINVAL] };
                    yield return Step.Mount("tmpfs", path, "tmpfs", MountOptions.ReadOnly, "size=0k") with
                    {
                        Tolerate = [Errno.ENOENT, Errno.ENOTDIR],
                    };
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>
    /// Does not ask the host which paths exist: its /proc may show fewer than the container's, and those would stay writable.
    /// </summary>
    internal static IEnumerable<LaunchStep> ReadOnlyPaths(OciSpec spec)
    {
        foreach (var path in spec.Linux.ReadonlyPaths)
        {
            var keep = CoveringFlags(spec, path);
            yield return Step.Mount(path, path, null, MountOptions.BindFlag | MountOptions.RecursiveFlag) with
            {
                Tolerate = [Errno.ENOENT, Errno.ENOTDIR],
            };
            yield return Step.Mount(null, path, null, MountOptions.BindFlag | MountOptions.Remount | MountOptions.ReadOnly | keep) with
            {
                Tolerate = [Errno.ENOENT, Errno.ENOTDIR],
            };
        }
    }

    private LaunchStep HideFile(string path) => freshDev
        ? Step.Mount("/dev/null", path, null, MountOptions.BindFlag)
        : new LaunchStep($"mount /dev/null on {path}", SystemCall.move_mount, SyscallArgument.File(detach("/dev/null", new MountOptions())), "",
            AtCwd, path, MoveEmptyPath);

    /// <summary>The kind of file at a path of /proc or /sys, which have the same content on the host.</summary>
    private PathKind Kind(string path) => IsKernels(spec, path) ? pathKind(path) : PathKind.Missing;

    /// <summary>Whether the path is in a mount of the kernel's proc or sysfs: the user may have mounted something else on /sys.</summary>
    private static bool IsKernels(OciSpec spec, string path) => Covering(spec, path)?.Type is "proc" or "sysfs";

    /// <summary>The flags of the mount around the path. A remount must repeat them, or they would be lost.</summary>
    private static ulong CoveringFlags(OciSpec spec, string path)
    {
        var covering = Covering(spec, path);
        return covering is null
            ? 0
            : MountOptions.Parse(covering.Options).Flags & (MountOptions.NoSuid | MountOptions.NoDev | MountOptions.NoExec);
    }

    private static OciMount? Covering(OciSpec spec, string path) =>
        spec.Mounts.LastOrDefault(m => path == m.Destination || path.StartsWith(m.Destination + "/", StringComparison.Ordinal));
}
