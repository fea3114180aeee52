using System.Collections.Immutable;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>The options of a launch by <c>orch runtime create</c>, which is held until <c>start</c>.</summary>
internal sealed record HeldOptions
{
    /// <summary>The number of descriptors, from number 3 on, that the container's program inherits.</summary>
    public int PassedFiles { get; init; }

    /// <summary>Whether to wait before the root changes, too, so that hooks can run there.</summary>
    public bool HooksFirst { get; init; }

    /// <summary>Whether the container gets a session keyring of its own.</summary>
    public bool NewKeyring { get; init; } = true;
}

/// <summary>
/// Plans a launch that is held between <c>create</c> and <c>start</c>: the process reports when everything but the program is ready, and
/// waits for a byte before it executes the program. Until then the process is the container.
/// </summary>
internal static class HeldPlan
{
    /// <summary>The name of the descriptor (a pipe) that reports the launch's progress to the launching process.</summary>
    internal const string Progress = "progress";

    /// <summary>The name of the descriptor (a FIFO) whose bytes let the launch go on.</summary>
    internal const string Gate = "gate";

    /// <summary>Sent where hooks run before the root changes.</summary>
    internal const char Hooks = 'h';

    /// <summary>Sent before the wait for the start.</summary>
    internal const char Ready = 'r';

    private const int FirstFile = 3;
    private const int CloseOnExec = 0x80000;

    /// <summary>The lowest number that the launching process may use for descriptors which the program does not get.</summary>
    internal static int LowestFile(HeldOptions options) => FirstFile + options.PassedFiles + 2;

    internal static ImmutableArray<LaunchStep> For(ImmutableArray<LaunchStep> steps, OciProcess process, HeldOptions options)
    {
        var (progress, gate) = (FirstFile + options.PassedFiles, FirstFile + options.PassedFiles + 1);
        return
        [
            .. steps.Take(steps.IndexOf(ExecPlan.ResetSignals[0])).SelectMany(step => step.Call switch
            {
                SystemCall.keyctl when !options.NewKeyring => Step.None,
                SystemCall.pivot_root when options.HooksFirst =>
                    [.. Wait(Hooks, SyscallArgument.File(Progress), SyscallArgument.File(Gate)), step],
                SystemCall.close_range =>
                [
                    new LaunchStep("keep the pipe", SystemCall.dup3, SyscallArgument.File(Progress), progress, CloseOnExec),
                    new LaunchStep("keep the gate", SystemCall.dup3, SyscallArgument.File(Gate), gate, CloseOnExec),
                    new LaunchStep("close descriptors", SystemCall.close_range, gate + 1, uint.MaxValue, 0),
                ],
                _ => ImmutableArray.Create(step),
            }),
            .. DeferredExecPlan.Lookup(process),
            .. Wait(Ready, progress, gate),
            .. DeferredExecPlan.Execute(process),
        ];
    }

    internal static ImmutableArray<LaunchStep> Wait(char stage, SyscallArgument progress, SyscallArgument gate) =>
    [
        new LaunchStep("tell how far the launch is", SystemCall.write, progress, $"{stage}", 1),
        new LaunchStep("wait", SystemCall.read, gate, SyscallArgument.Bytes([.. new byte[8]]), 1),
    ];
}
