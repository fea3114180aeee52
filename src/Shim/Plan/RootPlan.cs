using System.Collections.Immutable;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>
/// The steps that build the container's file system. Everything except the root is mounted after pivot_root, when symbolic links of the
/// image can only lead into the image. Paths on the host are attached as detached mounts. /proc comes last, when no descriptor of the host
/// is open any more: before that, /proc/self/fd would lead out of the container.
/// </summary>
internal sealed class RootPlan(
    LaunchRequest request, LaunchFacts host, CgroupPlan cgroup, NamespacePlan namespaces, Func<string, PathKind> pathKind)
{
    private const int AtCwd = -100;
    private const int MoveEmptyPath = 4;
    private const int MoveFollowLink = 0x10;
    private const int LazyUnmount = 2;
    private const int InitDescriptor = 3;
    private const int CloseOnExec = 0x80000;
    private const int HereItself = 0x44; // source and target are descriptors: MOVE_MOUNT_F_EMPTY_PATH, MOVE_MOUNT_T_EMPTY_PATH
    private const int FsCloseOnExec = 1;
    private const int FsSetText = 1;
    private const int FsCreate = 6;
    private const ulong SameAttributes = 0xf; // ro, nosuid, nodev, noexec
    private const string CgroupTmpfs = "mode=755,size=0k,nr_inodes=64";

    /// <summary>The files below /proc that may be mounted over, as in runc: lxcfs and similar programs replace them.</summary>
    private static readonly ImmutableArray<string> AllowedInProc =
    [
        "/proc/cpuinfo", "/proc/diskstats", "/proc/meminfo", "/proc/stat", "/proc/swaps", "/proc/uptime", "/proc/loadavg", "/proc/slabinfo",
    ];

    private readonly ImmutableArray<DetachedMount>.Builder detached = ImmutableArray.CreateBuilder<DetachedMount>();
    private readonly ImmutableArray<CopyUpTmpfs>.Builder filled = ImmutableArray.CreateBuilder<CopyUpTmpfs>();
    private readonly OciSpec spec = request.Spec;

    /// <summary>Complete when <see cref="Steps"/> has been called.</summary>
    internal ImmutableArray<DetachedMount> Detached => detached.ToImmutable();

    /// <summary>Complete when <see cref="Steps"/> has been called.</summary>
    internal ImmutableArray<CopyUpTmpfs> Filled => filled.ToImmutable();

    internal OverlayRoot? LongOverlay { get; private set; }

    internal ImmutableArray<LaunchStep> Steps()
    {
        foreach (var mount in spec.Mounts)
            Check(mount);
        var late = spec.Mounts.Where(m => m.Type == "proc" || Below("/proc", m.Destination)).ToList();
        return
        [
            Step.Mount(null, "/", null, MountOptions.RecursiveFlag | MountOptions.Private),
            .. spec.Mounts.Where(IsRevealed).SelectMany(Reveal),
            .. Overlay(),
            .. namespaces.UserPath is null
                ? [new LaunchStep($"chdir {request.Root.Merged}", SystemCall.chdir, request.Root.Merged)]
                : Step.None,
            .. HasHooks ? HookPausePlan.EnterRoot() : Pivot(),
            .. spec.Mounts.Except(late).SelectMany(Mount),
            .. new DevicePlan(spec, pathKind).Steps(OwnDevices),
            .. spec.Process.Cwd != "/" ? Step.MakeDirectories(spec.Process.Cwd.TrimEnd('/')) : [],
            .. Names(),
            .. HasHooks ? HookPausePlan.BeforePivot().AddRange(Pivot()) : Step.None,
            .. late.Where(m => m.Type == "proc").SelectMany(Mount),
            .. late.Where(m => m.Type != "proc").SelectMany(Mount),
            .. new MaskPlan(spec, pathKind, FreshDev, Detach).Steps(),
            .. CloseDescriptors(),
            .. new SysctlPlan(spec, namespaces).Steps(),
            .. MaskPlan.ReadOnlyPaths(spec),
            .. spec.Root?.Readonly == true
                ? [Step.Mount(null, "/", null, MountOptions.Remount | MountOptions.BindFlag | MountOptions.ReadOnly)]
                : Step.None,
            .. MountOptions.ParsePropagation(spec.Linux.RootfsPropagation) is { } propagation
                ? [Step.Mount(null, "/", null, propagation)]
                : Step.None,
            .. HasHooks ? HookPausePlan.BeforeStart() : Step.None,
        ];
    }

    private bool HasHooks => HookPausePlan.IsNeeded(request);

    private ImmutableArray<LaunchStep> Pivot() =>
    [
        new LaunchStep($"pivot_root into {request.Root.Merged}", SystemCall.pivot_root, ".", "."),
        new LaunchStep("unmount the host's root", SystemCall.umount2, ".", LazyUnmount),
        new LaunchStep("chdir /", SystemCall.chdir, "/"),
    ];

    /// <summary>Whether /dev is a new file system, so that only we have created what is in it.</summary>
    private bool FreshDev => spec.Mounts.Any(m => m is { Destination: "/dev", Type: "tmpfs" });

    /// <summary>The /dev to create in advance; complete when <see cref="Steps"/> has been called.</summary>
    internal DetachedDevices? Devices { get; private set; }

    /// <summary>The devpts to create in advance; complete when <see cref="Steps"/> has been called.</summary>
    internal TerminalMount? Terminal { get; private set; }

    /// <summary>Whether /dev is created in advance with its nodes, because the root of a user namespace may not create any.</summary>
    private bool OwnDevices => namespaces.UserPath is not null;

    /// <summary>
    /// In a user namespace, proc and sysfs can only be mounted while the host's are visible (mount_namespaces(7)). So they are created
    /// before the host's root is unmounted, and attached afterwards. For a bundle this is also done with proc: it is attached late, but
    /// mountinfo then shows it where config.json has it.
    /// </summary>
    private bool IsRevealed(OciMount mount) => namespaces.UserPath is not null
        ? mount.Type is "proc" or "sysfs"
        : request.Root.IsReady && mount.Type == "proc" && MountOptions.Parse(mount.Options).Data is null;

    private static IEnumerable<LaunchStep> Reveal(OciMount mount)
    {
        var options = MountOptions.Parse(mount.Options);
        if (options.Data is not null)
            throw new RuntimeException($"The mount on {mount.Destination} has the options {options.Data}, which {mount.Type} does not support in a user namespace.");
        var type = mount.Type!;
        return
        [
            new LaunchStep($"fsopen {type}", SystemCall.fsopen, type, FsCloseOnExec) { Keep = $"fs {type}" },
            new LaunchStep($"name {type}", SystemCall.fsconfig, SyscallArgument.Result($"fs {type}"), FsSetText, "source", mount.Source ?? type, 0),
            new LaunchStep($"create {type}", SystemCall.fsconfig, SyscallArgument.Result($"fs {type}"), FsCreate, 0, 0, 0),
            new LaunchStep($"mount {type}", SystemCall.fsmount, SyscallArgument.Result($"fs {type}"), FsCloseOnExec,
                (long)(options.AttributesSet & SameAttributes))
            {
                Keep = $"mount {type}",
            },
        ];
    }

    private void Check(OciMount mount)
    {
        var parts = mount.Destination.Split('/');
        if (!mount.Destination.StartsWith('/') || parts.Any(p => p is "." or "..") || mount.Destination == "/")
            throw new RuntimeException($"'{mount.Destination}' is not a valid mount point: it must be an absolute path below /.");
        if (Below("/proc", mount.Destination) && !AllowedInProc.Contains(mount.Destination))
            throw new RuntimeException($"{mount.Destination} cannot be mounted on: it is inside /proc.");
        if (mount.Type == "proc" && mount.Destination != "/proc")
            throw new RuntimeException($"proc can be mounted on /proc only, not on {mount.Destination}.");
    }

    private IEnumerable<LaunchStep> Overlay()
    {
        var root = request.Root;
        if (root.IsReady)
            return Ready(root.Merged);
        if (root.LowerLayers.IsEmpty)
            throw new RuntimeException("A container's root needs at least one layer.");
        if (namespaces.UserPath is not null)
        {
            // The launching process creates the overlay and names layers and directories by descriptors. It is attached to the current
            // directory, because a path to that leads through directories that the container's root may not enter.
            return AttachHere();
        }
        if (root.PlainOptions() is { } options)
            return [Step.Mount("overlay", root.Merged, "overlay", 0, options)];
        LongOverlay = root;
        return [Attach(LaunchPlan.Overlay, "overlay", root.Merged)];
    }

    /// <summary>Attaches a copy of the mount that the directory belongs to, because only a mount can become the root.</summary>
    private ImmutableArray<LaunchStep> Ready(string directory) =>
    [
        .. namespaces.UserPath is null ? [Attach(LaunchPlan.Overlay, "the root", directory)] : AttachHere(),
        Step.Mount(null, namespaces.UserPath is null ? directory : ".", null, MountOptions.RecursiveFlag | MountOptions.Private),
    ];

    private static ImmutableArray<LaunchStep> AttachHere() =>
    [
        new LaunchStep("mount overlay", SystemCall.move_mount, SyscallArgument.File(LaunchPlan.Overlay), "", AtCwd, "", HereItself),
        new LaunchStep("enter the overlay", SystemCall.fchdir, SyscallArgument.File(LaunchPlan.Overlay)),
    ];

    private IEnumerable<LaunchStep> Mount(OciMount mount)
    {
        var options = MountOptions.Parse(mount.Options);
        var target = mount.Destination.TrimEnd('/');
        if (options.Bind || mount.Type == "bind")
            return Bind(mount, options, target);
        if (options.RecursiveAttributesSet != 0 || options.RecursiveAttributesCleared != 0)
            throw new RuntimeException($"The mount on {target} has recursive options, which only bind mounts support.");
        if (mount.Type is "cgroup" or "cgroup2")
            return Cgroup(options, target);
        if (IsRevealed(mount))
        {
            return
            [
                .. Step.MakeDirectories(target),
                new LaunchStep($"mount {mount.Type} on {target}", SystemCall.move_mount, SyscallArgument.Result($"mount {mount.Type}"), "", AtCwd,
                    target, MoveEmptyPath),
            ];
        }
        if (OwnDevices && target == "/dev" && mount.Type == "tmpfs")
        {
            Devices = new DetachedDevices(options.Data, options.AttributesSet & SameAttributes, DevicePlan.Nodes(spec));
            return [.. Step.MakeDirectories(target), Attach(LaunchPlan.Dev, "tmpfs", target)];
        }
        if (spec.Process.Terminal && target == "/dev/pts" && mount.Type == "devpts")
            return Terminals(options, target);
        if (options.CopyUp)
            return Fill(mount, options, target);
        if (string.IsNullOrEmpty(mount.Type))
            throw new RuntimeException($"The mount on {target} has no type.");
        return
        [
            .. Step.MakeDirectories(target),
            Step.Mount(mount.Source ?? mount.Type, target, mount.Type, options.Flags, options.Data),
            .. options.Propagation is { } propagation ? [Step.Mount(null, target, null, propagation)] : Step.None,
        ];
    }

    private ImmutableArray<LaunchStep> Fill(OciMount mount, MountOptions options, string target)
    {
        // An overlay is mounted by the new process, so its content cannot be copied in advance.
        if (mount.Type != "tmpfs" || !request.Root.IsReady)
            throw new RuntimeException("The mount option tmpcopyup is not supported.");
        var name = $"filled {filled.Count}";
        filled.Add(new CopyUpTmpfs(name, target, options.Data, options.AttributesSet & SameAttributes));
        return
        [
            .. Step.MakeDirectories(target),
            Attach(name, "tmpfs", target),
            .. options.Propagation is { } propagation ? [Step.Mount(null, target, null, propagation)] : Step.None,
        ];
    }

    /// <summary>Attaches the devpts that was created in advance with the container's terminal, which is number 0 and its console.</summary>
    private ImmutableArray<LaunchStep> Terminals(MountOptions options, string target)
    {
        Terminal = new TerminalMount(
            [.. (options.Data ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(o => o.Split('=', 2))
                .Select(o => KeyValuePair.Create(o[0], o.Length > 1 ? o[1] : ""))],
            options.AttributesSet & SameAttributes);
        return
        [
            .. Step.MakeDirectories(target),
            Attach(LaunchPlan.Devpts, "devpts", target),
            .. options.Propagation is { } propagation ? [Step.Mount(null, target, null, propagation)] : Step.None,
            .. Step.MakeFile("/dev/console"),
            Step.Mount("/dev/pts/0", "/dev/console", null, MountOptions.BindFlag),
        ];
    }

    private ImmutableArray<LaunchStep> Bind(OciMount mount, MountOptions options, string target)
    {
        var source = mount.Source ?? throw new RuntimeException($"The bind mount on {target} has no source.");
        var kind = pathKind(source);
        if (kind == PathKind.Missing)
            throw new RuntimeException($"mount {source} on {target}: the source does not exist");
        var name = Detach(source, options);
        return
        [
            .. Below("/proc", target) ? [] : kind == PathKind.Directory ? Step.MakeDirectories(target) : Step.MakeFile(target),
            // A directory goes where the image's link leads, as for /var/run. A file covers the link, whose target may not exist.
            Attach(name, source, target, kind == PathKind.Directory ? MoveFollowLink : 0) with
            {
                WhenInvalid = Mismatch(kind, source, target),
            },
            Step.Mount(null, target, null, options.Propagation ?? (MountOptions.Private | MountOptions.RecursiveFlag)),
        ];
    }

    private static string Mismatch(PathKind kind, string source, string target)
    {
        var (given, there) = kind == PathKind.Directory ? ("folder", "file") : ("file", "folder");
        return $"mount {source} on {target}: {source} is a {given} of the host, and {target} is a {there} in the container. "
            + "Are you trying to mount a directory onto a file (or vice-versa)?";
    }

    private string Detach(string source, MountOptions options)
    {
        var name = $"mount {detached.Count}";
        detached.Add(new DetachedMount(name, source, options.Recursive, options));
        return name;
    }

    /// <summary>
    /// Mounts the container's own cgroups, as seen from its cgroup namespace. Without such a namespace the v1 groups are bound one by one,
    /// as in runc, so that programs find their own limits there. The v2 hierarchy is then the host's complete one.
    /// </summary>
    private List<LaunchStep> Cgroup(MountOptions options, string target)
    {
        var steps = new List<LaunchStep>(Step.MakeDirectories(target));
        if (host.Cgroups.Legacy.IsEmpty)
        {
            steps.Add(Step.Mount("cgroup", target, "cgroup2", options.Flags));
            return steps;
        }
        var once = options.Flags & ~MountOptions.ReadOnly;
        steps.Add(Step.Mount("tmpfs", target, "tmpfs", once, CgroupTmpfs));
        foreach (var hierarchy in host.Cgroups.Legacy)
        {
            if (cgroup.LegacyDirectories.FirstOrDefault(
                d => d.StartsWith(hierarchy.MountPoint + "/", StringComparison.Ordinal)) is not { } own)
                continue;
            var name = string.Join(',', hierarchy.Controllers);
            steps.AddRange(Step.MakeDirectories($"{target}/{name}").TakeLast(1));
            steps.Add(namespaces.Separate("cgroup")
                ? Step.Mount("cgroup", $"{target}/{name}", "cgroup", options.Flags, name)
                : Attach(Detach(own, options), own, $"{target}/{name}"));
            if (hierarchy.Controllers.Length > 1)
                steps.AddRange(hierarchy.Controllers.Select(
                    c => new LaunchStep($"link {target}/{c}", SystemCall.symlinkat, name, AtCwd, $"{target}/{c}")));
        }
        if ((options.Flags & MountOptions.ReadOnly) != 0)
            steps.Add(Step.Mount(null, target, null, options.Flags | MountOptions.Remount | MountOptions.BindFlag));
        return steps;
    }

    private IEnumerable<LaunchStep> Names()
    {
        foreach (var (name, call, kind) in new[] { (spec.Hostname, SystemCall.sethostname, "host"),
            (spec.Domainname, SystemCall.setdomainname, "domain") })
        {
            if (string.IsNullOrEmpty(name))
                continue;
            if (!namespaces.Separate("uts"))
                throw new RuntimeException($"A {kind} name needs a uts namespace that is not the host's.");
            yield return new LaunchStep($"set the {kind} name to {name}", call, name, System.Text.Encoding.UTF8.GetByteCount(name));
        }
    }

    /// <summary>Closes every descriptor of the host except for the init's file, which gets the first free number.</summary>
    private ImmutableArray<LaunchStep> CloseDescriptors() => request.Init
        ?
        [
            new LaunchStep("keep the init", SystemCall.dup3, SyscallArgument.File(LaunchPlan.Init), InitDescriptor, CloseOnExec),
            .. CloseFrom(InitDescriptor + 1),
        ]
        : CloseFrom(InitDescriptor);

    private ImmutableArray<LaunchStep> CloseFrom(int first) => HasHooks
        ? HookPausePlan.CloseDescriptors(first)
        : [new LaunchStep("close descriptors", SystemCall.close_range, first, uint.MaxValue, 0)];

    private static LaunchStep Attach(string name, string subject, string target, int flags = 0) =>
        new($"mount {subject} on {target}", SystemCall.move_mount, SyscallArgument.File(name), "", AtCwd, target, MoveEmptyPath | flags);

    private static bool Below(string directory, string path) => path.StartsWith(directory + "/", StringComparison.Ordinal);
}
