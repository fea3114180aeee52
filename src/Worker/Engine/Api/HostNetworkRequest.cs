using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Turns a request for a local network into the network to create. Pure.</summary>
internal static class HostNetworkRequest
{
    private const string Bridge = "bridge";

    /// <summary>Docker's own drivers that orch does not have. No plugin has these names.</summary>
    private static readonly string[] Absent = ["ipvlan", "host", "null", "none"];

    internal static HostNetwork Plan(string id, NetworkCreateRequest request, List<Problem> problems)
    {
        var driver = string.IsNullOrEmpty(request.Driver) ? Bridge : request.Driver;
        // A configuration-only network names no driver, so its options decide.
        if (request.ConfigOnly && driver == Bridge && request.Options.Keys.Any(key => key is MacvlanOptions.Parent or MacvlanOptions.Mode))
            driver = MacvlanOptions.Driver;
        var isOfPlugin = driver is not (Bridge or MacvlanOptions.Driver) && !Absent.Contains(driver);
        if (Absent.Contains(driver))
            problems.Add(
                new Problem("Driver", $"network driver '{driver}' is not supported: use bridge, macvlan, a plugin, or overlay in a cluster"));
        if (request.Scope is not (null or "" or "local"))
            problems.Add(new Problem("Scope", $"a network of this host has scope local, not '{request.Scope}'"));
        if (request.Ingress)
            problems.Add(
                new Problem("Ingress", "a network of this host cannot carry the cluster's published ports: use the driver overlay"));
        var subnets = Subnets(request.Ipam, problems);
        var (ipv4, ipv6) = RequestedFamilies.Read(request, subnets, problems);
        if (ipv6 && (isOfPlugin || !NetworkPlugins.IsOwn(request.Ipam?.Driver ?? "")))
            problems.Add(new Problem("EnableIPv6", "the networks of plugins have only IPv4"));
        if (request.Ipam is { Driver: NetworkPlugins.NullDriver } && !isOfPlugin && !request.ConfigOnly)
            problems.Add(new("IPAM.Driver", $"the address driver null is only for networks of plugins: the driver {driver} needs a subnet"));
        if (request.Ipam is { Driver: NetworkPlugins.NullDriver } && !subnets.IsEmpty)
            problems.Add(new("IPAM.Config", "the null ipam driver does not handle specific address pool requests: leave out --subnet"));
        var options = RequestedFamilies.OtherOptions(request);
        var macvlan = driver == MacvlanOptions.Driver ? Macvlan(options, problems) : null;
        var bridge = isOfPlugin || macvlan is not null ? new BridgeSettings() : BridgeOptions.Read(options, problems);
        if (!request.Internal && (bridge.Ipv4Mode == GatewayMode.Isolated || bridge.Ipv6Mode == GatewayMode.Isolated))
            problems.Add(new Problem("Internal", "the gateway mode isolated is only for an internal network: add --internal"));
        var network = new HostNetwork
        {
            Id = id,
            Name = request.Name,
            Driver = driver,
            Internal = request.Internal || macvlan is { Parent: null },
            Macvlan = macvlan,
            Mtu = isOfPlugin ? null : NetworkMtu.FromOptions(request.Options),
            Subnets = subnets,
            WantsIpv4 = ipv4 && ipv6,
            WantsIpv6 = ipv6,
            Bridge = bridge,
            Plugins = isOfPlugin || !NetworkPlugins.IsOwn(request.Ipam?.Driver ?? "")
                ? new() { Options = request.Options, Ipam = request.Ipam ?? new() }
                : null,
        };
        foreach (var subnet in subnets.Where(subnet => !subnet.HasGateway && NeedsGateway(network, subnet.Family)))
        {
            var at = request.Ipam!.Config.Index().First(c => AddressText.TryReadNetwork(c.Item.Subnet, out var p) && p == subnet.Prefix);
            problems.Add(new Problem($"IPAM.Config[{at.Index}].Subnet", $"{subnet.Prefix} has no address for a gateway: use a wider one, "
                + "or --internal with macvlan, inhibit_ipv4 or the gateway mode isolated"));
        }

        return network;
    }

    private static bool NeedsGateway(HostNetwork network, AddressFamily family) =>
        !network.Internal || network.Plugins is not null || (network.HasBridge && network.Bridge.HasAddress(family));

    private static MacvlanSettings Macvlan(IReadOnlyDictionary<string, string> options, List<Problem> problems)
    {
        foreach (var (option, value) in options)
        {
            if (MacvlanOptions.Problem(option, value) is { } reason)
                problems.Add(new Problem($"Options.{option}", reason));
        }

        return MacvlanSettings.From(options);
    }

