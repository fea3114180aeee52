using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shim.Containers;

/// <summary>Ends and removes containers. Repeated requests for the same container wait for the same removal.</summary>
/// <param name="broken">Completes when the end of a container can no longer be noticed.</param>
/// <param name="afterStop">Runs the hooks of a container that has ended.</param>
internal sealed class ContainerRemoval(
    ContainerTable containers, WorkThreads threads, Task<Exception> broken, Action<Container> afterStop, ILogger log)
{
    private readonly ConcurrentDictionary<string, Lazy<Task>> underWay = new();

    internal Task RemoveAsync(string id, CancellationToken stop)
    {
        if (containers.Find(id) is not { } container)
            return containers.IsInUse(id) ? throw new RuntimeException($"The container {id} is being started.") : Task.CompletedTask;
        return underWay.GetOrAdd(id, _ => new Lazy<Task>(() => RemoveAsync(container))).Value.WaitAsync(stop);
    }

    private async Task RemoveAsync(Container container)
    {
        try
        {
            if (container.Exit is null)
            {
                await threads.RunAsync(() =>
                {
                    // First, so that the exit is due to this signal and not to the end of its children.
                    PidFd.Signal(container.PidFd, Signals.Kill);
                    container.Cgroup.Kill();
                    return true;
                });
                if (await Task.WhenAny(container.Ended, broken) == broken)
                    throw new RuntimeException($"delete {container.Id}: the runtime is broken", await broken);
            }
            await threads.RunAsync(() =>
            {
                container.Cgroup.Remove();
                afterStop(container);
                container.StateFiles.Delete();
                container.PidFd.Dispose();
                return true;
            });
            containers.Remove(container.Id);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.NotRemoved(error, container.Id);
            throw new RuntimeException($"delete {container.Id}: {error.Message}", error);
        }
        finally
        {
            underWay.TryRemove(container.Id, out _);
        }
    }
}
