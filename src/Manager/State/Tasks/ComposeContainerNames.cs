using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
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
        var stated = FindStated(service) is { } own && !IsTaken(state, service, own) ? own : null;
        string?[] names = [TaskNames.FindNumbered(service.Spec.Name, service.Spec.Labels, Math.Max(task.Slot, 1)), stated];
        return [.. names.OfType<string>().Where(name => name.Length <= MaxLength && !MeansAnother(state, service, name))];
    }

    /// <summary>Passes over all services: only an operator's commands and tools ask, and only for a name that nothing else has.</summary>
    internal static IEnumerable<ServiceTask> FindTasks(ClusterState state, string name) =>
        from service in state.Services.Values
        where FindStated(service) == name || MayBeNumbered(service, name)
        from task in state.Tasks.OfService(service.Id)
        where List(state, task).Contains(name, StringComparer.Ordinal)
        select task;

    /// <summary>
    /// The services whose names a change may add or take away. That replaces no task, so the nodes have to hear of it. It passes over all
    /// services once for a change of names, of users, or of the set of services.
    /// </summary>
    internal static IEnumerable<ServiceId> ListChanged(ClusterState before, ClusterState after)
    {
        var changed = after.Services.ChangesSince(before.Services).Where(change => HaveChanged(change.Before, change.After)).ToList();
        var own = changed.Where(change => change is { Before: not null, After: not null }).Select(change => change.Key);
        var hasName = changed.Exists(change => (FindStated(change.Before) ?? FindStated(change.After)) is not null);
        var hasRivals = hasName || before.Users != after.Users || (changed.Count > 0 && after.Users.Count > 0);
        return own.Union(
            from service in hasRivals ? after.Services.Values : []
            where FindStated(service) is { } name && IsTaken(before, service, name) != IsTaken(after, service, name)
            select service.Id);
    }

    /// <summary>The rank of a service that states a name in the entry with this index. A renamed service keeps that of its stack.</summary>
    /// <remarks>Apply depends on the result, so a change here needs a capability. It passes over all services.</remarks>
    internal static ulong Rank(ClusterState before, Service service, ulong index)
    {
        if (FindStated(service) is not { } name)
            return 0;
        var named = before.Services.Values.Where(other => FindStated(other) == name).ToList();
        return named.Find(other => StackOf(other) == StackOf(service))?.ContainerNameRank ?? (named.Count > 0 ? index : 0);
    }

    /// <summary>A sentence for each service of the stack whose name another stack keeps.</summary>
    internal static IEnumerable<string> DescribeTaken(ClusterState state, string stack) =>
        from service in state.ServiceIndex.InStack(stack)
        let name = FindStated(service)
        where name is not null && ListHolders(state, service, name).Any(holder => !holder.PendingDelete)
        select $"another stack keeps the container_name {name}, so tools on the Docker socket find the container of {service.Spec.Name} as "
            + TaskNames.FindNumbered(service.Spec.Name, service.Spec.Labels, 1);

    internal static string? FindStated(Service? service) => service?.Spec.Labels.GetValueOrDefault(ComposeRules.ContainerNameLabel);

    private static bool HaveChanged(Service? before, Service? after) => before is null || after is null
        || FindStated(before) != FindStated(after) || Dialect.Of(before.Spec.Labels) != Dialect.Of(after.Spec.Labels);

    private static bool IsTaken(ClusterState state, Service service, string name) => ListHolders(state, service, name).Any();

    /// <summary>
    /// The other stacks' services that have the name instead. A deployer's stack also gives way to a numbered name, and to an equal rank,
    /// which means that the order was not recorded.
    /// </summary>
    private static IEnumerable<Service> ListHolders(ClusterState state, Service service, string name)
    {
        var (stack, rank) = (StackOf(service), service.ContainerNameRank);
        var hasDeployer = stack is not null && StackNames.HasDeployer(state, stack);
        return rank == 0 && !hasDeployer ? [] : state.Services.Values.Where(other => StackOf(other) != stack && Holds(other));

        bool Holds(Service other) => (hasDeployer && MayBeNumbered(other, name))
            || (FindStated(other) == name && (other.ContainerNameRank < rank || (hasDeployer && other.ContainerNameRank == rank)));
    }

    private static string? StackOf(Service service) => StackNames.FromLabels(service.Spec.Labels);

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
