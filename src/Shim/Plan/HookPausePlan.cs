using System.Collections.Immutable;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;

namespace Orchestrator.Shim.Plan;

/// <summary>The steps at which the launch of an engine's container waits while the shim runs its OCI hooks.</summary>
/// <remarks>
/// A <c>createContainer</c> hook is a program of the host that expects the container's mounts below its root, as in runc. But orch mounts
/// after pivot_root, when the host's files are gone. So such a launch mounts inside a chroot, which confines the image's symbolic links
/// just as well, returns to the host's root for the hooks, and pivots afterwards.
/// </remarks>
internal static class HookPausePlan
{
    /// <summary>The lowest number for the two descriptors of the pauses: they are moved to lower ones.</summary>
    internal const int LowestFile = KeptGate + 1;

    /// <summary>After the init's descriptor.</summary>
    private const int KeptProgress = 4, KeptGate = 5;
    private const int AtCwd = -100;
    private const int WriteOnly = 1, PathOnly = 0x200000, CloseOnExec = 0x80000;
    private const string HostRoot = "host root", OwnRoot = "own root";

    /// <summary>The hooks of a bundle, whose root is ready, are run by <c>orch runtime</c> (<see cref="HeldPlan"/>).</summary>
    internal static bool IsNeeded(LaunchRequest request) => request is { Spec.Hooks: not null, Root.IsReady: false };

    /// <summary>Makes the current directory the root, until <see cref="BeforePivot"/>.</summary>
    internal static ImmutableArray<LaunchStep> EnterRoot() =>
        [OpenRoot(HostRoot), new("chroot into the container", SystemCall.chroot, "."), new("chdir /", SystemCall.chdir, "/")];

    /// <summary>Waits for the hooks of the creation, and ends in the container's root directory.</summary>
    internal static ImmutableArray<LaunchStep> BeforePivot() =>
    [
        OpenRoot(OwnRoot),
        new("return to the host's root", SystemCall.fchdir, SyscallArgument.Result(HostRoot)),
        new("chroot into the host's root", SystemCall.chroot, "."),
        new("close the host's root", SystemCall.close, SyscallArgument.Result(HostRoot)),
        .. HeldPlan.Wait(HeldPlan.Hooks, SyscallArgument.File(HeldPlan.Progress), SyscallArgument.File(HeldPlan.Gate)),
        new("return to the container's root", SystemCall.fchdir, SyscallArgument.Result(OwnRoot)),
    ];

    /// <summary>Replaces the step that closes all descriptors from <paramref name="first"/> on.</summary>
    internal static ImmutableArray<LaunchStep> CloseDescriptors(int first) =>
    [
        new("keep the pipe", SystemCall.dup3, SyscallArgument.File(HeldPlan.Progress), KeptProgress, CloseOnExec),
        new("keep the gate", SystemCall.dup3, SyscallArgument.File(HeldPlan.Gate), KeptGate, CloseOnExec),
        new("close descriptors", SystemCall.close_range, KeptGate + 1, uint.MaxValue, 0),
        .. first < KeptProgress ? [new LaunchStep("close descriptors", SystemCall.close_range, first, KeptProgress - 1, 0)] : Step.None,
    ];

    /// <summary>Waits for the <c>startContainer</c> hooks, when the file system is complete.</summary>
    internal static ImmutableArray<LaunchStep> BeforeStart() =>
    [
        .. HeldPlan.Wait(HeldPlan.Ready, KeptProgress, KeptGate),
        new("close the pipe and the gate", SystemCall.close_range, KeptProgress, KeptGate, 0),
    ];

    /// <summary>
    /// The steps of a process in the container's pid namespace, after which the next process there is number 2 again, as the init expects.
    /// </summary>
    internal static ImmutableArray<LaunchStep> ResetPids() =>
    [
        new("open ns_last_pid", SystemCall.openat, AtCwd, "/proc/sys/kernel/ns_last_pid", WriteOnly, 0) { Keep = "last pid" },
        new("reset the container's pids", SystemCall.write, SyscallArgument.Result("last pid"), "1", 1),
        new("exit", SystemCall.exit_group, 0),
    ];

    private static LaunchStep OpenRoot(string name) =>
        new($"open the {name}", SystemCall.openat, AtCwd, "/", PathOnly | CloseOnExec, 0) { Keep = name };
}
