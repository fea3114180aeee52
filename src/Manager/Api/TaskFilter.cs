using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Api;

/// <summary>
/// The filters of <c>GET /tasks</c>, resolved in one state. The tasks are read through the narrowest index that they allow.
/// </summary>
internal sealed class TaskFilter
{
    internal static readonly string[] Known = ["_up-to-date", "desired-state", "id", "label", "name", "node", "runtime", "service"];

    private readonly ClusterState state;
    private readonly ApiFilters filters;
    private readonly bool? upToDate;
    private readonly Dictionary<TaskSpec, string> digests = new(ReferenceEqualityComparer.Instance);

    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal TaskFilter(ClusterState state, ApiFilters filters, NodeId self)
    {
        filters.Check("desired-state", "running", "shutdown", "accepted", "ready", "complete", "remove");
        filters.Check("runtime", "container", "plugin");
        (this.state, this.filters, upToDate) = (state, filters, filters.Boolean("_up-to-date"));
        Services = [.. filters["service"].SelectMany(ServicesNamed).Select(s => s.Id)];
        Nodes = [.. filters["node"].SelectMany(node => node == "self" ? [self] : NodesNamed(node))];
    }

    /// <summary>The services that the filter <c>service</c> names.</summary>
    internal SortedSet<ServiceId> Services { get; }

    /// <summary>The nodes that the filter <c>node</c> names.</summary>
    internal SortedSet<NodeId> Nodes { get; }

    internal IEnumerable<ServiceTask> Tasks() => Candidates().Where(Matches);

    /// <summary>False if no task of the service matches.</summary>
    internal bool MayMatch(ServiceId id)
    {
        var service = state.Services.GetValueOrDefault(id);
        return (!filters.Has("service") || Services.Contains(id))
            && (!filters.Has("label") || (service is not null && filters.Labels("label", service.Spec.Labels)))
            && (service is null || filters.Any("name", prefix => MayBegin(service.Spec.Name, prefix)));
    }

    /// <remarks>Tasks have no labels of their own: the filter <c>label</c> matches those of their service.</remarks>
    internal bool Matches(ServiceTask task) => filters.Values.Count == 0
        || (MayMatch(task.ServiceId)
            && filters.Prefix("id", task.Id.Value)
            && filters.Any("name", name => TaskText.Name(task).StartsWith(name, StringComparison.Ordinal))
            && (!filters.Has("node") || Nodes.Contains(task.NodeId))
            && filters.Any("desired-state", wanted => wanted == DesiredName(TaskApi.Desired(task)))
            && filters.Any("runtime", runtime => runtime == "container")
            && (upToDate is null || upToDate == IsUpToDate(task)));

    private static bool MayBegin(string service, string prefix) =>
        service.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(service + ".", StringComparison.Ordinal);

    private static string DesiredName(TaskState state) => state switch
    {
        TaskState.Accepted => "accepted",
        TaskState.Ready => "ready",
        TaskState.Running => "running",
        TaskState.Complete => "complete",
        TaskState.Remove => "remove",
        _ => state > TaskState.Running ? "shutdown" : "accepted",
    };

    private IEnumerable<ServiceTask> Candidates()
    {
        var tasks = state.Tasks;
        if (filters.Has("id"))
            return filters["id"].SelectMany(tasks.WithIdPrefix).DistinctBy(t => t.Id);
        if (filters.Has("node") && !(filters.Has("service")
            && Services.Sum(s => tasks.IndexFor(s).Counts.All) < Nodes.Sum(n => tasks.IndexFor(n).Tasks.Count)))
            return Nodes.SelectMany(tasks.OnNode);
        if (filters.Has("service"))
            return Services.SelectMany(tasks.OfService);
        return filters.Has("label") || filters.Has("name")
            ? tasks.ByService.Keys.Where(MayMatch).SelectMany(tasks.OfService)
            : tasks.Scan(); // the response has all tasks, or a filter without an index
    }

    /// <summary>Whether the task was made from the service's present task template and target ports, or for a job's present run.</summary>
    private bool IsUpToDate(ServiceTask task) => state.Services.TryGetValue(task.ServiceId, out var service)
        && (JobTasks.IsOfPresentRun(service, task)
            || ((ReferenceEquals(service.Spec.TaskTemplate, task.Spec) || Digest(service.Spec.TaskTemplate) == Digest(task.Spec))
                && !FormerTargets.AreUsedBy(service, task)));

    private string Digest(TaskSpec spec) => digests.TryGetValue(spec, out var known) ? known : digests[spec] = ModelJson.Digest(spec);

    private IEnumerable<Service> ServicesNamed(string reference)
    {
        var begun = ClusterLookup.ServicesWithIdPrefix(state, reference);
        List<Service> exact = [.. begun.Take(1).Where(s => s.Id.Value == reference), .. ClusterLookup.ServicesNamed(state, reference)];
        return exact.Count > 0 ? exact : begun;
    }

    /// <summary>Host names have no index, so any reference but a full id passes over the nodes.</summary>
    private IEnumerable<NodeId> NodesNamed(string reference) => state.Nodes.ContainsKey(new(reference))
        ? [new(reference)]
        : state.Nodes.Values.Where(n => n.Description?.Hostname == reference || n.Id.Value.StartsWith(reference, StringComparison.Ordinal))
            .Select(n => n.Id);
}
