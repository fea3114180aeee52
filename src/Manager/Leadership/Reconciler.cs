using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>The resource that a reconciler allocates. No two tasks or services may get the same.</summary>
internal enum Allocated
{
    Nothing,
    Addresses,
    Ports,
    VirtualAddresses,
    Nodes,
}

/// <summary>One reconciler of the control plane: a planning step with one subject, such as updates or placement.</summary>
/// <param name="Name">For the log: <c>updates</c>.</param>
/// <param name="Plan">Decides on a state what to write next.</param>
/// <param name="Allocates">
/// What the reconciler allocates. Tasks and services that already have some of it are never hidden from the reconciler, or others would get
/// the same.
/// </param>
internal sealed record Reconciler(
    string Name, Func<ClusterState, DateTimeOffset, IdSource, Decision> Plan, Allocated Allocates = Allocated.Nothing)
{
    /// <summary>The state without these services and their tasks, as far as they can be hidden from the reconciler.</summary>
    internal ClusterState Without(ClusterState state, IReadOnlySet<ServiceId> services) => services.Count == 0 ? state : state with
    {
        Tasks = TaskTable.Empty.SetItems(state.Tasks.Scan().Where(t => !(services.Contains(t.ServiceId) && HasNothing(t)))),
        Services = services.Where(s => state.Services.GetValueOrDefault(s) is { } service && HasNothing(service))
            .Aggregate(state.Services, (left, s) => left.Remove(s)),
    };

    /// <summary>The state with one service and its tasks alone.</summary>
    internal static ClusterState Alone(ClusterState state, Service service, IEnumerable<ServiceTask> tasks) => state with
    {
        Services = BTreeMap<ServiceId, Service>.Empty.SetItem(service.Id, service),
        Tasks = TaskTable.Empty.SetItems(tasks),
    };

    private bool HasNothing(ServiceTask task) => Allocates switch
    {
        Allocated.Nothing => true,
        Allocated.Addresses => task.NetworksAttachments.Count == 0,
        Allocated.Nodes => string.IsNullOrEmpty(task.NodeId.Value),
        _ => false,
    };

    private bool HasNothing(Service service) => Allocates switch
    {
        Allocated.Nothing => true,
        Allocated.Ports => service.Endpoint is null or { Ports.Count: 0 },
        Allocated.VirtualAddresses => service.Endpoint is null or { VirtualIps.Count: 0 },
        _ => false,
    };
}
