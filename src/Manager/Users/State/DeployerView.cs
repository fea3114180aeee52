using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// The state as a deployer sees it: the nodes, the objects of its stacks, and those that it was granted. Handlers read it like the whole
/// state, so lists, lookups and watches need no filters of their own. A table that is not copied here is empty.
/// </summary>
internal static class DeployerView
{
    /// <summary>Also has the stacks that the deployer may view. Only for a call that <see cref="ApiUser.IsViewing"/>.</summary>
    internal static ClusterState BuildWithViewed(ClusterState state, UserSpec deployer) =>
        Build(state, deployer with { Stacks = [.. deployer.Stacks.Union(ListViewed(state, deployer), StringComparer.Ordinal)] });

    /// <summary>A grant that ends in <c>*</c> passes over the services. No result reads as a pattern, although a label may.</summary>
    private static IEnumerable<string> ListViewed(ClusterState state, UserSpec deployer)
    {
        const string Prefix = $"{UserGrants.View}:";
        var named = deployer.Grants.Where(grant => grant.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(grant => grant[Prefix.Length..]).ToList();
        var candidates = named.Exists(name => name.EndsWith('*'))
            ? named.Concat(state.StackHistories.Keys).Concat(state.ServiceIndex.ByStack.Keys.Select(key => key.Name))
            : named;
        return candidates.Distinct(StringComparer.Ordinal).Where(stack => !stack.EndsWith('*') && UserGrants.Views(deployer, stack));
    }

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
        Copy(StoredKinds.Networks, state.Networks.Values.Where(network => scope.HasNetwork(network)));
        Copy(StoredKinds.Secrets, state.Secrets.Values.Where(scope.HasPayload));
        Copy(StoredKinds.Configs, state.Configs.Values.Where(scope.HasPayload));
        Copy(StoredKinds.RetiredPayloads, state.RetiredPayloads.Values.Where(retired => scope.HasPayload(retired.Payload)));
        Copy(StoredKinds.Volumes, state.Volumes.Values.Where(volume => scope.HasVolume(volume.Name)));
        return view;

        void Copy<TKey, TValue>(StoredKind<TKey, TValue> kind, IEnumerable<TValue?> values)
            where TKey : IComparable<TKey>
            where TValue : class =>
            view = kind.Set(view, values.OfType<TValue>().Aggregate(kind.Get(view), (all, one) => all.SetItem(kind.Key(one), one)));
    }
}
