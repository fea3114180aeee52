using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Access.Dispatch;

/// <summary>Keeps the <see cref="AccessRows"/> up to date with the cluster's state. The dispatch loop owns it.</summary>
internal sealed class AccessDirectory
{
    /// <summary>The services whose addresses are rows.</summary>
    private HashSet<ServiceId> members = [];
    private List<MemberRow> oneOffs = [];
    private bool listsNodes;

    internal AccessRows Rows { get; private set; } = AccessRows.Empty;

    /// <summary>Returns whether the rows have changed.</summary>
    internal bool Follow(ClusterState before, ClusterState state)
    {
        var former = Rows;
        var moved = FollowTasks(before, state);
        FollowServices(before, state, moved);
        if (Rows.Services != former.Services)
            FollowMembers(state);
        if (Rows.Services != former.Services || state.Attachments != before.Attachments)
            FollowOneOffs(state);
        FollowNodes(before, state);
        if (state.Users != before.Users || state.Lifetimes != before.Lifetimes)
            Rows = Rows with { ConfinedStacks = AccessTablePlan.ListConfinedStacks(state) };
        return Rows.CompareWith(former) is not null;
    }

    private static IEnumerable<MemberRow> ListAddresses(ServiceTask? task) =>
        from attachment in task is { IsGone: false } ? task.NetworksAttachments : []
        from address in attachment.Addresses
        select new MemberRow(PlacedTask.Plain(address), attachment.NetworkId, task!.ServiceId);

    /// <summary>Returns the services whose tasks with ports in host mode have changed.</summary>
    private HashSet<ServiceId> FollowTasks(ClusterState before, ClusterState state)
    {
        var moved = new HashSet<ServiceId>();
        foreach (var (_, old, task) in Rows.Services.Count == 0 ? [] : state.Tasks.ChangesSince(before.Tasks))
        {
            var any = (task ?? old)!;
            if (any.HostPorts.Count > 0)
                moved.Add(any.ServiceId);
            if (!members.Contains(any.ServiceId))
                continue;
            Count(ListAddresses(task), 1);
            Count(ListAddresses(old), -1);
        }

        return moved;
    }

    /// <summary>A service that comes or goes may be named in any <c>allow</c>, so all of these are resolved again.</summary>
    private void FollowServices(ClusterState before, ClusterState state, HashSet<ServiceId> concerned)
    {
        var hasNewNames = false;
        foreach (var (id, old, service) in state.Services.ChangesSince(before.Services))
        {
            hasNewNames |= !ReferenceEquals(old?.Spec, service?.Spec) && !AccessTablePlan.IsSameClient(old, service);
            concerned.Add(id);
        }

        if (hasNewNames)
            concerned.UnionWith(Rows.Services.Keys);
        foreach (var id in concerned)
        {
            var known = Rows.Services.GetValueOrDefault(id);
            var next = AccessTablePlan.Describe(state, state.Services.GetValueOrDefault(id));
            var isSame = known is null || next is null ? known == next : ModelJson.Digest(known) == ModelJson.Digest(next);
            if (!isSame)
                Rows = Rows with { Services = Rows.Services.SetOrRemove(id, next) };
        }
    }

    private void FollowMembers(ClusterState state)
    {
        (var former, members) = (members, [.. Rows.Services.Values.SelectMany(service => service.Clients)]);
        Count(members.Except(former).SelectMany(state.Tasks.OfService).SelectMany(ListAddresses), 1);
        Count(former.Except(members).SelectMany(state.Tasks.OfService).SelectMany(ListAddresses), -1);
    }

    /// <summary>A one-off command has the rights of its service. It passes over the containers that are not tasks.</summary>
    private void FollowOneOffs(ClusterState state)
    {
        (var former, oneOffs) = (oneOffs,
        [
            .. from attachment in members.Count == 0 ? [] : state.Attachments.Values
               let service = AccessTablePlan.FindOwner(state, attachment.Container.Name)
               where service is not null && members.Contains(service.Id)
               from address in attachment.Given.ToList()
               select new MemberRow(address, attachment.Container.NetworkId, service.Id),
        ]);
        Count(oneOffs, 1);
        Count(former, -1);
    }

    private void FollowNodes(ClusterState before, ClusterState state)
    {
        (var listed, listsNodes) = (listsNodes, Rows.Services.Count > 0 || AccessTablePlan.MayHavePreviews(state));
        if (!listsNodes)
        {
            Rows = listed ? Rows with { Nodes = AccessRows.Empty.Nodes, RoutePorts = [] } : Rows;
            return;
        }

        foreach (var (id, _, node) in state.Nodes.ChangesSince((listed ? before : ClusterState.Empty).Nodes))
            SetAddresses(id, node is null ? [] : AccessTablePlan.ListAddresses(node));
        SetAddresses(new(""), state.Swarm?.Spec.Floating?.Addresses ?? []);
        Rows = Rows with { RoutePorts = state.RouteIndex.ReservedPorts };
    }

    private void SetAddresses(NodeId id, IReadOnlyList<string> addresses)
    {
        if (!addresses.SequenceEqual(Rows.Nodes.GetValueOrDefault(id)?.Addresses ?? []))
            Rows = Rows with { Nodes = Rows.Nodes.SetOrRemove(id, addresses.Count == 0 ? null : new AddressesOfNode(id, addresses)) };
    }

    /// <param name="sign">1 to add the rows, -1 to take them out.</param>
    private void Count(IEnumerable<MemberRow> rows, int sign) =>
        Rows = Rows with { Members = rows.Aggregate(Rows.Members, (all, row) => all.AddCount(row, sign, batch: null)) };
}
