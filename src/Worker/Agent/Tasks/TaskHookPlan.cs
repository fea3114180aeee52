using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The progress of the <c>post_start</c> hooks of a task's container.</summary>
internal enum HookState
{
    /// <summary>There are no hooks, or their success has been reported.</summary>
    Done,
    Due,
    Running,
    Succeeded,
    Failed,
}

/// <summary>Decides when hooks run and for how long, and describes their failures.</summary>
internal static class TaskHookPlan
{
    internal const string InterruptedMessage = "its post_start hooks were interrupted by a restart of the daemon";

    /// <summary>The time that hooks leave the program between the stop signal and the kill, if the grace period is long enough.</summary>
    private static readonly TimeSpan StopSignalGrace = TimeSpan.FromSeconds(2);

    private const int MaxCommandLength = 80;
    private const int MaxOutputLength = 500;

    /// <summary>
    /// A container's hooks run once. Hooks that were interrupted by the end of an earlier daemon may have done half of their work, so they
    /// are not run again: the task fails, and its replacement runs them from the beginning.
    /// </summary>
    /// <param name="known">The task's status as this daemon first read it, or has set it since.</param>
    /// <param name="startedEarlier">An earlier daemon started the container.</param>
    internal static HookState AtStart(int hooks, ServiceTaskStatus known, bool startedEarlier) =>
        hooks == 0 || known is { ContainerStatus: not null, RunsHooks: false } ? HookState.Done
        : startedEarlier ? HookState.Failed
        : HookState.Due;

    /// <summary>The maximum time by which hooks may delay the stop signal.</summary>
    internal static TimeSpan PreStopTimeout(TimeSpan grace) => grace - (StopSignalGrace < grace / 2 ? StopSignalGrace : grace / 2);

    /// <summary>
    /// Describes the failure in one line that ends with the last part of the hook's output, where programs usually say what went wrong.
    /// </summary>
    internal static string Failure(string kind, LifecycleHook hook, ExecResult end, string silence = "printed nothing")
    {
        var output = ToSingleLine(end.Output);
        if (output.Length > MaxOutputLength)
            output = "…" + output[^MaxOutputLength..];
        return string.Create(CultureInfo.InvariantCulture,
            $"{Name(kind, hook)} exited with {end.ExitCode}{(output.Length > 0 ? ": " : $" and {silence}")}{output}");
    }

    internal static string TookTooLong(string kind, LifecycleHook hook, TimeSpan timeout) =>
        string.Create(CultureInfo.InvariantCulture,
            $"{Name(kind, hook)} was killed: it took longer than the {timeout.TotalSeconds:0.###} s that the grace period leaves for it");

    private static string Name(string kind, LifecycleHook hook)
    {
        var command = ToSingleLine(string.Join(' ', hook.Command));
        return $"{kind} hook '{(command.Length > MaxCommandLength ? command[..MaxCommandLength] + "…" : command)}'";
    }

    private static string ToSingleLine(string text) =>
        string.Join(' ', text.Split(['\n', '\r', '\t', ' '], StringSplitOptions.RemoveEmptyEntries));
}
