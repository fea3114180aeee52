using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>A copy of a host path's mount. The launching process makes it, and the new process attaches it.</summary>
internal sealed record DetachedMount(string Name, string Source, bool Recursive, MountOptions Options);

/// <summary>
/// A file system for /dev with its nodes. The launching process creates it, because no process in a user namespace may create devices.
/// </summary>
/// <param name="Data">The file system's own options.</param>
/// <param name="Attributes">MOUNT_ATTR_* flags.</param>
internal sealed record DetachedDevices(string? Data, ulong Attributes, ImmutableArray<OciDevice> Nodes);

/// <summary>A tmpfs that starts with the content of the directory that it covers. The launching process creates and fills it.</summary>
/// <param name="Target">The directory, as the container sees it.</param>
/// <param name="Data">The file system's own options.</param>
/// <param name="Attributes">MOUNT_ATTR_* flags.</param>
internal sealed record CopyUpTmpfs(string Name, string Target, string? Data, ulong Attributes);

/// <summary>The file system of a container's terminals: options as keys and values (empty: no value), and MOUNT_ATTR_* flags.</summary>
internal sealed record TerminalMount(ImmutableArray<KeyValuePair<string, string>> Options, ulong Attributes);

/// <summary>A file that the launching process opens for the new one.</summary>
internal readonly record struct FileToOpen(string Name, string Path);

/// <summary>
/// The plan of a container's launch: the files to open in advance, the namespaces to create, and the steps of the new process.
/// </summary>
internal sealed record LaunchPlan
{
    /// <summary>CLONE_NEW* flags.</summary>
    public required ulong Namespaces { get; init; }

    public required ImmutableArray<FileToOpen> Files { get; init; }
    public required ImmutableArray<DetachedMount> Mounts { get; init; }

    public ImmutableArray<CopyUpTmpfs> Filled { get; init; } = [];

    /// <summary>The root, if its paths are too long for mount(2) and the launching process has to create it.</summary>
    public OverlayRoot? LongOverlay { get; init; }

    /// <summary>The path of the container's user namespace, if it has one. Everything created in advance then uses its ids.</summary>
    public string? UserPath { get; init; }

    /// <summary>The /dev to create in advance, if the container's root may not create devices.</summary>
    public DetachedDevices? Devices { get; init; }

    public required ImmutableArray<LaunchStep> Steps { get; init; }

    /// <summary>The devpts to create in advance, if the process has a terminal.</summary>
    public TerminalMount? Terminal { get; init; }

    /// <summary>A warning for each setting that this host can only apply in part.</summary>
    public required ImmutableArray<string> Warnings { get; init; }

    /// <summary>The names of the descriptors that the launching process provides.</summary>
    internal const string Init = "init";
    internal const string Overlay = "overlay";
    internal const string Dev = "dev";
    internal const string Devpts = "devpts";

    private const int KeyctlJoinSession = 1;
    private const ulong NewCgroup = 0x02000000;

    /// <param name="cgroup">The container's cgroups.</param>
    /// <param name="filter">The compiled system call filter, if there is one.</param>
    /// <param name="pathKind">Returns the kind of file at a path on the host.</param>
    internal static LaunchPlan For(
        LaunchRequest request, LaunchFacts host, CgroupPlan cgroup, SeccompFilter? filter, Func<string, PathKind> pathKind)
    {
        var spec = request.Spec;
        var warnings = ImmutableArray.CreateBuilder<string>();
        var namespaces = NamespacePlan.For(spec.Linux.Namespaces);
        if (request.Init && !namespaces.Creates("pid"))
            throw new RuntimeException("A container with an init needs its own pid namespace.");
        var root = new RootPlan(request, host, cgroup, namespaces, pathKind);
        ImmutableArray<LaunchStep> steps =
        [
            .. namespaces.TakesTwoProcesses ? ProcessPlan.OfTheHost(spec.Process, host, warnings) : Step.None,
            .. namespaces.UserPath is null
                ? Step.None
                : [new LaunchStep($"chdir {request.Root.Merged}", SystemCall.chdir, request.Root.Merged)],
            .. cgroup.LegacyDirectories.Select(d => new LaunchStep($"join cgroup {d}", SystemCall.write, SyscallArgument.File(d), "0", 1)),
            .. namespaces.SecondProcess(),
            .. namespaces.Creates("cgroup")
                ? [new LaunchStep("unshare the cgroup namespace", SystemCall.unshare, (long)NewCgroup)]
                : Step.None,
            .. namespaces.Steps(),
            new LaunchStep("setsid", SystemCall.setsid),
            new LaunchStep("join a session keyring", SystemCall.keyctl, KeyctlJoinSession, $"_ses.{request.Id}")
            {
                Tolerate = [Errno.ENOSYS, Errno.EPERM, Errno.EDQUOT],
            },
            new LaunchStep("umask", SystemCall.umask, 0),
            .. StdioPlan.For(spec.Process.Terminal),
            .. root.Steps(),
            .. ProcessPlan.For(
                spec.Process, new ProcessContext(namespaces.TakesTwoProcesses, namespaces.UserPath is not null, request.Init),
                host, filter, warnings),
        ];
        if (spec.Process.Terminal && root.Terminal is null)
            throw new RuntimeException("A container with a terminal needs its own devpts on /dev/pts.");
        return new LaunchPlan
        {
            Terminal = root.Terminal,
            Namespaces = namespaces.CloneFlags,
            Files = namespaces.Files,
            Mounts = root.Detached,
            Filled = root.Filled,
            LongOverlay = root.LongOverlay,
            UserPath = namespaces.UserPath,
            Devices = root.Devices,
            Steps = steps,
            Warnings = [.. warnings, .. cgroup.Warnings],
        };
    }
}
