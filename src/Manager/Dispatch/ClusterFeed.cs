using Orchestrator.Manager.Access.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Floating;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The <see cref="FeedParts.Cluster"/> of one session. Comparing them costs little, so every message does.</summary>
internal sealed class ClusterFeed(DispatchState dispatch, NodeId node)
{
    private IReadOnlyList<ManagerPeer> managers = [];
    private NodeRole? role;
    private string? roots;
    private FloatingAssignment floating = new();
    private BTreeMap<NodeId, Revocation> revocations = BTreeMap<NodeId, Revocation>.Empty;
    private RegistrySetup? registry;
    private BTreeMap<string, StoredUser>? users;
    private string excludedStacks = "";
    private AccessRows access = AccessRows.Empty;
    private BTreeMap<NodeId, RegistryNode> registryNodes = BTreeMap<NodeId, RegistryNode>.Empty;

    /// <summary>Adds the changes since the last call to the message. Returns null if nothing has changed.</summary>
    internal Assignments? AddChanges(Assignments message)
    {
        var state = dispatch.Map.State;
        // The present role, which is not always the requested one.
        var present = state.Nodes.TryGetValue(node, out var known)
            ? known.ManagerStatus is null ? NodeRole.Worker : NodeRole.Manager
            : role;
        var next = message with
        {
            Managers = managers.SequenceEqual(dispatch.Managers) ? null : dispatch.Managers,
            Role = present == role ? null : present,
            TrustedRoots = dispatch.TrustedRoots == roots ? null : dispatch.TrustedRoots,
            RemovedNodes = [.. state.Revocations.ChangesSince(revocations)
                .Where(change => change is { After.Removed: true, Before: not { Removed: true } }).Select(change => change.Key)],
            RegistryChanges = CompareRegistry(state),
            Floating = CompareFloating(state),
            AccessChanges = dispatch.Access.Rows.CompareWith(access),
        };
        (managers, role, roots, revocations) = (dispatch.Managers, present, dispatch.TrustedRoots, state.Revocations);
        access = dispatch.Access.Rows;
        return next is
        {
            Managers: null, Role: null, TrustedRoots: null, RemovedNodes.Count: 0, RegistryChanges: null, Floating: null,
            AccessChanges: null,
        } ? null : next;
    }

    private FloatingAssignment? CompareFloating(ClusterState state)
    {
        (var sent, floating) = (floating, FloatingNodes.Assign(state, node));
        return sent.IsSameAs(floating) ? null : floating;
    }

    private RegistryChanges? CompareRegistry(ClusterState state)
    {
        if (state.Registry is not { } setup)
            return null;
        if (ReferenceEquals(setup, registry) && users == state.Users && registryNodes == dispatch.Registry.Current
            && excludedStacks == dispatch.ExcludedStacks)
            return null;
        excludedStacks = dispatch.ExcludedStacks;
        var changes = dispatch.Registry.Current.ChangesSince(registryNodes).ToList();
        (registry, users, registryNodes) = (setup, state.Users, dispatch.Registry.Current);
        return new()
        {
            Removed = [.. changes.Where(change => change.After is null).Select(change => change.Key)],
            Added = new()
            {
                Spec = setup.Spec, Tokens = [.. setup.Tokens, .. UserRegistryTokens.List(state)],
                Nodes = [.. changes.Select(c => c.After).OfType<RegistryNode>()],
            },
        };
    }
}
