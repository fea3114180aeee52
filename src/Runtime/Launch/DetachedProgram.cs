using System.Runtime.InteropServices;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Runtime.Launch;

/// <summary>A program that outlives the daemon. It gets a session and a new cgroup, so the end of the daemon's does not end it.</summary>
/// <param name="Environment">Each as <c>NAME=VALUE</c>.</param>
/// <param name="LogPath">Its output is appended to this file.</param>
public sealed record DetachedProgram(IReadOnlyList<string> Arguments, IReadOnlyList<string> Environment, string CgroupPath, string LogPath)
{
    public const int ReadyDescriptor = 3;

    private const int SetMask = 2;
    private const int MaskSize = 8;
    private const int CloseOnExecOnly = 4;
    private const int SetDescriptorFlags = 2;

    /// <summary>The program gets this file as <see cref="ReadyDescriptor"/>.</summary>
    public SafeHandle? Ready { get; init; }

    /// <summary>The program inherits these descriptors with their numbers, and no others.</summary>
    public IReadOnlyList<int> Inherited { get; init; } = [];

    /// <summary>False for a program that wakes for every packet: each level of CPU groups makes its context switches slower.</summary>
    public bool HasCpuGroup { get; init; } = true;

    /// <summary>The caller is the parent of the process, and has to collect its exit status.</summary>
    public LaunchedProcess Start()
    {
        using var nothing = KernelFile.Open("/dev/null", KernelFile.ReadWrite);
        PrivateFiles.Create(LogPath, FileMode.Append).Dispose();
        using var output = KernelFile.Open(LogPath, KernelFile.WriteOnly | KernelFile.Append);
        var layout = CgroupLayout.Discover();
        var plan = CgroupPlan.For(layout, CgroupPath, new OciResources());
        var cgroup = Cgroup.Create(HasCpuGroup ? plan : plan.WithoutCpuController(layout));
        var joins = cgroup.OpenJoinFiles().ToList();
        using var unified = cgroup.OpenUnified();
        try
        {
            var files = joins.ToDictionary(join => join.Name, join => (int)join.File.DangerousGetHandle(), StringComparer.Ordinal);
            (files["null"], files["log"]) = ((int)nothing.DangerousGetHandle(), (int)output.DangerousGetHandle());
            if (Ready is not null)
                files["ready"] = (int)Ready.DangerousGetHandle();
            using var program = new LaunchProgram([.. Steps(joins.Select(join => join.Name))], files);
            return program.Run(0, unified is null ? null : (int)unified.DangerousGetHandle());
        }
        finally
        {
            foreach (var (_, file) in joins)
                file.Dispose();
        }
    }

    private IEnumerable<LaunchStep> Steps(IEnumerable<string> joins) =>
    [
        .. joins.Select(name => new LaunchStep($"join cgroup {name}", SystemCall.write, SyscallArgument.File(name), "0", 1)),
        new LaunchStep("setsid", SystemCall.setsid),
        new LaunchStep("chdir /", SystemCall.chdir, "/"),
        Step.Duplicate("redirect stdin", "null", 0),
        Step.Duplicate("redirect stdout", "log", 1),
        Step.Duplicate("redirect stderr", "log", 2),
        .. Ready is null ? [] : new[] { Step.Duplicate("keep the ready pipe", "ready", ReadyDescriptor) },
        new LaunchStep(
            "close descriptors", SystemCall.close_range, ReadyDescriptor + (Ready is null ? 0 : 1), uint.MaxValue, CloseOnExecOnly),
        .. Inherited.Select(file => new LaunchStep("pass on a descriptor", SystemCall.fcntl, file, SetDescriptorFlags, 0)),
        .. ExecPlan.ResetSignals,
        new LaunchStep("unblock signals", SystemCall.rt_sigprocmask, SetMask, SyscallArgument.Bytes([.. new byte[MaskSize]]), 0, MaskSize),
        new LaunchStep(
            $"exec {Arguments[0]}", SystemCall.execve, Arguments[0], SyscallArgument.Texts([.. Arguments]),
            SyscallArgument.Texts([.. Environment])),
    ];
}
