using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// Names on the host, derived from the instance id so that instances do not conflict. A link name has at most 15 characters.
/// </summary>
internal readonly record struct LinkNames(string InstanceId)
{
    /// <summary>The beginning of the link names of every instance on the host.</summary>
    internal const string Common = "or";

    private const string CommonAlias = "orch network ";
    private const int PrefixLength = 8;

    internal string Table => $"orch-{InstanceId}";

    /// <summary>The beginning of every link name of this instance.</summary>
    internal string Prefix => $"{Common}{InstanceId}";

    internal string BridgePrefix => Prefix + "b";

    internal string VethPrefix => Prefix + "v";

    /// <summary>Whether the link is the host's end of a container's interface, of any instance.</summary>
    internal static bool IsVeth(string link) => IsOf(link, 'v');

    /// <summary>Whether the link is the bridge of a network, of any instance.</summary>
    internal static bool IsBridge(string link) => IsOf(link, 'b');

    /// <summary>The beginning of the names of all links of the instance that the link belongs to.</summary>
    internal static string PrefixOf(string link) => link[..PrefixLength];

    internal string WireGuardTable => Table + "-wireguard";

    internal string FloatingTable => Table + "-floating";

    internal string DeniedTable => Table + "-denied";

    /// <summary>Marks the rules for frames that stay on a bridge, in other programs' tables.</summary>
    internal string BridgedComment => Table + "-bridged";

    internal string WireGuardPrefix => Prefix + "w";

    /// <summary>The WireGuard link on this UDP port.</summary>
    internal string WireGuard(int port) => WireGuardPrefix + port.ToString(CultureInfo.InvariantCulture);

    internal bool IsWireGuard(string link) => link.StartsWith(WireGuardPrefix, StringComparison.Ordinal);

    internal string TunnelPrefix => Prefix + "x";

    /// <summary>The VXLAN device with this ID. The name contains the ID, whose 24 bits are six hex digits.</summary>
    internal string Tunnel(int vxlan) => TunnelPrefix + vxlan.ToString("x6", CultureInfo.InvariantCulture);

    /// <summary>The VXLAN ID in a tunnel's name; null: the link is not a tunnel of this instance.</summary>
    internal int? VxlanOf(string link) => link.StartsWith(TunnelPrefix, StringComparison.Ordinal)
        && int.TryParse(link.AsSpan(TunnelPrefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : null;

    internal string Bridge(string networkId) => BridgePrefix + Digest(networkId)[..6];

    internal string Bridge(HostNetwork network) => network.Bridge.Name ?? Bridge(network.Id);

    /// <summary>Marks a bridge that this instance has made, whatever its name.</summary>
    internal string Alias(HostNetwork network) => $"{CommonAlias}{network.Name} of {Table}";

    /// <summary>Whether this instance has made the link.</summary>
    internal bool IsOwn(string link, string alias) =>
        link.StartsWith(Prefix, StringComparison.Ordinal)
            || (IsOfAny(link, alias) && alias.EndsWith($" of {Table}", StringComparison.Ordinal));

    /// <summary>Whether any instance on the host has made the link.</summary>
    internal static bool IsOfAny(string link, string alias) =>
        HasInstancePrefix(link) || alias.StartsWith(CommonAlias, StringComparison.Ordinal);

    /// <summary>The host's end of a container's n-th interface.</summary>
    internal string Veth(string sandboxId, int index) => VethPrefix + Digest($"{sandboxId}/{index}")[..6];

    /// <summary>
    /// A MAC derived from the address, like Docker's 02:42…: the next container with the address has the same MAC, so other containers'
    /// ARP entries stay valid. An IPv6 address does not fit, so its MAC has 40 bits of its hash.
    /// </summary>
    internal static PhysicalAddress Mac(IPAddress address)
    {
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            return new PhysicalAddress([0x06, .. SHA256.HashData(address.GetAddressBytes()).AsSpan(0, 5)]);
        Span<byte> mac = [0x02, 0x42, 0, 0, 0, 0];
        address.TryWriteBytes(mac[2..], out _);
        return new PhysicalAddress(mac.ToArray());
    }

    /// <summary>The IPv4 address that a MAC was made from.</summary>
    internal static IPAddress AddressOf(PhysicalAddress mac) => new(mac.GetAddressBytes().AsSpan(2));

    private static bool IsOf(string link, char kind) =>
        link.Length == 15 && HasInstancePrefix(link) && link[PrefixLength] == kind;

    /// <summary><see cref="Common"/> alone is not enough: <c>orange0</c> is a link of somebody else.</summary>
    private static bool HasInstancePrefix(string link) => link.Length > PrefixLength
        && link.StartsWith(Common, StringComparison.Ordinal) && link[Common.Length..PrefixLength].All(char.IsAsciiHexDigitLower);

    private static string Digest(string text)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), hash);
        return (BinaryPrimitives.ReadUInt32BigEndian(hash) >> 8).ToString("x6");
    }
}
