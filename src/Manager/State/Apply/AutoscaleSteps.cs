using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Keeps the count of autoscaled services. A service has a status only while its spec asks for autoscaling.</summary>
internal static class AutoscaleSteps
{
    /// <summary>Only the status changes: versions, times, the previous spec and the update stay as they are.</summary>
    internal static void Set(Draft draft, SetAutoscaleStatus command)
    {
        if (ServiceSteps.Current(draft, command.Id, command.SpecVersion) is not { AutoscaleStatus: { } status } service
            || AutoscaleOptions.Effective(service.Spec) is not { } config)
            return;
        var next = Scale(status, config.Clamp(command.Replicas), command.Reason, command.At) with { Problem = command.Problem };
        draft.Put(StoredKinds.Services, service with { AutoscaleStatus = next });
    }

    /// <summary>The status of a service that is about to be stored, perhaps with another spec.</summary>
    internal static AutoscaleStatus? Follow(Draft draft, Service service)
    {
        if (!draft.Has(ClusterCapabilities.Autoscaling) || AutoscaleOptions.Effective(service.Spec) is null)
            return null;
        var replicas = ReplicaCount.After(draft.Services.GetValueOrDefault(service.Id), service.Spec);
        return service.AutoscaleStatus is { } status
            ? Scale(status, replicas, replicas > status.Replicas ? "the minimum was raised" : "the maximum was lowered", draft.At)
            : new() { Replicas = replicas };
    }

    private static AutoscaleStatus Scale(AutoscaleStatus status, ulong replicas, string? reason, DateTimeOffset at) =>
        replicas == status.Replicas ? status : status with
        {
            Replicas = replicas,
            Decisions =
            [
                .. status.Decisions.TakeLast(AutoscaleStatus.MaxDecisions - 1),
                new() { At = at, From = status.Replicas, To = replicas, Reason = reason ?? "" },
            ],
        };
}
