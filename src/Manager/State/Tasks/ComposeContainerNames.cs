using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>The names by which tools know a container under Compose: <c>PROJECT-SERVICE-1</c>, and its <c>container_name</c>.</summary>
internal static class ComposeContainerNames
{
    /// <summary>That of a name in DNS. It bounds the leader's work for a label.</summary>
    private const int MaxLength = 253;

    internal static IReadOnlyList<string> List(ClusterState state, ServiceTask task)
    {
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || !ComposeRules.KeepsIdentity(service.Spec.Labels, task))
            return [];
        string?[] names = [TaskNames.FindNumbered(service.Spec.Name, service.Spec.Labels, Math.Max(task.Slot, 1)), FindStated(service)];
        return [.. names.OfType<string>().Where(name => name.Length <= MaxLength && !MeansAnother(state, service, name))];
    }

    /// <summary>Passes over all services: only an operator's commands and tools ask, and only for a name that nothing else has.</summary>
    internal static IEnumerable<ServiceTask> FindTasks(ClusterState state, string name) =>
        from service in state.Services.Values
        where FindStated(service) == name || MayBeNumbered(service, name)
        from task in state.Tasks.OfService(service.Id)
        where List(state, task).Contains(name, StringComparer.Ordinal)
        select task;

    /// <summary>A change of the service's labels replaces no task, so the nodes have to hear of it.</summary>
    internal static bool HaveChanged(Service before, Service after) =>
        FindStated(before) != FindStated(after) || Dialect.IsCompose(before.Spec.Labels) != Dialect.IsCompose(after.Spec.Labels);

    private static string? FindStated(Service service) => service.Spec.Labels.GetValueOrDefault(ComposeRules.ContainerNameLabel);

    private static bool MayBeNumbered(Service service, string name) =>
        TaskNames.FindNumbered(service.Spec.Name, service.Spec.Labels, 1) == name[..(name.LastIndexOf('-') + 1)] + "1";

    /// <summary>A deployer chooses the name, so it must not attract the calls for an id, or for another service and its tasks.</summary>
    private static bool MeansAnother(ClusterState state, Service service, string name)
    {
        var isContainerId = name.Length >= TaskNames.HostnameDigits && name.All(char.IsAsciiHexDigitLower);
        var isTaskId = name.Length == IdText.ClusterLength && state.Tasks.ContainsKey(new(name));
        return isContainerId || isTaskId || Enumerable.Range(1, name.Length).Where(end => end == name.Length || name[end] == '.')
            .Any(end => state.ServiceIndex.Named(name[..end]) is { } other && other.Id != service.Id);
    }
}
