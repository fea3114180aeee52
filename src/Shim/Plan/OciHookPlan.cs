using System.Collections.Immutable;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>The steps of a hook's process, in the host's namespaces or in the container's.</summary>
internal static class OciHookPlan
{
    /// <summary>The names of the descriptors that the launching process provides.</summary>
    internal const string Input = "input";
    internal const string Output = "output";
    internal const string Container = EnterPlan.Container;

    private const int WhenExecuted = 4; // CLOSE_RANGE_CLOEXEC: the container's pidfd is still needed

    /// <param name="namespaces">CLONE_NEW* flags of the container's namespaces that the hook enters; 0: it stays on the host.</param>
    /// <param name="environment">The runtime's environment, for hooks that have none of their own.</param>
    internal static ImmutableArray<LaunchStep> For(OciHook hook, ulong namespaces, string folder, ImmutableArray<string> environment) =>
    [
        Step.Duplicate("redirect stdin", Input, 0),
        Step.Duplicate("redirect stdout", Output, 1),
        Step.Duplicate("redirect stderr", Output, 2),
        new("close descriptors", SystemCall.close_range, 3, uint.MaxValue, WhenExecuted),
        .. namespaces == 0
            ? Step.None
            : [new LaunchStep("enter the container's namespaces", SystemCall.setns, SyscallArgument.File(Container), (long)namespaces)],
        new($"chdir {folder}", SystemCall.chdir, folder),
        .. ExecPlan.ResetSignals,
        ExecPlan.Unblock,
        new($"exec {hook.Path}", SystemCall.execve, hook.Path, SyscallArgument.Texts(hook.Args.IsEmpty ? [hook.Path] : hook.Args),
            SyscallArgument.Texts(hook.Env ?? environment)),
    ];
}
