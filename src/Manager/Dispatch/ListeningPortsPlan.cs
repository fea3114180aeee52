using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Finds the ports on which a service's next task will listen, from what nodes have reported of its other tasks. A node that has run none
/// of them could not know when the task is ready for traffic.
/// </summary>
internal static class ListeningPortsPlan
{
    /// <summary>The ports of each service that has any.</summary>
    internal static ImmutableDictionary<ServiceId, IReadOnlyList<string>> BuildAll(ClusterState state) =>
        state.Tasks.Scan().Where(t => t.RunningSince is not null).GroupBy(t => t.ServiceId)
            .Select(service => KeyValuePair.Create(service.Key, FromTasks([.. service]))).Where(service => service.Value.Count > 0)
            .ToImmutableDictionary();

    /// <summary>
    /// The newest running task that listens counts, or the last one that ran if none runs. Older history does not: a new version may listen
    /// elsewhere, or not at all.
    /// </summary>
    private static IReadOnlyList<string> FromTasks(List<ServiceTask> ran)
    {
        var running = ran.FindAll(t => t.Status.State == TaskState.Running);
        var candidates = running.Count > 0 ? running.Where(t => t.Status.Listens.Count > 0) : ran;
        return candidates.MaxBy(t => t.RunningSince)?.Status.Listens ?? [];
    }
}
