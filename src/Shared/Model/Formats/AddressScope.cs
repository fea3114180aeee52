using System.Net;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Distinguishes private addresses from those of the internet.</summary>
public static class AddressScope
{
    /// <summary>With the range of carrier-grade NAT, which VPNs such as Tailscale use.</summary>
    public static IReadOnlyList<IPNetwork> PrivateRanges { get; } =
    [
        .. "10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.168.0.0/16 ::1/128 fc00::/7 fe80::/10".Split(' ')
            .Select(range => IPNetwork.Parse(range)),
    ];

    public static bool IsPrivate(IPAddress address) => PrivateRanges.Any(range => range.Contains(address));

    /// <summary>The node's tunnels end at a public address.</summary>
    public static bool HasPublicDataPath(Node node) =>
        AddressText.TryRead(node.DataPathAddr ?? node.Status.Addr ?? "", out var address) && !IsPrivate(address);
}
