using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Networking;

/// <summary>Something that has an address of a network.</summary>
/// <param name="Name">As a message names it: <c>task web.1.x7…</c>.</param>
internal sealed record AddressHolder(string Name)
{
    /// <summary>The service whose task has the address, or that has reserved it for a slot.</summary>
    internal ServiceId? Service { get; init; }

    internal ServiceTask? Task { get; init; }

    /// <summary>It is being stopped or removed, so the address will be free.</summary>
    internal bool IsLeaving { get; init; }
}

/// <summary>
/// Finds the holders of an address. No index leads from an address to them, so it searches, but only where an index shows that there is
/// one. It is for the message of a refusal.
/// </summary>
internal static class AddressHolders
{
    internal static IEnumerable<AddressHolder> Find(ClusterState state, Network network, InetAddress address)
    {
        if (network.Ipam.Config.Any(config => IsOfNetwork(config, address)))
            yield return new("the network itself");
        foreach (var attachment in state.Attachments.Values.Where(a => a.Container.NetworkId == network.Id && a.Given.ToList().Any(IsIt)))
            yield return new(attachment.Describe(state.Nodes));
        var index = state.ServiceIndex.Endpoints;
        foreach (var service in ServicesIfIn(index.VirtualAddresses))
        {
            if (service.Endpoint.VirtualIps.Any(v => v.NetworkId == network.Id && IsIt(v.Addr)))
                yield return new($"service {service.Spec.Name}") { IsLeaving = service.PendingDelete };
        }

        var users = state.Tasks.ByService.Where(s => s.Value.ByNetwork.ContainsKey(network.Id)).Select(s => s.Key);
        foreach (var task in state.Tasks.IndexFor(network.Id).Held.Contains(address.Number) ? users.SelectMany(state.Tasks.OfService) : [])
        {
            if (!task.IsGone && SharedAddresses.Has(task, network.Id, address))
                yield return new($"task {task.Name ?? task.Id.Value}") { Service = task.ServiceId, Task = task, IsLeaving = !task.IsLive };
        }

        foreach (var service in ServicesIfIn(index.Reserved))
        {
            if (ServiceEndpoints.ReservedBy(service).Contains((network.Id, address)))
                yield return new($"a slot of service {service.Spec.Name}") { Service = service.Id };
        }

        bool IsIt(string text) => InetAddress.ParseHost(text) == address;

        IEnumerable<Service> ServicesIfIn(BTreeMap<NetworkId, NumberSet> addresses) =>
            addresses.GetValueOrDefault(network.Id)?.Contains(address.Number) == true ? state.Services.Values : [];
    }

    /// <summary>A subnet that names no gateway yet gets its first host address for that.</summary>
    private static bool IsOfNetwork(IpamConfig config, InetAddress address) => IpSubnet.Parse(config.Subnet) is { } subnet
        && ((subnet.Contains(address) && !subnet.IsHost(address))
            || address == (InetAddress.Parse(config.Gateway) ?? subnet.Address.Plus(1))
            || (config.AuxiliaryAddresses?.Values ?? []).Any(text => InetAddress.Parse(text) == address));
}
