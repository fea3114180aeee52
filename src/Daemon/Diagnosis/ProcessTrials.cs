using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>Trials of the steps that start a container, each in a child that ends at once. A step that fails throws.</summary>
internal static class ProcessTrials
{
    /// <summary>CLONE_NEWNS, CLONE_NEWCGROUP, CLONE_NEWUTS, CLONE_NEWIPC, CLONE_NEWPID and CLONE_NEWNET.</summary>
    private const ulong AllNamespaces = 0x00020000 | 0x02000000 | 0x04000000 | 0x08000000 | 0x20000000 | 0x40000000;

    private const int SeccompSetFilter = 1;

    internal static void CreateNamespaces() => RunChild([], AllNamespaces);

    internal static void CreateUserNamespace()
    {
        ImmutableArray<OciIdMapping> root = [new() { ContainerId = 0, HostId = 0, Size = 1 }];
        UserNamespace.Make(root, root).Dispose();
    }

    /// <summary>The newest calls that orch needs. The mount is a copy that is attached nowhere.</summary>
    internal static void MakeSystemCalls()
    {
        RunChild([new("close_range", SystemCall.close_range, 3, uint.MaxValue, 0)]);
        PidFd.Open(Environment.ProcessId).Dispose();
        using var root = FileOps.OpenDirectory("/");
        FileOps.FindInRoot(root, "proc", FinalSymlink.Kept)?.Dispose();
        using var tree = MountTree.Copy("/proc", recursive: true);
        MountTree.SetAttributes(tree, MountTree.AttrReadOnly, 0, recursive: true, "a copy of /proc");
    }

    internal static void LoadFilter()
    {
        var platform = SeccompPlatform.Own;
        var filter = SeccompFilter.Compile(
            SeccompProfile.Default.For(new HashSet<string>(), Environment.OSVersion.Version, platform), platform);
        RunChild([new("load a filter", SystemCall.seccomp, SeccompSetFilter, filter.Flags, SyscallArgument.Filter(filter.Instructions))]);
    }

    /// <summary>Creates a group with rules for devices. It enables no controller: that would change the root group.</summary>
    internal static void JoinCgroup(CgroupLayout layout, string name)
    {
        var plan = CgroupPlan.For(layout, "/" + name, new OciResources { Devices = [new() { Allow = false, Access = "rwm" }] });
        var cgroup = Cgroup.Create(plan with { UnifiedControllers = [] });
        try
        {
            using var files = new OpenFiles();
            foreach (var (directory, file) in cgroup.OpenJoinFiles())
                files.Own(directory, file);
            using var unified = cgroup.OpenUnified();
            RunChild(
                [.. plan.LegacyDirectories.Select(d => new LaunchStep($"join cgroup {d}", SystemCall.write, SyscallArgument.File(d), "0", 1))],
                files: files.Numbers, cgroup: (int?)unified?.DangerousGetHandle());
        }
        finally
        {
            cgroup.Remove();
        }
    }

    private static void RunChild(
        ImmutableArray<LaunchStep> steps, ulong namespaces = 0, IReadOnlyDictionary<string, int>? files = null, int? cgroup = null)
    {
        using var program = new LaunchProgram(
            [.. steps, new("end", SystemCall.exit_group, 0)], files ?? ImmutableDictionary<string, int>.Empty);
        using var child = program.Run(namespaces, cgroup).PidFd;
        if (PidFd.Wait(child) is { ExitCode: not 0 } status)
            throw new IOException($"the trial process ended with code {status.ExitCode}");
    }
}
