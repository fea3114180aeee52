using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Networking;

/// <summary>Finds conflicts between networks' subnets and the address ranges that hosts use themselves.</summary>
internal static class HostRanges
{
    private const int MaxNamed = 3;

    /// <summary>The host's own range that overlaps the subnet; null if the host has reported none.</summary>
    internal static UsedRange? Against(Node node, IpSubnet subnet) =>
        node.Description?.UsedRanges.FirstOrDefault(used => IpSubnet.Parse(used.Subnet)?.Overlaps(subnet) == true);

    /// <summary>Leaves out a manager's own network of this name: a deploy replaces it, and the node reports that only later.</summary>
    internal static UsedRange? Against(Node node, IpSubnet subnet, string network)
    {
        var used = Against(node, subnet);
        var isSameNetwork = used?.Network == network && IpSubnet.Parse(used.Subnet) == subnet;
        return isSameNetwork && node.Spec.Role == NodeRole.Manager ? null : used;
    }

    /// <summary>Whether the task has run on the network, which shows that its host has the network.</summary>
    internal static bool HasRunOn(ServiceTask task, NetworkId network) =>
        task.RunningSince is not null && task.NetworksAttachments.Any(a => a.NetworkId == network);

    /// <summary>
    /// For the operator of a node: which of the cluster's networks its host cannot have, and what to do; null: it can have all.
    /// </summary>
    internal static string? DescribeConflicts(ClusterState state, Node node)
    {
        var conflicts = state.Networks.Values.Where(n => !DirectNetworks.Contains(n))
            .OrderByDescending(n => n.Ingress).ThenBy(n => n.Name, StringComparer.Ordinal)
            .Select(n => (Network: n, Used: n.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>()
                .Select(subnet => Against(node, subnet)).FirstOrDefault(used => used is not null)))
            .Where(found => found.Used is not null && !state.Tasks.OnNode(node.Id).Any(task => HasRunOn(task, found.Network.Id)))
            .Select(found => $"network {found.Network.Name} ({string.Join(", ", found.Network.Ipam.Config.Select(c => c.Subnet))}) cannot be used on this node, because it overlaps {found.Used!.By}: "
                + (ChosenRanges.Are(state.Swarm!, found.Network)
                    ? "scale its services to 0 and back, and it gets another subnet"
                    : "create it again with another subnet"))
            .ToList();
        return conflicts.Count == 0 ? null : string.Join("; ", conflicts);
    }

    /// <summary>One problem for each requested subnet that is free on no node.</summary>
    internal static IEnumerable<Problem> Refuse(ClusterState state, NetworkCreateRequest wanted) =>
        from asked in Asked(state, wanted)
        where asked.Others == 0
        select new Problem("IPAM.Config.Subnet", $"subnet {asked.Subnet} is free on no node: {asked.Reasons}");

    /// <summary>One warning for each requested subnet that is in use on some nodes.</summary>
    internal static IEnumerable<string> Warn(ClusterState state, NetworkCreateRequest wanted) =>
        from asked in Asked(state, wanted)
        where asked.Others > 0
        select $"network {wanted.Name}: its tasks cannot run on every node, because subnet {asked.Subnet} is in use: {asked.Reasons}";

    /// <summary>
    /// The requested subnets that overlap hosts' own ranges. A network that exists already is not checked, because hosts keep it.
    /// </summary>
    private static IEnumerable<(IpSubnet Subnet, string Reasons, int Others)> Asked(ClusterState state, NetworkCreateRequest wanted)
    {
        if (DirectNetworks.Contains(wanted)
            || state.Networks.Values.Any(n => n.Name == wanted.Name && ComposeNetworks.HasSubnets(n, wanted)))
            yield break;
        var nodes = state.Nodes.Values.Where(n => n.Status.State != NodeState.Down).ToList();
        foreach (var subnet in (wanted.Ipam?.Config ?? []).Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>())
        {
            var against = nodes.Select(n => (n.Description?.Hostname, Used: Against(n, subnet, wanted.Name)))
                .Where(a => a.Used is not null).ToList();
            if (against.Count == 0)
                continue;
            var named = against.Take(MaxNamed).Select(a => $"on {a.Hostname} it overlaps {a.Used!.By}");
            var more = against.Count > MaxNamed ? $"; the same on {against.Count - MaxNamed} more" : "";
            yield return (subnet, string.Join("; ", named) + more, nodes.Count - against.Count);
        }
    }
}
