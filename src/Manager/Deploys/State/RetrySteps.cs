using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Gives a service another attempt with the spec that it has. Its failure may have had an outside cause.</summary>
internal static class RetrySteps
{
    /// <summary>Called when a deploy has stored the specs of these services.</summary>
    /// <returns>The services that the deploy now has to wait for.</returns>
    internal static List<DeployedService> Retry(Draft draft, ClusterState before, IReadOnlyList<string> names, StoredDeploy deploy)
    {
        var retried = new List<DeployedService>();
        foreach (var service in draft.Has(ApplyChanges.Releases) ? names.Select(draft.ServiceIndex.Named).OfType<Service>() : [])
        {
            if (service.Migration?.Hold == MigrationHold.Failed)
                MigrationRunSteps.Begin(draft, before, service);
            else if (IsHeldAndDue(draft, service))
                draft.Put(StoredKinds.Services, service with { Migration = null });
            else if (service is { UpdateStatus.State: UpdateState.Paused, UpdatesPaused: false })
                ServiceSteps.Replace(draft, service, service.Spec, status: null); // as "service update" resumes it
            else if (deploy.Changed.Any(member => member.Id == service.Id) && ListGivenUp(draft, service) is [_, ..] ended)
                StartAgain(draft, service, ended);
            else
                continue;
            retried.Add(new(service.Spec.Name, service.Id));
        }

        StartEnded(draft, names, deploy);
        return retried;
    }

    /// <summary>
    /// Starts the services of the file that have ended, as far as <see cref="EndedTasks"/> says so. They stay out of the deploy's step:
    /// a seed that refuses to run twice must not fail every later release, or roll it back.
    /// </summary>
    private static void StartEnded(Draft draft, IReadOnlyList<string> names, StoredDeploy deploy)
    {
        if (!draft.Has(ApplyChanges.ComposeRestarts))
            return;
        var state = draft.Finish();
        foreach (var service in names.Select(state.ServiceIndex.Named).OfType<Service>())
        {
            // An earlier step of this deploy may have run it.
            var ended = new EndedTasks(state, service).ListStartedAgain(draft.Rules);
            if (ended.Count > 0 && ended.TrueForAll(task => task.Version.Index < deploy.Status.Id))
                StartAgain(draft, service, ended);
        }
    }

    /// <summary>A rollback has held the service. Its tasks have another version, so the update runs it.</summary>
    private static bool IsHeldAndDue(Draft draft, Service service) => draft.Has(ClusterCapabilities.HeldRollbacks)
        && service.Spec.Orch is { RunsAtEveryDeploy: true } && CompletedVersions.IsHeld(draft.State, service);

    /// <summary>A job begins a new run. The slots of a service get new tasks when these are gone, whose logs the nodes keep.</summary>
    internal static void StartAgain(Draft draft, Service service, IReadOnlyList<ServiceTask> ended)
    {
        if (service.Spec.Mode.IsJob)
        {
            draft.Record(service with
            {
                JobStatus = new() { JobIteration = draft.Version, LastExecution = draft.At }, ScheduleStatus = null,
            });
            return;
        }

        draft.Record(service);
        foreach (var task in ended.Where(task => !task.IsGone))
            draft.Put(task, task with { DesiredState = TaskState.Remove });
        TaskSteps.Delete(draft, new([.. ended.Select(task => task.Id)]) { At = draft.At });
    }

    /// <summary>The tasks of the slots that have failed for good.</summary>
    private static List<ServiceTask> ListGivenUp(Draft draft, Service service) => service.ScheduleStatus is not null ? [] :
    [
        .. from id in draft.Tasks.IndexFor(service.Id).SlotsWithErrors.Keys
           let slot = draft.Tasks.InSlot(service.Id, id).RemoveAll(task => task.JobIteration != service.JobStatus?.JobIteration)
           where slot is [.., { Status.State: TaskState.Failed or TaskState.Rejected }] && !slot.Any(task => task.IsLive)
           from task in slot
           select task,
    ];
}
