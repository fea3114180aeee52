using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>
/// Turns a network plugin's responses into a container's interface. A response that cannot be used is a <see cref="PluginException"/>.
/// </summary>
internal static class PluginResponsePlan
{
    private const string DefaultPrefix = "eth";

    /// <summary>The prefix length of a default route.</summary>
    private const int Everything = 0;

    /// <param name="mac">The MAC that the driver has been given; null: it may choose one.</param>
    internal static EndpointInfo Created(EndpointInfo endpoint, PhysicalAddress? mac, DriverInterface response)
    {
        if (response.Address.Length > 0 && endpoint.Address is null)
            endpoint = WithAddress(endpoint, response.Address);
        else if (response.Address.Length > 0 && response.Address.Split('/')[0] != endpoint.Address?.ToString())
            throw Refused($"the driver wants the address {response.Address}, but the container already has {endpoint.Address}");
        if (response.MacAddress.Length == 0)
            return endpoint with { Mac = mac ?? PhysicalAddress.None };
        if (!PhysicalAddress.TryParse(response.MacAddress, out var chosen))
            throw Refused($"the driver answered '{response.MacAddress}', which is not a MAC address");
        return mac is null || mac.Equals(chosen)
            ? endpoint with { Mac = chosen }
            : throw Refused($"the driver wants the MAC address {response.MacAddress}, but the container already has another");
    }

    internal static EndpointInfo Joined(EndpointInfo endpoint, DriverJoinResponse response)
    {
        if (response.InterfaceName is not { SrcName: { Length: > 0 } link } name)
            throw Refused("the driver named no interface for the container (InterfaceName.SrcName)");
        var prefix = string.IsNullOrEmpty(name.DstPrefix) ? DefaultPrefix : name.DstPrefix;
        if (!BridgeOptions.IsValidPrefix(prefix))
            throw Refused($"'{prefix}' cannot begin the name of an interface (InterfaceName.DstPrefix)");
        var routes = Routes(response);
        var gateway = string.IsNullOrEmpty(response.Gateway)
            ? routes.FirstOrDefault(IsDefault)?.NextHop
            : Address(response.Gateway, "Gateway");
        return endpoint with
        {
            HostLink = link,
            InterfaceName = endpoint.Number is null ? EndpointInfo.Name(endpoint.Index, prefix) : endpoint.InterfaceName,
            Gateway = gateway,
            Routes = [.. routes.Where(route => !IsDefault(route) || route.NextHop is null)],
            NeedsDefaultGateway = gateway is null && !response.DisableGatewayService && !routes.Any(IsDefault),
        };
    }

    private static EndpointInfo WithAddress(EndpointInfo endpoint, string text) => IpSubnet.FromHostAddress(text) is { IsV6: false } subnet
        ? endpoint with { Address = InetAddress.ParseHost(text)!.Value.ToIPAddress(), PrefixLength = subnet.ToIPNetwork().PrefixLength }
        : throw Refused($"the driver answered '{text}', which is not an IPv4 address such as 10.1.2.3/24 (Interface.Address)");

    /// <summary>Leaves out routes to IPv6 addresses: the container has none.</summary>
    private static ImmutableArray<PluginRoute> Routes(DriverJoinResponse response)
    {
        var routes = ImmutableArray.CreateBuilder<PluginRoute>();
        foreach (var route in (response.StaticRoutes ?? []).OfType<DriverRoute>())
        {
            if (!AddressText.TryReadNetwork(route.Destination, out var destination))
                throw Refused(
                    $"the driver wants a route to '{route.Destination}', which is not a range such as 10.1.2.0/24 (StaticRoutes)");
            if (destination.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
                routes.Add(new(destination, route.RouteType == 1 ? null : Address(route.NextHop, "StaticRoutes.NextHop")));
        }

        return routes.ToImmutable();
    }

    private static bool IsDefault(PluginRoute route) => route.Destination.PrefixLength == Everything;

    private static IPAddress Address(string? text, string member) =>
        AddressText.TryRead(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork
        ? address
        : throw Refused($"the driver answered '{text}', which is not an IPv4 address ({member})");

    private static PluginException Refused(string message) => new(PluginFault.Refused, message);
}
