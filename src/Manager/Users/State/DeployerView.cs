using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// The state as a deployer sees it: the nodes, the objects of its stacks, and those that it was granted. Handlers read it like the whole
/// state, so lists, lookups and watches need no filters of their own. A table that is not copied here is empty.
/// </summary>
internal static class DeployerView
{
    internal static ClusterState Build(ClusterState state, UserSpec deployer)
    {
        var scope = new DeployerScope(state, deployer);
        var user = scope.User;
        List<string> stacks = [.. PatternRights.ListStacks(state, user)];
        var services = stacks.SelectMany(state.ServiceIndex.InStack)
            .Concat(state.ServiceIndex.Removing.Values.Where(service => user.Owns(service.Spec.Labels))).ToList();
        var view = ClusterState.Empty with
        {
            Index = state.Index,
            Swarm = state.Swarm,
            Nodes = state.Nodes,
            Tasks = TaskTable.Empty.SetItems(services.SelectMany(service => state.Tasks.OfService(service.Id))),
            SiteCertificates = state.SiteCertificates,
            PrivateCas = state.PrivateCas,
        };
        Copy(StoredKinds.Services, services);
        Copy(StoredKinds.ServiceHistories, services.Select(service => state.ServiceHistories.GetValueOrDefault(service.Id)));
        Copy(StoredKinds.StackHistories, stacks.Select(stack => state.StackHistories.GetValueOrDefault(stack)));
        Copy(StoredKinds.Networks, state.Networks.Values.Where(network => network.Ingress || user.Owns(network.Labels)
            || UserGrants.Allow(user, $"{UserGrants.Network}:{network.Name}")));
        Copy(StoredKinds.Secrets, state.Secrets.Values.Where(IsVisible));
        Copy(StoredKinds.Configs, state.Configs.Values.Where(IsVisible));
        Copy(StoredKinds.RetiredPayloads, state.RetiredPayloads.Values.Where(retired => IsVisible(retired.Payload)));
        Copy(StoredKinds.Volumes, state.Volumes.Values.Where(volume => scope.HasVolume(volume.Name)));
        return view;

        bool IsVisible(StoredPayload payload) =>
            user.Owns(payload.Content.Labels) || UserGrants.Allow(user, $"{payload.Noun}:{payload.Content.Name}");

        void Copy<TKey, TValue>(StoredKind<TKey, TValue> kind, IEnumerable<TValue?> values)
            where TKey : IComparable<TKey>
            where TValue : class =>
            view = kind.Set(view, values.OfType<TValue>().Aggregate(kind.Get(view), (all, one) => all.SetItem(kind.Key(one), one)));
    }
}
