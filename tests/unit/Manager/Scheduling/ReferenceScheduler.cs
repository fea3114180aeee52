using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary>The scheduler's rules without indexes, groups or caches: every filter for every task on every node.</summary>
/// <param name="tasks">The tasks that count.</param>
internal sealed class ReferenceScheduler(ClusterState state, IEnumerable<ServiceTask> tasks)
{
    private readonly Dictionary<NodeId, List<ServiceTask>> onNode =
        state.Nodes.Keys.ToDictionary(id => id, id => tasks.Where(t => t.NodeId == id).ToList());

    /// <summary>The services whose tasks that are being replaced no longer count: those that have had a choice of nodes.</summary>
    private readonly HashSet<ServiceId> discounted = [];

    /// <summary>For each task in the order of its turn: its node, or the reason why it has none.</summary>
    internal IEnumerable<(ServiceTask Task, NodeId? Node, string? Reason)> Place(IEnumerable<ServiceTask> waiting, DateTimeOffset now)
    {
        foreach (var (task, pin) in waiting.Select(t => (Task: t, Pin: VolumeAffinity.Find(state, t, now))).OrderBy(t => t.Pin is null)
            .ThenBy(t => t.Task.CreatedAt).ThenBy(t => t.Task.ServiceId).ThenBy(t => t.Task.Slot).ThenBy(t => t.Task.Id))
        {
            var only = pin?.Node ?? task.NodeId;
            var verdicts = state.Nodes.Values.Where(n => string.IsNullOrEmpty(only.Value) || n.Id == only)
                .ToLookup(n => FindRefusal(task, n));
            if (string.IsNullOrEmpty(only.Value))
                discounted.Add(task.ServiceId);
            var best = Emptiest(task, [.. verdicts[-1]])
                .OrderBy(n => Staying(n, task.ServiceId)).ThenBy(n => Staying(n, null)).FirstOrDefault();
            if (best is not null)
                onNode[best.Id].Add(task with { Status = new() { State = TaskState.Assigned } });
            yield return (task, best?.Id, best is null ? Explain(task, verdicts, pin) : null);
        }
    }

    /// <summary>The position of the first filter that refuses the node, or -1.</summary>
    internal int FindRefusal(ServiceTask task, Node node)
    {
        var others = onNode[node.Id].Where(t => t.OccupiesNode).ToList();
        var networks = task.NetworksAttachments.Select(a => state.Networks.GetValueOrDefault(a.NetworkId)).OfType<Network>().ToList();
        bool[] passes =
        [
            node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active },
            Fits(r => r.NanoCpus) && Fits(r => r.MemoryBytes),
            true, // these tasks have no generic resources
            PlacementConstraint.AllHold(task.Spec.Placement, node),
            VolumeDrivers.PluginsOf(task.Spec).All(plugin => VolumeDrivers.Has(node.Description, plugin)),
            true, // these tasks have no shared folders
            true, // nor external volumes
            true, // nor cluster volumes
            NodeFit.HasPlatform(task.Spec.Placement?.Platforms ?? [], node),
            !others.SelectMany(t => t.HostPorts).Any(port => task.HostPorts.Any(port.ConflictsWith)),
            true, // these nodes are not behind NAT
            networks.TrueForAll(n => EncryptedNetworks.CanHave(state, node, n)),
            networks.TrueForAll(n => n.Ipam.Config.All(c => HostRanges.Against(node, IpSubnet.Parse(c.Subnet)!.Value) is null)
                || onNode[node.Id].Exists(t => t.RunningSince is not null && t.NetworksAttachments.Any(a => a.NetworkId == n.Id))),
            task.Spec.Placement?.MaxReplicas is not ({ } max and > 0) || (ulong)Live(node, task.ServiceId) < max,
        ];
        return Array.IndexOf(passes, false);

        bool Fits(Func<ResourceAmounts, long> amount) => amount(Reserved(task)) == 0
            || others.Append(task).Sum(t => amount(Reserved(t))) <= amount(node.Description?.Resources ?? new());
    }

    private static ResourceAmounts Reserved(ServiceTask task) => task.Spec.Resources?.Reservations ?? new();

    private static string GroupOf(Node node, PlacementPreference preference) =>
        NodeAttributes.Find(preference.Spread?.SpreadDescriptor ?? "") is { } key ? NodeAttributes.GetValue(node, key) ?? "" : "";

    private static string Explain(ServiceTask task, ILookup<int, Node> verdicts, VolumePin? pin)
    {
        var reasons = verdicts.OrderByDescending(v => v.Count()).ThenBy(v => v.Key)
            .Select(v => Filter.All[v.Key].Explain(task, [.. v])).ToList();
        if (pin is not null)
            reasons.Add(pin.Reason.Text);
        return reasons.Count == 0 ? "no suitable node" : $"no suitable node ({string.Join("; ", reasons)})";
    }

    private int Live(Node node, ServiceId? service) =>
        onNode[node.Id].Count(t => t.IsLive && t.OccupiesNode && (service is null || t.ServiceId == service));

    private int Staying(Node node, ServiceId? service) => Live(node, service) - state.Tasks.OnNode(node.Id).Count(t =>
        t.IsLive && t.OccupiesNode && (service is null || t.ServiceId == service) && discounted.Contains(t.ServiceId)
        && state.Tasks.InSlot(t.ServiceId, SlotId.For(t)).Last(other => other.IsLive).Id != t.Id);

    private List<Node> Emptiest(ServiceTask task, List<Node> nodes) =>
        (task.Spec.Placement?.Preferences ?? []).Aggregate(nodes, (left, preference) => left
            .GroupBy(n => GroupOf(n, preference))
            .OrderBy(g => g.Sum(n => Staying(n, task.ServiceId))).ThenBy(g => g.Min(n => Staying(n, null)))
            .ThenBy(g => g.Key, StringComparer.Ordinal).FirstOrDefault()?.ToList() ?? []);
}
