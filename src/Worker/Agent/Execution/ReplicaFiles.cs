using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Passes the writable layer of a slot's last container to the next one. The ended container keeps its log.</summary>
internal static class ReplicaFiles
{
    /// <summary>Call it just before the start: while the task was being prepared, the last one may still have run.</summary>
    /// <returns>The reason why the container starts clean although the slot has run on this node; else null.</returns>
    internal static async Task<string?> InheritAsync(
        ContainerHost containers, TaskAssignment task, ContainerSnapshot next, CancellationToken stop)
    {
        foreach (var former in task.FormerTasks)
        {
            if (containers.TryFind(TaskContainerPlan.NameOf(task.Task with { Id = former.Id })) is not { } found)
                return "the last task's container was removed";
            if (!InheritancePlan.HasFiles(found.State))
                continue;
            if (found.IsRunning || found.AwaitsStart)
                return "the last task had not ended";
            return InheritancePlan.FindMismatch(found.Container, next.Container)
                ?? InheritancePlan.FindFault(found.State, former, task.Task.EarlierFailures)
                ?? await MoveAsync(containers, found, next, stop);
        }

        return null;
    }

    private static async Task<string?> MoveAsync(
        ContainerHost containers, ContainerSnapshot former, ContainerSnapshot next, CancellationToken stop)
    {
        try
        {
            await containers.Replicas.InheritLayerAsync(next.Id, former.Id, stop);
            return null;
        }
        catch (Exception e) when (e is ContainerNotFoundException or ContainerConflictException or IOException)
        {
            return $"the kept files could not be moved: {e.Message}";
        }
    }
}
