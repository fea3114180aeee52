using System.Collections.Concurrent;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>Counts each service's tasks that fail, since this manager began to follow the cluster's changes.</summary>
public sealed class TaskFailures
{
    private readonly ConcurrentDictionary<ServiceId, long> counts = new();

    /// <summary>Takes every change in the order of the log. After a lag, a task may be new and have failed already.</summary>
    public void Follow(StateChange change)
    {
        if (change.After is ServiceTask after && HasFailed(after) && !HasFailed(change.Before as ServiceTask))
            counts.AddOrUpdate(after.ServiceId, 1, (_, count) => count + 1);
        else if (change is { Kind: ChangeKind.Removed, Before: Service gone })
            counts.TryRemove(gone.Id, out _);
    }

    internal long CountFor(ServiceId service) => counts.GetValueOrDefault(service);

    private static bool HasFailed(ServiceTask? task) => task?.Status.State is TaskState.Failed or TaskState.Rejected;
}
