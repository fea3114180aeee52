using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Problems;

/// <summary>Counts the slots of one service that have reached its present spec.</summary>
/// <param name="service">With its <see cref="Service.ServiceStatus"/>.</param>
internal sealed class ProgressCounts(ClusterState state, Service service)
{
    private string? digest;

    /// <summary>
    /// The index has the counts. The tasks are read only where it lacks a distinction, and all of these cases pass or are rare: former
    /// target ports, periodic tasks, autoscaled replicas without a node, and a global service with old tasks on paused nodes.
    /// </summary>
    internal ServiceProgress Count()
    {
        var index = state.Tasks.IndexFor(service.Id);
        var mayEnd = Completion.MayEnd(service.Spec);
        int running = 0, finished = 0, outdated = 0;
        foreach (var counts in index.Templates)
        {
            // Comparing a template may cost its digest, and most templates of a history have nothing to count.
            if (counts.JobIteration != service.JobStatus?.JobIteration.Index || counts.Tasks.Serving + counts.CompletedSlots == 0)
                continue;
            if (service.Spec.Mode.IsJob || IsPresent(counts.Template))
                (running, finished) = (running + counts.Tasks.Serving, finished + (mayEnd ? counts.CompletedSlots : 0));
            else
                outdated += counts.Tasks.Serving;
        }

        var isSettled = service.UpdateStatus is not { IsInProgress: true };
        var mayBeBetweenRuns = (index.PreparedSlots.Count > 0 && Completion.HasPeriod(service))
            || (index.Counts.Complete > 0 && Completion.MayLoop(service.Spec));
        return service.FormerPorts is not null || mayBeBetweenRuns
            || (service.AutoscaleStatus is not null && index.SlotsWithErrors.Count > 0)
            || (service.Spec.Mode.IsGlobal && isSettled && outdated > 0)
            ? CountTasks()
            : new((ulong)(running - CountLost()), (ulong)finished, ProgressPlan.DesiredFor(service, unplaced: 0));
    }

    /// <summary>Whether the task was made from the service's present template and target ports, or for a job's present run.</summary>
    internal bool IsUpToDate(ServiceTask task) =>
        service.Spec.Mode.IsJob ? JobTasks.IsOfPresentRun(service, task) : IsPresent(task.Spec) && !FormerTargets.AreUsedBy(service, task);

    internal ServiceProgress CountTasks() => ProgressPlan.Count(
        service,
        state.Tasks.IndexFor(service.Id).Slots.Keys.Select(slot => state.Tasks.InSlot(service.Id, slot).Where(Counts).ToList()));

    /// <summary>The last report of a task on a node that is down may say that it serves.</summary>
    private int CountLost() => state.NodeIndex.Down.Keys.Where(state.Tasks.IndexFor(service.Id).LiveByNode.ContainsKey)
        .SelectMany(state.Tasks.OnNode).Count(task => task.ServiceId == service.Id && task.IsServing && IsUpToDate(task));

    /// <summary>An update leaves a global service's task on a paused node alone.</summary>
    private bool Counts(ServiceTask task) => !TaskFaults.IsLost(task, state.NodeIndex.Down) && (IsUpToDate(task)
        || (service.Spec.Mode.Global is not null
            && state.Nodes.GetValueOrDefault(task.NodeId)?.Spec.Availability == NodeAvailability.Pause));

    /// <summary>After a rollback, tasks may have an equal template that is another instance.</summary>
    private bool IsPresent(TaskSpec template) => ReferenceEquals(template, service.Spec.TaskTemplate)
        || (template.ContainerSpec?.Image == service.Spec.TaskTemplate.ContainerSpec?.Image
            && ModelJson.Digest(template) == (digest ??= ModelJson.Digest(service.Spec.TaskTemplate)));
}
