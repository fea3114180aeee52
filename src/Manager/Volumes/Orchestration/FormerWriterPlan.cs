using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Volumes.Orchestration;

/// <summary>Decides whether the tasks of a service have to wait for one of its <see cref="Service.FormerWriters"/>.</summary>
internal static class FormerWriterPlan
{
    /// <returns>The reason for the wait; null if the tasks may start.</returns>
    internal static string? FindWait(ClusterState state, Service service)
    {
        foreach (var former in service.FormerWriters ?? [])
        {
            if (!state.Services.TryGetValue(former.ServiceId, out var other))
                continue;
            var asked = WrittenData.BySpec(other).ToList();
            var name = other.Spec.Name;
            foreach (var data in WrittenData.BySpec(service))
            {
                if (former.IsOrphan && asked.Contains(data))
                {
                    return $"waits for {name}, which writes {WrittenData.Describe(data)} and which the deploy has not named: "
                        + "remove that service, or deploy a file that has both";
                }

                var hasData = state.Volumes.GetValueOrDefault(data) is not { IsUnwritten: true };
                if (hasData && !asked.Contains(data) && MayWrite(state, other.Id, data))
                    return $"waits for {name} to stop writing {WrittenData.Describe(data)}";
            }
        }

        return null;
    }

    /// <summary>A task on a node that is down cannot write the data of another node, and an owned volume has its lease.</summary>
    private static bool MayWrite(ClusterState state, ServiceId service, string data) =>
        WrittenData.ListWriters(state.Tasks, service).Any(task =>
            !state.NodeIndex.Down.ContainsKey(task.NodeId) && WrittenData.For(service, task.Spec).Contains(data, StringComparer.Ordinal));
}
