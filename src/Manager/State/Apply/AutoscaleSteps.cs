using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Keeps the count of autoscaled services. A service has a status only while its spec asks for autoscaling.</summary>
internal static class AutoscaleSteps
{
    /// <summary>Only the status changes: versions, times, the previous spec and the update stay as they are.</summary>
    internal static void Set(Draft draft, SetAutoscaleStatus command)
    {
        // A rise under a quota has a verdict. A deploy since then may have taken the same amounts, so the leader plans it again.
        if (command.Verdict?.Index < draft.State.PolicyIndex)
            return;
        if (ServiceSteps.Current(draft, command.Id, command.SpecVersion) is not { AutoscaleStatus: { } status } service
            || AutoscaleOptions.Effective(service.Spec) is not { } config)
            return;
        var next = Scale(status, config.Clamp(command.Replicas), command.Reason, command.At) with { Problem = command.Problem };
        if (next.Replicas < status.Replicas)
            next = next with { BusySlots = command.BusySlots };
        draft.Put(StoredKinds.Services, service with { AutoscaleStatus = next });
    }

    /// <summary>The status of a service that is about to be stored, perhaps with another spec.</summary>
    internal static AutoscaleStatus? Follow(Draft draft, Service service)
    {
        if (!draft.Has(ApplyChanges.Autoscaling) || AutoscaleOptions.Effective(service.Spec) is not { } config)
            return null;
        if (service.AutoscaleStatus is not { } status)
            return new() { Replicas = ReplicaCount.After(draft.Services.GetValueOrDefault(service.Id), service.Spec) };
        var replicas = config.Clamp(status.Replicas);
        return Scale(status, replicas, replicas > status.Replicas ? "the minimum was raised" : "the maximum was lowered", draft.At);
    }

    /// <summary>
    /// Gives a replica to an autoscaled service that has a new version and no task, and begins an update that watches the replica. The
    /// leader would begin none, because no task is outdated.
    /// </summary>
    /// <param name="stored">Null for a new service. It is started in this way only if it scales to zero.</param>
    internal static Service StartOnce(Draft draft, Service? stored, Service next)
    {
        var config = AutoscaleOptions.Effective(next.Spec);
        var isIdle = stored is null ? config is { Min: 0 }
            : (stored.AutoscaleStatus is not null || config is not null)
                && (ReplicaCount.For(stored) == 0 || draft.Tasks.IndexFor(next.Id).Counts.Live == 0);
        if (!isIdle || next.UpdatesPaused || !draft.Has(ApplyChanges.IdleReplicas))
            return next;
        var replicas = Math.Max(1, ReplicaCount.After(stored, next.Spec));
        return next with
        {
            AutoscaleStatus = config is null ? null
                : next.AutoscaleStatus is { } status ? Scale(status, replicas, "a new version is started once", draft.At)
                : new() { Replicas = replicas },
            UpdateStatus = next.UpdateStatus ?? new() { State = UpdateState.Updating, Message = "update in progress" },
        };
    }

    private static AutoscaleStatus Scale(AutoscaleStatus status, ulong replicas, string? reason, DateTimeOffset at) =>
        replicas == status.Replicas ? status : status with
        {
            Replicas = replicas,
            BusySlots = null,
            Decisions =
            [
                .. status.Decisions.TakeLast(AutoscaleStatus.MaxDecisions - 1),
                new() { At = at, From = status.Replicas, To = replicas, Reason = reason ?? "" },
            ],
        };
}
