using System.Runtime.CompilerServices;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>Finds the ports on which a started task listens. The service's next task waits for them, on whichever node it starts.</summary>
internal static class PortDiscovery
{
    /// <summary>Yields the ports whenever they have changed, until the program has had its time to start or the container ends.</summary>
    internal static async IAsyncEnumerable<ReadinessUpdate> WatchAsync(
        TaskRunnerServices services, TaskAssignment task, [EnumeratorCancellation] CancellationToken stop)
    {
        var began = services.Time.GetTimestamp();
        IReadOnlyList<string> known = [];
        while (ReadinessPlan.NeedsSiblingPorts(task.Task, services.Endpoints(), task.RoutePorts)
            && await services.Executor.ReadListeningPortsAsync(task, stop) is { } listened)
        {
            if (ReadinessPlan.Reported(listened) is { Count: > 0 } ports && !ports.SequenceEqual(known))
                yield return new(null, known = ports);
            if (ReadinessPlan.NextScanDelay(services.Time.GetElapsedTime(began), services.Options) is not { } pause)
                yield break;
            await Task.Delay(pause, services.Time, stop);
        }
    }
}
