using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Shared.Verdicts;

/// <summary>
/// Maps the tasks' errors that releases before 0.12.0 have stored to codes. This is the only place in which a decision reads a sentence.
/// Those releases do not change, so these words stay whatever today's messages say.
/// </summary>
internal static class UncodedErrors
{
    /// <summary>The first row whose words occur in the error counts.</summary>
    private static readonly KeyValuePair<string, ProblemType>[] Causes =
    [
        new("unhealthy container", TaskUnhealthy), new("health check", TaskUnhealthy),
        new(" is being copied from ", TaskAwaitsCopy), new(" is being restored", TaskAwaitsCopy),
        new(" cannot be moved to ", TaskVolumeFailing), new(" cannot leave node ", TaskVolumeFailing),
        new(" is not in place on ", TaskVolumeFailing), new(", which is down", TaskVolumeUnavailable),
        new(", which was removed", TaskVolumeUnavailable),
        new("insufficient resources", TaskLacksResources), new("scheduling constraints", TaskConstraintsUnmet),
        new("max replicas per node", TaskReplicaLimit), new("host-mode port already in use", TaskPortTaken),
        new("unsupported platform", TaskPlatformUnsupported), new("missing plugin", TaskPluginMissing),
        new("not available for new tasks", TaskNodesUnavailable),
        new("No such image", TaskImageMissing), new("; next attempt at ", TaskImageMissing), new("out of memory", TaskOutOfMemory),
        new("executable file not found", TaskProgramMissing), new("non-zero exit (127)", TaskProgramMissing),
        new("non-zero exit", TaskExited),
    ];

    /// <summary>The cause of a status that has an error and no <see cref="ServiceTaskStatus.Cause"/>.</summary>
    internal static ProblemType CauseOf(ServiceTaskStatus status) => status switch
    {
        { State: TaskState.Ready, Err: { } error } when error.StartsWith("waits for ", StringComparison.Ordinal) => TaskAwaitsService,
        { Err: { } error } when Array.Find(Causes, row => error.Contains(row.Key, StringComparison.Ordinal)).Value is { } cause => cause,
        { State: < TaskState.Assigned } => TaskUnplaced,
        { State: TaskState.Preparing } => TaskImageMissing,
        { State: TaskState.Ready } => TaskVolumeUnavailable,
        { State: TaskState.Starting } => TaskNotListening,
        { State: TaskState.Rejected } => TaskRejected,
        _ => TaskFailed,
    };

    /// <summary>
    /// A node that cannot get an image ends the error with the time of its next attempt, which differs from task to task.
    /// </summary>
    internal static string WithoutNextAttempt(string error) =>
        error.IndexOf("; next attempt at ", StringComparison.Ordinal) is > 0 and var end ? error[..end] : error;
}
