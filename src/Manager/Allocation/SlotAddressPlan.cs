using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Gives a slot's next task the addresses that the slot keeps. A stable address is the one that the slot's task has when the setting
/// begins. The service records it, so it stays reserved while no task has it, until the slot is removed or has left the network.
/// </summary>
internal static class SlotAddressPlan
{
    /// <summary>Records the stable addresses of new slots, and releases the others.</summary>
    /// <param name="services">Services that are not being removed, in any order.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<Service> services, DateTimeOffset now) => new(
    [
        .. services.Where(s => !IsSettled(state, s)).OrderBy(s => s.Id)
            .Select(s => new SetSlotAddresses(s.Id, Wanted(state, s)) { At = now }),
    ]);

    internal static bool IsSettled(ClusterState state, Service service) =>
        Wanted(state, service).SequenceEqual(service.SlotAddresses ?? []);

    /// <summary>The address that the slot keeps on the network, or why the task cannot have it yet. Null: any free one will do.</summary>
    internal static (InetAddress? Address, string? Problem)? Choose(
        ClusterState state, ServiceTask task, NetworkAttachmentConfig attachment, AddressFamily family, AddressPools pools)
    {
        var named = KeptAddresses.Fixed(attachment, family);
        if ((named ?? FindStable(state, task, attachment, family)) is not { } text)
            return null;
        var network = state.Networks[new(attachment.Target)];
        var pool = pools.For(network);
        if (InetAddress.ParseHost(text) is not { } address || !pool.Subnets.Any(s => s.Contains(address)))
            return named is null ? null : (null, $"address {text} is outside the subnet of network {network.Name}");
        var own = state.Tasks.InSlot(task.ServiceId, SlotId.For(task))
            .RemoveAll(t => t.IsGone || !SharedAddresses.Has(t, network.Id, address));
        var inTheWay = own.FirstOrDefault(other => WouldRunBeside(state, task, other));

        // The task was created to start beside the old one before the addresses became stable. Each would wait for the other.
        if (named is null && inTheWay is { IsLive: true })
            return null;
        if (inTheWay is null && pool.IsHeldOnlyBy(address, own.Length))
            return (address, null);
        var holder = AddressHolders.Find(state, network, address)
            .FirstOrDefault(h => h.Task is { } other ? other.Id == inTheWay?.Id || !own.Contains(other) : h.Service is null);
        return (null, $"address {address} of network {network.Name} is in use by {holder?.Name ?? "another task"}");
    }

    /// <summary>A prepared task is started later, by the rules of its slot. A task on a node that is down is not waited for.</summary>
    private static bool WouldRunBeside(ClusterState state, ServiceTask task, ServiceTask other) => other.IsLive
        ? SharedAddresses.IsMeantToRun(other) && !task.AwaitsHandover
        : task.DesiredState == TaskState.Running && state.Nodes.GetValueOrDefault(other.NodeId) is { Status.State: not NodeState.Down };

    private static string? FindStable(ClusterState state, ServiceTask task, NetworkAttachmentConfig attachment, AddressFamily family)
    {
        if (!state.Services.TryGetValue(task.ServiceId, out var service)
            || !(KeptAddresses.AreStable(service.Spec) || KeepsMac(attachment)))
            return null;
        var (slot, network) = (SlotId.For(task), new NetworkId(attachment.Target));
        var recorded = service.SlotAddresses?.FirstOrDefault(
            a => SlotOf(a) == slot && a.NetworkId == network && NetworkFamilies.From(a.Addr) == family);
        return recorded?.Addr ?? FindPresent(state.Tasks.InSlot(service.Id, slot), network, family);
    }

    /// <summary>
    /// Other containers remember the MAC of a fixed IPv6 address, and the MAC follows from the IPv4 address. So that one is stable.
    /// </summary>
    private static bool KeepsMac(NetworkAttachmentConfig attachment) =>
        KeptAddresses.Fixed(attachment, AddressFamily.InterNetworkV6) is not null;

    /// <summary>The address of the task that stands for the slot: its newest live one, or else one that is still stopping.</summary>
    private static string? FindPresent(ImmutableArray<ServiceTask> slot, NetworkId network, AddressFamily family) =>
        slot.Where(t => !t.IsGone && t.DesiredState < TaskState.Remove).OrderBy(t => t.IsLive)
            .SelectMany(t => t.NetworksAttachments.Where(a => a.NetworkId == network)).SelectMany(a => a.Addresses)
            .LastOrDefault(address => NetworkFamilies.From(address) == family);

    private static List<SlotAddress> Wanted(ClusterState state, Service service)
    {
        var (areStable, attachments) = (KeptAddresses.AreStable(service.Spec), service.Spec.TaskTemplate.Networks);
        if (!areStable && !attachments.Any(KeepsMac))
            return [];

        // During an update the service may still have tasks on a network that its spec has left.
        var index = state.Tasks.IndexFor(service.Id);
        var stable = (
            from id in attachments.Select(n => new NetworkId(n.Target)).Union(index.ByNetwork.Keys).Order()
            let network = state.Networks.GetValueOrDefault(id)
            let attachment = attachments.FirstOrDefault(n => n.Target == id.Value)
            where network is { Ingress: false } && (areStable || (attachment is not null && KeepsMac(attachment)))
            from family in NetworkFamilies.From(network!)
            where attachment is null || KeptAddresses.Fixed(attachment, family) is null
            select (Network: network!, Family: family)).ToList();
        var recorded = (service.SlotAddresses ?? []).ToLookup(a => (SlotOf(a), a.NetworkId, NetworkFamilies.From(a.Addr)), a => a.Addr);
        return
        [
            .. from slot in index.Slots
               where ServiceTasks.IsHeld(slot.Value) && (slot.Key.Number > 0 || state.Nodes.ContainsKey(slot.Key.Node))
               from kept in stable
               let network = kept.Network
               let address = recorded[(slot.Key, network.Id, kept.Family)].FirstOrDefault(text => IsOn(network, text))
                   ?? FindPresent(slot.Value, network.Id, kept.Family)
               where address is not null
               select new SlotAddress
               {
                   Slot = slot.Key.Number, NodeId = slot.Key.Number > 0 ? null : slot.Key.Node, NetworkId = network.Id, Addr = address,
               },
        ];
    }

    /// <summary>A network without containers can move to another range.</summary>
    private static bool IsOn(Network network, string address) =>
        network.Ipam.Config.Any(config => IpSubnet.Parse(config.Subnet) == IpSubnet.FromHostAddress(address));

    private static SlotId SlotOf(SlotAddress address) => new(address.Slot, address.NodeId ?? default);
}
