using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network;

/// <summary>Reads the options of a local network, which have Docker's names.</summary>
internal static class BridgeOptions
{
    internal const string Name = Prefix + "name";

    private const string Prefix = "com.docker.network.bridge.";
    private const string Icc = Prefix + "enable_icc";
    private const string Masquerade = Prefix + "enable_ip_masquerade";
    private const string InhibitIpv4 = Prefix + "inhibit_ipv4";
    private const string HostAddress = Prefix + "host_binding_ipv4";
    private const string DefaultBridge = Prefix + "default_bridge";
    private const string Ipv4Mode = Prefix + "gateway_mode_ipv4";
    private const string Ipv6Mode = Prefix + "gateway_mode_ipv6";
    private const string Ipv4Source = "com.docker.network.host_ipv4";
    private const string Ipv6Source = "com.docker.network.host_ipv6";
    private const string TrustedLinks = Prefix + "trusted_host_interfaces";
    private const string InterfacePrefix = "com.docker.network.container_iface_prefix";

    private const int MaxNameLength = InterfaceNames.MaxLength;
    private const int MaxNumberLength = 2;

    private static readonly string[] Supported =
    [
        Name, Icc, Masquerade, HostAddress, Ipv4Mode, Ipv6Mode, Ipv4Source, Ipv6Source, TrustedLinks, InhibitIpv4,
        InterfacePrefix, NetworkMtu.Option,
    ];

    private static readonly string[] True = ["1", "t", "T", "TRUE", "true", "True"];
    private static readonly string[] False = ["0", "f", "F", "FALSE", "false", "False"];

    internal static BridgeSettings Read(IReadOnlyDictionary<string, string> options, List<Problem> problems)
    {
        foreach (var (option, value) in options)
        {
            if (Validate(option, value) is { } why)
                problems.Add(new Problem($"Options.{option}", why));
        }

        return new BridgeSettings
        {
            Name = Given(Name),
            Isolated = False.Contains(Given(Icc)),
            KeepsSources = False.Contains(Given(Masquerade)),
            InhibitsIpv4 = True.Contains(Given(InhibitIpv4)),
            Ipv4Mode = ModeOf(Given(Ipv4Mode)) ?? GatewayMode.Nat,
            Ipv6Mode = ModeOf(Given(Ipv6Mode)) ?? GatewayMode.Nat,
            Ipv4Source = InetAddress.Parse(Given(Ipv4Source))?.ToIPAddress(),
            Ipv6Source = InetAddress.Parse(Given(Ipv6Source))?.ToIPAddress(),
            TrustedLinks = Given(TrustedLinks),
            HostAddress = AddressText.TryRead(Given(HostAddress) ?? "", out var address) && !address.Equals(IPAddress.Any) ? address : null,
            InterfacePrefix = Given(InterfacePrefix),
        };

        string? Given(string option) => options.GetValueOrDefault(option) is { Length: > 0 } value ? value : null;
    }

    internal static string? Validate(string option, string value) => option switch
    {
        NetworkMtu.Option => NetworkMtu.Problem(value),
        Name => value.Length == 0 || InterfaceNames.IsValid(value, MaxNameLength)
            ? null
            : $"'{value}' is not a name for an interface: use 1 to {MaxNameLength} characters without '/', ':' and spaces",
        Icc or Masquerade or InhibitIpv4 => Switch(value),
        HostAddress => InetAddress.Parse(value) is null ? $"'{value}' is not an IP address of this host" : null,
        Ipv4Source => InetAddress.Parse(value) is { IsV6: false, IsAny: false } ? null : $"'{value}' is not an IPv4 address of this host",
        Ipv6Source => InetAddress.Parse(value) is { IsV6: true, IsAny: false } ? null : $"'{value}' is not an IPv6 address of this host",
        TrustedLinks => value.Length == 0 || value.Split(':').All(link => InterfaceNames.IsValid(link, MaxNameLength))
            ? null
            : $"'{value}' is not a list of interfaces such as eth1:wg0",
        InterfacePrefix => IsValidPrefix(value)
            ? null
            : $"'{value}' cannot begin the name of an interface: use 1 to {MaxNameLength - MaxNumberLength} characters, of which the last is not a digit",
        DefaultBridge => Switch(value)
            ?? (True.Contains(value) ? "the default network is 'bridge', and no other can take its place: leave the option out" : null),
        Ipv4Mode or Ipv6Mode =>
            ModeOf(value) is null ? $"the mode '{value}' is not supported: use nat, routed, nat-unprotected or isolated" : null,
        _ => "this option is not supported; supported are " + string.Join(", ", Supported),
    };

    /// <summary>Whether a name of an interface can consist of this text and a number.</summary>
    internal static bool IsValidPrefix(string prefix) =>
        InterfaceNames.IsValid(prefix, MaxNameLength - MaxNumberLength) && !char.IsAsciiDigit(prefix[^1]);

    private static GatewayMode? ModeOf(string? value) => value switch
    {
        null or "" or "nat" => GatewayMode.Nat,
        "isolated" => GatewayMode.Isolated,
        "routed" => GatewayMode.Routed,
        "nat-unprotected" => GatewayMode.NatUnprotected,
        _ => null,
    };

    private static string? Switch(string value) =>
        True.Contains(value) || False.Contains(value) ? null : $"'{value}' is neither true nor false";
}
