using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>Assigns a job's tasks to its runs.</summary>
/// <remarks>
/// Only the iteration identifies a run. The tasks of one run can have several templates, and none of them need be the job's present one:
/// a new version of a secret starts no run.
/// </remarks>
internal static class JobTasks
{
    internal static bool IsOfPresentRun(Service service, ServiceTask task) =>
        service.JobStatus is { } job && task.JobIteration == job.JobIteration;

    /// <summary>The live tasks of earlier runs that have not ended. The present run gets no task before they have.</summary>
    internal static int CountPrevious(TaskTable tasks, Service service) => service.JobStatus is not { } job ? 0
        : tasks.IndexFor(service.Id).Templates.Sum(t => t.JobIteration == job.JobIteration.Index ? 0 : t.Tasks.Unfinished);
}