    private static ImmutableArray<Subnet> Subnets(Ipam? ipam, List<Problem> problems)
    {
        if (ipam is null)
            return [];
        if (ipam.Config.Count > 1 && ipam.Config.Any(c => string.IsNullOrEmpty(c.Subnet)))
            problems.Add(new Problem("IPAM.Config", "each of several address ranges needs its subnet"));
        return [.. ipam.Config.Select((c, i) => Subnet(c, $"IPAM.Config[{i}]", problems)).OfType<Subnet>().OrderBy(s => s.Family)];
    }

    private static Subnet? Subnet(IpamConfig config, string where, List<Problem> problems)
    {
        if (config.Subnet is not { Length: > 0 } text)
        {
            if (!string.IsNullOrEmpty(config.Gateway) || !string.IsNullOrEmpty(config.IpRange)
                || config.AuxiliaryAddresses is { Count: > 0 })
                problems.Add(new Problem($"{where}.Subnet", "a gateway, a range and auxiliary addresses need their subnet"));
            return null;
        }

        if (!AddressText.TryReadNetwork(text, out var prefix) || prefix.PrefixLength > InetAddress.From(prefix.BaseAddress).Bits - 1)
        {
            problems.Add(
                new Problem($"{where}.Subnet", $"'{text}' is not a subnet such as 10.1.2.0/24 or fd00:1::/64, with room for two hosts"));
            return null;
        }

        var first = InetAddress.From(prefix.BaseAddress);
        var isPointToPoint = prefix.PrefixLength == first.Bits - 1 && string.IsNullOrEmpty(config.Gateway);
        if (first.IsV6 && SubnetPlan.Check(prefix, hasGateway: !isPointToPoint) is { } reason)
        {
            problems.Add(new Problem($"{where}.Subnet", $"'{text}' {reason}"));
            return null;
        }

        var reserved = Reserved(config, prefix, where, problems);
        var subnet = new Subnet(prefix, !isPointToPoint ? First(prefix, reserved) : first.IsV6 ? IPAddress.IPv6Any : IPAddress.Any)
        {
            Range = Range(config, prefix, where, problems), Reserved = reserved.IsEmpty ? null : reserved,
        };
        if (config.Gateway is not { Length: > 0 } gateway)
            return subnet;
        if (!TryReadIn(prefix, gateway, out var address))
            problems.Add(new Problem($"{where}.Gateway", $"'{gateway}' is not an address in {text}"));
        else if (reserved.Contains(address))
            problems.Add(new Problem($"{where}.AuxiliaryAddresses", $"{address} is the gateway"));
        else
            return subnet with { Gateway = address };
        return null;
    }

    private static IPNetwork? Range(IpamConfig config, IPNetwork prefix, string where, List<Problem> problems)
    {
        if (string.IsNullOrEmpty(config.IpRange))
            return null;
        if (AddressText.TryReadNetwork(config.IpRange, out var range) && range.PrefixLength >= prefix.PrefixLength
            && prefix.Contains(range.BaseAddress))
            return range;
        problems.Add(new Problem($"{where}.IPRange", $"'{config.IpRange}' is not a part of {prefix}"));
        return null;
    }

    private static ImmutableArray<IPAddress> Reserved(IpamConfig config, IPNetwork prefix, string where, List<Problem> problems)
    {
        var reserved = ImmutableArray.CreateBuilder<IPAddress>();
        foreach (var (name, text) in config.AuxiliaryAddresses ?? new Dictionary<string, string>())
        {
            if (TryReadIn(prefix, text, out var address))
                reserved.Add(address);
            else
                problems.Add(new Problem($"{where}.AuxiliaryAddresses.{name}", $"'{text}' is not an address in {prefix}"));
        }

        return reserved.ToImmutable();
    }

    private static bool TryReadIn(IPNetwork prefix, string text, [NotNullWhen(true)] out IPAddress? address)
    {
        address = InetAddress.Parse(text)?.ToIPAddress();
        return address is not null && prefix.Contains(address);
    }

    /// <summary>The first address of a host that is not reserved.</summary>
    private static IPAddress First(IPNetwork prefix, ImmutableArray<IPAddress> reserved)
    {
        var address = InetAddress.From(prefix.BaseAddress).Plus(1);
        while (reserved.Contains(address.ToIPAddress()))
            address = address.Plus(1);
        return address.ToIPAddress();
    }
}
