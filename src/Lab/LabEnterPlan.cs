using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Lab;

/// <summary>
/// The steps by which a program starts inside a host. The process forks after it has entered, because only its children are in the new pid
/// namespace.
/// </summary>
public static class LabEnterPlan
{
    /// <summary>
    /// The names of further descriptors that the caller provides: the host's first process, and a background program's output and input.
    /// </summary>
    public const string Host = "host";
    public const string Log = "log";
    public const string Nothing = "nothing";

    private const ulong AllNamespaces = LabHostPlan.Namespaces | 0x02000000; // and the cgroup namespace
    private const string Inside = "inside";
    private const int NotAllowed = 13;

    public static ImmutableArray<LaunchStep> For(LabProcessSpec entry, IEnumerable<string> groups) =>
    [
        .. groups.Select(g => new LaunchStep($"join cgroup {g}", SystemCall.write, SyscallArgument.File(g), "0", 1)),
        new LaunchStep("enter the host's namespaces", SystemCall.setns, SyscallArgument.File(Host), (long)AllNamespaces),
        new LaunchStep(
            "fork inside the host", SystemCall.clone3, SyscallArgument.InnerClone(0), SyscallArgument.CloneSize) { JumpWhenZero = Inside },
        new LaunchStep("leave", SystemCall.exit_group, 0),
        new LaunchStep("chdir /", SystemCall.chdir, "/") { Label = Inside },
        new LaunchStep($"chdir {entry.Folder}", SystemCall.chdir, entry.Folder) { Tolerate = [Errno.ENOENT, Errno.ENOTDIR, NotAllowed] },
        .. entry.OwnGroup ? [new LaunchStep("setpgid", SystemCall.setpgid, 0, 0)] : Step.None,
        .. entry.Log is null ? Step.None :
        [
            new LaunchStep("setsid", SystemCall.setsid),
            Step.Duplicate("close stdin", Nothing, 0),
            Step.Duplicate("redirect stdout", Log, 1),
            Step.Duplicate("redirect stderr", Log, 2),
        ],
        new LaunchStep("close descriptors", SystemCall.close_range, 3, uint.MaxValue, 0),
        .. ExecPlan.For(Process(entry), init: false),
    ];

    /// <summary>The same message and exit code (126, 127) as when a container's program cannot be started.</summary>
    public static RuntimeException Explain(LabProcessSpec entry, LaunchFailedException failure) =>
        ExecPlan.Explain(Process(entry), failure);

    private static OciProcess Process(LabProcessSpec entry) => new() { Args = entry.Arguments, Env = entry.Environment };
}
