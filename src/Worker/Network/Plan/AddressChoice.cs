using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Chooses the addresses of a container's interface.</summary>
internal static class AddressChoice
{
    /// <param name="index">The interface's number.</param>
    /// <param name="holder">Describes the container that has an address, for the error message.</param>
    /// <returns>The interface, and the network's pool without the addresses.</returns>
    /// <exception cref="NetworkException">The network has no free address, or the requested one cannot be used.</exception>
    internal static (LocalAddressPool Pool, EndpointInfo Endpoint) Choose(
        string hostname, EndpointRequest wanted, NetworkState network, int index, Func<IPAddress, string> holder)
    {
        var (pool, address) = Take(hostname, AddressFamily.InterNetwork, wanted.Address, network, holder);
        IPAddress? address6 = null;
        if (!wanted.SkipsIpv6)
            (pool, address6) = Take(hostname, AddressFamily.InterNetworkV6, wanted.Address6, network with { Pool = pool }, holder);

        // A requested address comes back with the next container, so its MAC has to stay the same.
        var first = wanted.Address ?? (wanted.Address6 is null ? null : address6) ?? address ?? address6;
        if (first is null && !network.Network.HasNullIpam)
            throw new NetworkException(
                $"container {hostname}: its sysctls switch IPv6 off, and network {network.Network.Name} has no IPv4 subnet");
        var (subnet, subnet6) = (address is null ? null : network.SubnetOf(address), address6 is null ? null : network.SubnetOf(address6));
        var hasGateway = network.Network is not { Macvlan: not null, Internal: true };
        return (pool, new()
        {
            NetworkId = wanted.NetworkId,
            InterfaceName = wanted.InterfaceName ?? EndpointInfo.Name(index, network.Network.Bridge.InterfacePrefix),
            Number = wanted.InterfaceName is null ? null : index,
            Sysctls = wanted.Sysctls,
            IsMacvlan = network.Network.Macvlan is not null,
            Address = address,
            PrefixLength = subnet?.Prefix.PrefixLength ?? 0,
            Gateway = hasGateway ? subnet?.NextHop : null,
            Address6 = address6,
            PrefixLength6 = subnet6?.Prefix.PrefixLength ?? 0,
            // A link-local source is never forwarded.
            Gateway6 = hasGateway && address6 is { IsIPv6LinkLocal: false } ? subnet6?.NextHop : null,
            Mac = wanted.Mac ?? (first is null ? PhysicalAddress.None : LinkNames.Mac(first)),
            LinkLocal = wanted.LinkLocal,
            HoldId = wanted.HoldId,
            IsGatewayOnly = wanted.IsGatewayOnly,
        });
    }

    private static (LocalAddressPool Pool, IPAddress? Address) Take(
        string hostname, AddressFamily family, IPAddress? wanted, NetworkState network, Func<IPAddress, string> holder)
    {
        if (wanted is not { } address)
        {
            if (!network.Network.Has(family))
                return (network.Pool, null);
            var (pool, free) = network.Pool.Allocate(family) ?? throw new NetworkException(
                $"no available {NetworkFamilies.Name(family)} addresses: network {network.Network.Name} has no free address left in "
                + string.Join(" and ", network.Network.SubnetsOf(family).Select(subnet => subnet.Range ?? subnet.Prefix)));
            return (pool, free);
        }

        if (network.Network.HasNullIpam)
            throw new NetworkException(
                $"container {hostname}: network {network.Network.Name} has the address driver null, so it cannot give {address}");
        if (address.AddressFamily != family || !network.Pool.Contains(address))
            throw new NetworkException(
                $"container {hostname}: address {address} is not a host address of {network.Ranges} (network {network.Network.Name})");
        if (network.SubnetOf(address) is var subnet && (address.Equals(subnet.Gateway) || address.Equals(subnet.Router)))
            throw new NetworkException($"container {hostname}: address {address} is the gateway of network {network.Network.Name}");
        if (network.Pool.IsUsed(address))
            throw new NetworkException($"address {address} of network {network.Network.Name} is in use by {holder(address)}");
        return (network.Pool.Reserve(address), address);
    }
}
