using System.Diagnostics;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Applies a client's changes to the status of an update. It writes no time: the entry has that of the client's manager, and plans compare
/// the status with the leader's clock. The leader adds the times.
/// </summary>
internal static class UpdateSteps
{
    internal static void Control(Draft draft, ControlUpdate command)
    {
        if (!draft.Services.TryGetValue(command.Id, out var service) || service.PendingDelete)
        {
            draft.Refuse(RefusalKind.NotFound, $"service {command.Id} not found");
            return;
        }

        if (service.Spec.Mode.IsJob && command.Action != UpdateAction.Promote && draft.Has(ApplyChanges.JobControl))
        {
            ScheduleSteps.Control(draft, service, command.Action);
            return;
        }

        if (FindProblem(service, command.Action) is { } problem)
        {
            draft.Refuse(RefusalKind.Conflict, $"service {service.Spec.Name} {problem}");
            return;
        }

        draft.Record(command.Action switch
        {
            UpdateAction.Pause => service with { UpdatesPaused = true },
            UpdateAction.Resume => service is { UpdateStatus: null, PreviousSpec: not null }
                ? AutoscaleSteps.StartOnce(draft, service, service with { UpdatesPaused = false })
                : service with { UpdatesPaused = false, UpdateStatus = Resume(service.UpdateStatus) },
            UpdateAction.Promote => service with { UpdateStatus = service.UpdateStatus! with { IsPromoted = true } },
            _ => throw new UnreachableException(),
        });
    }

    /// <summary>Does nothing if the update that the leader has judged was promoted, paused or resumed in the meantime.</summary>
    internal static void FailCanary(Draft draft, FailCanary command)
    {
        if (ServiceSteps.Current(draft, command.Id, command.SpecVersion) is
                { UpdateStatus: { State: UpdateState.Updating, IsPromoted: false } status } service
            && status.ResumedAt == command.ResumedAt)
            draft.Record(service with { UpdateStatus = status with { CanaryFailure = command.Reason } });
    }

    /// <summary>
    /// Whether the spec asks for the same tasks as the service's unfinished update. That update then goes on, and keeps the spec to which
    /// it rolls back.
    /// </summary>
    internal static bool Continues(Draft draft, Service service, ServiceSpec spec) =>
        draft.Has(ApplyChanges.ResumableUpdates) && service.UpdateStatus is { IsCompleted: false }
        && SpecEquivalence.HasSameTasks(draft, service.Spec, spec) && SpecEquivalence.HasSamePorts(service.Spec, spec);

    /// <summary>
    /// Whether the spec overtakes an update whose version has not proved itself. The previous spec then stays: a rollback would bring
    /// that version to all slots, without a canary. An update that is merely under way counts only if the new one rolls back by itself.
    /// </summary>
    internal static bool OvertakesUnproven(Draft draft, Service service, ServiceSpec spec)
    {
        if (!draft.Has(ApplyChanges.ResumableUpdates)
            || service is not { PreviousSpec: { } previous, UpdateStatus: { State: UpdateState.Updating or UpdateState.Paused } status })
            return false;
        var (template, templates) = (service.Spec.TaskTemplate, draft.Tasks.IndexFor(service.Id).Templates);
        var tasks = templates.FirstOrDefault(t => ReferenceEquals(t.Template, template)).Tasks;

        // An update stays paused after a single failure, even if its version then serves in all slots for months.
        var isUnproven = status.IsPaused
            ? tasks.Serving == 0 || tasks.Failed > tasks.Serving
                || templates.Any(t => t.Tasks.Serving > 0 && ReferenceEquals(t.Template, previous.TaskTemplate))
            : spec.UpdateConfig?.FailureAction == "rollback" || (!status.IsPromoted && CanaryOptions.Effective(service.Spec) is not null);

        // An update for a dependency's restart, or for a node that is back, is of a version that served before it.
        return isUnproven && !(tasks.Serving > 0 && draft.Tasks.OfService(service.Id)
            .Any(t => t.IsServing && ReferenceEquals(t.Spec, template) && t.CreatedAt < status.StartedAt
                && !FormerTargets.AreUsedBy(service, t)));
    }

    /// <summary>
    /// The status of an update that <see cref="Continues"/>. As in Swarm, the request resumes it after a failure. Scaling does not: it may
    /// remove the slot that failed, and the update would take another one.
    /// </summary>
    internal static UpdateStatus? Continue(Service service, ServiceSpec spec) =>
        service.UpdatesPaused || service.Spec.Mode != spec.Mode
            || AutoscaleOptions.Effective(service.Spec) != AutoscaleOptions.Effective(spec)
            ? service.UpdateStatus
            : Resume(service.UpdateStatus);

    internal static UpdateStatus ManualRollback(Draft draft) => new()
    {
        State = UpdateState.RollbackStarted,
        StartedAt = draft.Has(ApplyChanges.SingleClockDurations) ? null : draft.At,
        Message = "manually requested rollback",
    };

    /// <summary>The leader may have planned its status before a promotion that was committed first.</summary>
    internal static UpdateStatus KeepPromotion(UpdateStatus? stored, UpdateStatus planned) =>
        stored is { IsPromoted: true } && stored.StartedAt == planned.StartedAt ? planned with { IsPromoted = true } : planned;

    private static UpdateStatus? Resume(UpdateStatus? status) => status is not { IsPaused: true } ? status : status with
    {
        State = status.State == UpdateState.Paused ? UpdateState.Updating : UpdateState.RollbackStarted,
        Message = status.State == UpdateState.Paused ? "update in progress" : "rollback in progress",
        WaitReason = null,
        IsResumed = true,
        ResumedAt = null,
        CanarySince = null,
        CanaryFailure = null,
        HasCanaryFailed = false,
    };

    private static string? FindProblem(Service service, UpdateAction action) => (action, service.UpdateStatus) switch
    {
        _ when service.Spec.Mode.IsJob => "is a job, which has no updates: when it changes, the whole job runs again",
        (UpdateAction.Resume, not { IsPaused: true }) when !service.UpdatesPaused => "is not paused",
        (UpdateAction.Promote, _) when CanaryOptions.Effective(service.Spec) is null => "has no canary",
        (UpdateAction.Promote, { IsPaused: true }) => "has a paused update: resume it first",
        (UpdateAction.Promote, not { State: UpdateState.Updating }) => "has no update in progress",
        _ => null,
    };
}
