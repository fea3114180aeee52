using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Worker.Network;

namespace Orchestrator.Daemon.Settings;

/// <summary>The addresses and the MTU of the default network, as the operator wrote them.</summary>
public sealed record DefaultNetworkOptions
{
    private const int WidestPrefix = 8;
    private const int NarrowestPrefix = 30;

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
        new("--bridge", "bridge", SettingKind.Text, "Bridge of the default network; an existing one keeps its address",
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

    /// <summary>0: the uplink's.</summary>
    public int Mtu { get; init; }

    /// <summary>Null: the host chooses one.</summary>
    internal Subnet? Subnet => (Read(BridgeAddress), Read(Range)) switch
    {
        ({ } bridge, var range) => bridge with { Range = range?.Prefix },
        (null, { } range) => range with { Gateway = FirstHost(range.Prefix) },
        _ => null,
    };

    /// <param name="bridgeName">Null: orch names the bridge.</param>
    internal IEnumerable<Problem> Check(string? bridgeName)
    {
        var (bridge, range) = (Read(BridgeAddress), Read(Range));
        var sizes = $"a prefix length from {WidestPrefix} to {NarrowestPrefix}";
        if (BridgeAddress.Length > 0 && (bridge is null || bridge.Gateway.Equals(bridge.Prefix.BaseAddress)))
            yield return new("--bip", $"'{BridgeAddress}' is not a host's IPv4 address with {sizes}, such as 172.30.0.1/16");
        if (Range.Length > 0 && range is null)
            yield return new("--fixed-cidr", $"'{Range}' is not an IPv4 range with {sizes}, such as 172.30.1.0/24");
        if (bridge is not null && range is not null
            && (range.Prefix.PrefixLength < bridge.Prefix.PrefixLength || !bridge.Prefix.Contains(range.Prefix.BaseAddress)))
            yield return new("--fixed-cidr", $"'{Range}' is not a part of {bridge.Prefix}, the subnet of bip");
        if (Mtu != 0 && NetworkMtu.Problem(Mtu.ToString(CultureInfo.InvariantCulture)) is { } wrong)
            yield return new("--mtu", wrong);
        if (bridgeName == "none")
            yield return new("--bridge", "orch always creates the default network, because tasks without another network use it");
        else if (bridgeName is not null && BridgeSettings.CheckName(bridgeName) is { } invalid)
            yield return new("--bridge", invalid);
        else if (bridgeName is not null && Range.Length > 0 && BridgeAddress.Length == 0)
            yield return new("--fixed-cidr", $"on the bridge {bridgeName} a range needs the bridge's address: give it with bip");
    }

    /// <summary>Reads <c>ADDRESS/LENGTH</c> as a subnet with that address as its gateway.</summary>
    private static Subnet? Read(string text) =>
        IpSubnet.FromHostAddress(text) is { PrefixLength: >= WidestPrefix and <= NarrowestPrefix } subnet
        && AddressText.TryRead(text.Split('/')[0], out var address) && address.AddressFamily == AddressFamily.InterNetwork
            ? new(IPNetwork.Parse(subnet.ToString()), address)
            : null;

    private static IPAddress FirstHost(IPNetwork prefix)
    {
        var bytes = prefix.BaseAddress.GetAddressBytes();
        bytes[^1]++;
        return new(bytes);
    }
}
