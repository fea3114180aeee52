using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using static Orchestrator.Manager.State.Apply.NetworkSteps;

namespace Orchestrator.Manager.State.Networking;

/// <summary>The rules for the networks of stacks with Compose's dialect. A network has its stack's dialect as a label.</summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal static class ComposeNetworks
{
    internal static bool AreUsedBy(StackSpec stack) => stack.Services.Any(service => Dialect.Of(service.Labels).HasOpenNetworks);

    internal static bool Contains(ClusterState state, Network network) => Dialect.Of(network.Labels).HasOpenNetworks
        || (StackNames.FromLabels(network.Labels) is { } stack
            && state.ServiceIndex.InStack(stack).Any(service => Dialect.Of(service.Spec.Labels).HasOpenNetworks));

    /// <summary>Only the network's own label counts, which only a deploy changes: the nodes then create its tunnels again.</summary>
    internal static bool Floods(Network network) =>
        Dialect.Of(network.Labels).HasOpenNetworks && !network.Options.ContainsKey(NetworkSwitch.Multicast.Option);

    /// <summary>Whether the deploy gives a network of its own stack another subnet.</summary>
    internal static bool IsReplaced(DeployStack deploy, Network existing, NetworkCreateRequest wanted) =>
        AreUsedBy(deploy.Spec) && StackSteps.InStack(existing.Labels, deploy.Name) && !HasSubnets(existing, wanted);

    /// <summary>Without IPv6 only the first subnet counts: releases have deployed files that added others, and their tasks stay.</summary>
    internal static bool HasSubnets(Network network, NetworkCreateRequest wanted) =>
        !Subnets(wanted.Ipam).Take(network.EnableIpv6 ? int.MaxValue : 1).Except(Subnets(network.Ipam)).Any();

    /// <summary>The names of the services on the network. This passes over all services, for a request that changes the network.</summary>
    internal static IEnumerable<string> ListServices(ClusterState state, Network network) =>
        from service in state.Services.Values
        where !service.PendingDelete && service.Spec.TaskTemplate.Networks.Any(attached => attached.Target == network.Id.Value)
        select service.Spec.Name;

    /// <summary>The problems of a replacement: a user that the deploy does not update would lose its peers.</summary>
    internal static IEnumerable<string> CheckReplacement(ClusterState state, DeployStack deploy, Network old, NetworkCreateRequest wanted)
    {
        var pruned = state.ServiceIndex.InStack(deploy.Name).Select(service => service.Spec).Where(spec => deploy.Spec.Removes(spec.Name));
        var others = ListServices(state, old).Except(deploy.Spec.Services.Concat(pruned).Select(spec => spec.Name), StringComparer.Ordinal);
        if (others.Any() || state.Attachments.Values.Any(attachment => attachment.Container.NetworkId == old.Id))
            yield return $"network {old.Name} cannot get another subnet while services or containers outside of this deploy use it";
        if (Subnets(wanted.Ipam).Any(subnet => Subnets(old.Ipam).Any(subnet.Overlaps)))
            yield return $"network {old.Name} cannot get a subnet that overlaps its current one: remove the stack first; its data stays";
    }
}
