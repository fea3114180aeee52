using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Chooses the address of a container's interface.</summary>
internal static class AddressChoice
{
    /// <param name="index">The interface's number.</param>
    /// <param name="holder">Describes the container that has an address, for the error message.</param>
    /// <returns>The interface, and the network's pool without the address.</returns>
    /// <exception cref="NetworkException">The network has no free address, or the requested one cannot be used.</exception>
    internal static (LocalAddressPool Pool, EndpointInfo Endpoint) Choose(
        string hostname, EndpointRequest wanted, NetworkState network, int index, Func<IPAddress, string> holder)
    {
        var (pool, address) = Take(hostname, wanted, network, holder);
        var subnet = network.SubnetOf(address);
        return (pool, new()
        {
            NetworkId = wanted.NetworkId,
            InterfaceName = EndpointInfo.Name(index, network.Network.Bridge.InterfacePrefix),
            Address = address,
            PrefixLength = subnet.Prefix.PrefixLength,
            Gateway = subnet.Gateway,
            Mac = wanted.Mac ?? LinkNames.Mac(address),
            LinkLocal = wanted.LinkLocal,
            HoldId = wanted.HoldId,
            IsGatewayOnly = wanted.IsGatewayOnly,
        });
    }

    private static (LocalAddressPool Pool, IPAddress Address) Take(
        string hostname, EndpointRequest wanted, NetworkState network, Func<IPAddress, string> holder)
    {
        if (wanted.Address is not { } address)
        {
            return network.Pool.Allocate()
                ?? throw new NetworkException($"network {network.Network.Name} has no free address left in {network.Ranges}");
        }

        if (address.AddressFamily != AddressFamily.InterNetwork || !network.Pool.Contains(address))
            throw new NetworkException(
                $"container {hostname}: address {address} is not a host address of {network.Ranges} (network {network.Network.Name})");
        if (address.Equals(network.SubnetOf(address).Gateway))
            throw new NetworkException($"container {hostname}: address {address} is the gateway of network {network.Network.Name}");
        if (network.Pool.IsUsed(address))
            throw new NetworkException($"address {address} of network {network.Network.Name} is in use by {holder(address)}");
        return (network.Pool.Reserve(address), address);
    }
}
