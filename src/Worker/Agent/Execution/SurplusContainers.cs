using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Ends the containers that have outlived their tasks. Earlier releases let clients start or rename them.</summary>
internal static class SurplusContainers
{
    /// <summary>
    /// It kills, because an orderly stop writes: a database would put its old checkpoint over that of the task's replacement.
    /// </summary>
    internal static async Task RetireAsync(ContainerHost containers, ServiceTask task, ILogger log, CancellationToken stop)
    {
        var reference = task.Status.ContainerStatus?.ContainerId is { Length: > 0 } id ? id : TaskContainerPlan.NameOf(task);
        if (containers.TryFind(reference) is not { } found)
            return;
        try
        {
            await containers.Replicas.RetireAsync(found, stop);
            if (await containers.StopAsync(found.Id, TimeSpan.Zero, "SIGKILL", stop))
                log.SurplusKilled(found.Container.Name, task.Id);
        }
        catch (ContainerNotFoundException)
        {
            // It was removed in the meantime, which has ended it too.
        }
    }
}
