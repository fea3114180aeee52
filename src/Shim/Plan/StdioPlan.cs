using System.Collections.Immutable;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.State;

namespace Orchestrator.Shim.Plan;

/// <summary>Sets stdin, stdout and stderr of a new session's first process: three files, or the session's controlling terminal.</summary>
internal static class StdioPlan
{
    private const int SetControllingTerminal = 0x540e;

    internal static ImmutableArray<LaunchStep> For(bool terminal) => terminal
        ?
        [
            new LaunchStep("take the terminal", SystemCall.ioctl, SyscallArgument.File(EnterPlan.Terminal), SetControllingTerminal, 0),
            .. Redirect(EnterPlan.Terminal, EnterPlan.Terminal, EnterPlan.Terminal),
        ]
        : [.. Redirect(FifoNames.Stdin, FifoNames.Stdout, FifoNames.Stderr)];

    private static IEnumerable<LaunchStep> Redirect(string input, string output, string error) =>
    [
        Step.Duplicate("redirect stdin", input, 0),
        Step.Duplicate("redirect stdout", output, 1),
        Step.Duplicate("redirect stderr", error, 2),
    ];
}
