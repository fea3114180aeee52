using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Daemon.Settings;

/// <summary>The addresses and the MTU of the default network, as the operator wrote them.</summary>
public sealed record DefaultNetworkOptions
{
    private static readonly IPNetwork LinkLocalSubnet = IPNetwork.Parse("fe80::/64");

    internal static ImmutableArray<DaemonSetting> Settings { get; } =
    [
        new("--bip", "bip", SettingKind.Text, "Address and prefix length of the default network's bridge (such as 172.30.0.1/16)",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { BridgeAddress = v[0] } })
        {
            HelpName = "cidr",
        },
        new("--fixed-cidr", "fixed-cidr", SettingKind.Text, "Range from which the containers of the default network get their addresses",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { Range = v[0] } })
        {
            HelpName = "cidr",
        },
        new("--ipv6", "ipv6", SettingKind.Switch, "Give the default network IPv6 addresses too, and open all published ports to IPv6",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { HasIpv6 = v[0] == "true" } }),
        new("--bip6", "bip6", SettingKind.Text, "With ipv6: IPv6 address and prefix length of the default network's bridge",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { BridgeAddress6 = v[0] } })
        {
            HelpName = "cidr",
        },
        new("--fixed-cidr-v6", "fixed-cidr-v6", SettingKind.Text, "With ipv6: IPv6 range for the containers of the default network",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { Range6 = v[0] } })
        {
            HelpName = "cidr",
        },
        new("--default-gateway", "default-gateway", SettingKind.Text,
            "Default gateway of the default network's containers, in the subnet of bip (default: the bridge)",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { Router = v[0] } })
        {
            HelpName = "ip", IsLenient = true,
        },
        new("--default-gateway-v6", "default-gateway-v6", SettingKind.Text, "Default IPv6 gateway, in the subnet of bip6",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { Router6 = v[0] } })
        {
            HelpName = "ip", IsLenient = true,
        },
        new("--default-network-opt", "default-network-opts.bridge", SettingKind.Pairs, "Default options of new bridge networks",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { NetworkOpts = v } })
        {
            HelpName = "bridge=option=value", IsLenient = true,
        },
        new("--ip6tables", "ip6tables", SettingKind.Switch,
            "Masquerade the IPv6 addresses of local networks, and close them to other machines (default true)",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { OpensIpv6 = v[0] != "true" } }),
        new("--allow-direct-routing", "allow-direct-routing", SettingKind.Switch,
            "Let other machines reach the published ports of local networks at the containers' own addresses",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { AllowsDirectRouting = v[0] == "true" } }),
        new("--bridge", "bridge", SettingKind.Text, "Bridge of the default network; an existing bridge keeps its address",
            (o, v) => o with { DefaultBridge = o.DefaultBridge with { Name = v[0].Length > 0 ? v[0] : null } })
        {
            Alias = "-b", HelpName = "name",
        },
        new("--mtu", "mtu", SettingKind.Integer, "MTU of the default network (default: that of the host's uplink)",
            (o, v) => o with { DefaultNetwork = o.DefaultNetwork with { Mtu = int.Parse(v[0], CultureInfo.InvariantCulture) } })
        {
            HelpName = "int",
        },
    ];

    /// <summary>The bridge's own address with the length of the subnet's prefix; empty: not set.</summary>
    public string BridgeAddress { get; init; } = "";

    /// <summary>The part of the subnet for containers. Without <see cref="BridgeAddress"/> it is the subnet.</summary>
    public string Range { get; init; } = "";

    public bool HasIpv6 { get; init; }

    /// <summary>As <see cref="BridgeAddress"/>, for IPv6.</summary>
    public string BridgeAddress6 { get; init; } = "";

    /// <summary>As <see cref="Range"/>, for IPv6.</summary>
    public string Range6 { get; init; } = "";

    /// <summary>The containers' gateway; empty: the bridge.</summary>
    public string Router { get; init; } = "";

    /// <summary>As <see cref="Router"/>, for IPv6.</summary>
    public string Router6 { get; init; } = "";

    /// <summary>The options of other bridge networks, as <c>OPTION=VALUE</c>. A flag has <c>bridge=</c> before that.</summary>
    public IReadOnlyList<string> NetworkOpts { get; init; } = [];

    /// <summary>Whether <c>ip6tables</c> is off, which holds for all local networks.</summary>
    public bool OpensIpv6 { get; init; }

    public bool AllowsDirectRouting { get; init; }

    /// <summary>0: the uplink's.</summary>
    public int Mtu { get; init; }

    /// <summary>Null: the host chooses one.</summary>
    internal Subnet? Subnet => Join(Read(BridgeAddress, isV6: false), Read(Range, isV6: false));

    internal Subnet? Subnet6 => Join(Read(BridgeAddress6, isV6: true), Read(Range6, isV6: true));

    internal IReadOnlyList<IPAddress> Routers =>
        [.. new[] { Router, Router6 }.Select(text => InetAddress.Parse(text)?.ToIPAddress()).OfType<IPAddress>()];

    /// <summary>With a router, the containers' gateway is not the host, so <c>host-gateway</c> names the bridge.</summary>
    internal IReadOnlyList<string> HostGateways =>
        Routers.Count == 0 ? [] : [.. new[] { Subnet, HasIpv6 ? Subnet6 : null }.OfType<Subnet>().Select(s => s.Gateway.ToString())];

    internal NetworkDefaults NetworkDefaults => new(
        NetworkOpts.Select(text => (text.StartsWith("bridge=", StringComparison.Ordinal) ? text["bridge=".Length..] : text).Split('=', 2))
            .GroupBy(pair => pair[0], pair => pair.ElementAtOrDefault(1) ?? "", StringComparer.Ordinal)
            .ToDictionary(values => values.Key, values => values.Last(), StringComparer.Ordinal));

    internal RoutingSettings Routing => new() { OpensIpv6 = OpensIpv6, AllowsDirectRouting = AllowsDirectRouting, RelaysIpv6 = HasIpv6 };

    /// <param name="bridgeName">Null: orch names the bridge.</param>
    internal IEnumerable<Problem> Check(string? bridgeName)
    {
        foreach (var problem in CheckAddresses(BridgeAddress, Range, isV6: false)
            .Concat(CheckAddresses(BridgeAddress6, Range6, isV6: true)))
            yield return problem;
        if (Mtu != 0 && NetworkMtu.Problem(Mtu.ToString(CultureInfo.InvariantCulture)) is { } wrong)
            yield return new("--mtu", wrong);
        if (Router.Length > 0 && InetAddress.Parse(Router) is not { IsV6: false })
            yield return new("--default-gateway", $"'{Router}' is not an IPv4 address");
        if (Router6.Length > 0 && InetAddress.Parse(Router6) is not { IsV6: true })
            yield return new("--default-gateway-v6", $"'{Router6}' is not an IPv6 address");
        foreach (var problem in NetworkDefaults.Check())
            yield return new("--default-network-opt", problem);
        if (bridgeName == "none")
            yield return new("--bridge", "orch always creates the default network, because tasks without another network use it");
        else if (bridgeName is not null && BridgeSettings.CheckName(bridgeName) is { } invalid)
            yield return new("--bridge", invalid);
    }

    /// <summary>Fills in the addresses that an existing bridge has.</summary>
    /// <param name="bridgeName">Null: orch names the bridge.</param>
    internal DefaultNetworkOptions OnBridge(string? bridgeName) => bridgeName is null || (Range.Length == 0 && !HasIpv6)
        ? this
        : WithBridgeAddresses(
        [
            .. HostInterfaces.List().Where(link => link.Name == bridgeName)
                .SelectMany(link => link.GetIPProperties().UnicastAddresses)
                .Select(own => $"{new IPAddress(own.Address.GetAddressBytes())}/{own.PrefixLength}"), // without a link-local one's zone
        ]);

    /// <summary>
    /// A range without <c>bip</c> is a part of the bridge's subnet that contains it, and otherwise a subnet of its own. Without any
    /// IPv6 address in the settings, the network takes the bridge's. The link-local one that every link has counts only for a range in it.
    /// </summary>
    /// <param name="addresses">Those of the bridge, each as <c>ADDRESS/LENGTH</c>.</param>
    internal DefaultNetworkOptions WithBridgeAddresses(IReadOnlyList<string> addresses)
    {
        var candidates6 = addresses.Where(
            address => Range6.Length > 0 || (Read(address, isV6: true) is { } own && !LinkLocalSubnet.Contains(own.Gateway)));
        return this with
        {
            BridgeAddress = BridgeAddress.Length > 0 || Range.Length == 0 ? BridgeAddress : Find(addresses, Range, isV6: false),
            BridgeAddress6 = BridgeAddress6.Length > 0 ? BridgeAddress6 : Find(candidates6, Range6, isV6: true),
        };

        static string Find(IEnumerable<string> candidates, string range, bool isV6) =>
            candidates.FirstOrDefault(address => !CheckAddresses(address, range, isV6).Any()) ?? "";
    }

    private static IEnumerable<Problem> CheckAddresses(string bridgeText, string rangeText, bool isV6)
    {
        var (bridge, range) = (Read(bridgeText, isV6), Read(rangeText, isV6));
        var (bip, cidr, family, sizes) = isV6
            ? ("bip6", "--fixed-cidr-v6", "IPv6 unicast", "a prefix length from 8 to 126")
            : ("bip", "--fixed-cidr", "IPv4", "a prefix length from 8 to 30");
        var (host, part) = isV6 ? ("fd00:1::1/64", "fd00:1::/64") : ("172.30.0.1/16", "172.30.1.0/24");
        if (bridgeText.Length > 0 && (bridge is null || bridge.Gateway.Equals(bridge.Prefix.BaseAddress)))
            yield return new($"--{bip}", $"'{bridgeText}' is not a host's {family} address with {sizes}, such as {host}");
        if (rangeText.Length > 0 && range is null)
            yield return new(cidr, $"'{rangeText}' is not an {family} range with {sizes}, such as {part}");
        if (bridge is not null && range is not null && !IpSubnet.From(bridge.Prefix).Contains(IpSubnet.From(range.Prefix)))
            yield return new(cidr, $"'{rangeText}' is not within {bridge.Prefix}, the subnet of {bip}");
    }

    private static Subnet? Join(Subnet? bridge, Subnet? range) =>
        bridge is not null ? bridge with { Range = range?.Prefix }
        : range is not null
            ? new(range.Prefix, InetAddress.From(range.Prefix.BaseAddress).Plus(1).ToIPAddress()) { Range = range.Prefix }
            : null;

    /// <summary>Reads <c>ADDRESS/LENGTH</c> as a subnet with that address as its gateway.</summary>
    private static Subnet? Read(string text, bool isV6) =>
        IpSubnet.FromHostAddress(text) is { } subnet && subnet.IsV6 == isV6 && SubnetPlan.IsUsable(subnet.ToIPNetwork())
            ? new(subnet.ToIPNetwork(), InetAddress.ParseHost(text)!.Value.ToIPAddress())
            : null;
}
