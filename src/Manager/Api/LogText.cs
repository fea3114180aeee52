using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Messages about incomplete logs.</summary>
internal static class LogText
{
    /// <summary>In Docker's words.</summary>
    internal static string Incomplete(IEnumerable<string> reasons) =>
        $"warning: incomplete log stream. some logs could not be retrieved for the following reasons: {string.Join(", ", reasons.Order(StringComparer.Ordinal))}";

    /// <summary>False for a task that never had a container: it has written nothing.</summary>
    internal static bool HasLog(ServiceTask task) => task.NodeId.Value is { Length: > 0 } && task.Status.State >= TaskState.Starting
        && task.Status.ContainerStatus is { ContainerId.Length: > 0 };

    /// <summary>The task is no longer in the state, or is about to go. The removal of its container may break a read of its log.</summary>
    internal static bool IsDeleted(ICluster cluster, ServiceTask task) =>
        !cluster.Current.Tasks.TryGetValue(task.Id, out var now) || now.DesiredState == TaskState.Remove;
}
