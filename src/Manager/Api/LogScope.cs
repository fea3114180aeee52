using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The tasks whose output a client asks for: all of a service, those of one run of a job, or one of them.</summary>
internal sealed record LogScope(ServiceId Service, TaskId? Task = null)
{
    /// <summary>The iteration of the run; null: the tasks of all runs.</summary>
    internal ObjectVersion? Run { get; init; }

    internal bool Includes(ServiceTask task) =>
        task.ServiceId == Service && (Task is null || task.Id == Task) && (Run is null || task.JobIteration == Run);

    internal IEnumerable<ServiceTask> Tasks(ClusterState state) =>
        Task is not { } id ? state.Tasks.OfService(Service).Where(Includes) : state.Tasks.Find(id) is { } task ? [task] : [];

    /// <summary>The scope is a task that has ended, or a run that gets no further task.</summary>
    internal bool HasEnded(ClusterState state) =>
        Task is { } id ? state.Tasks.Find(id)?.Status.State.IsTerminal() != false : HasRunEnded(state);

    private bool HasRunEnded(ClusterState state) => Run is not null
        && state.Services.GetValueOrDefault(Service)?.ScheduleStatus?.Runs.Any(run => run.JobIteration == Run && !run.HasEnded) != true;
}
