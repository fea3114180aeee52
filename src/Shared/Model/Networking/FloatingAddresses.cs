using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Networking;

/// <summary>Addresses on the LAN that one living node at a time holds.</summary>
public sealed record FloatingConfig
{
    /// <summary>At most one of each family.</summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];

    /// <summary>Returns every problem that the addresses have on any LAN.</summary>
    public IEnumerable<Problem> Check(string where)
    {
        var families = new HashSet<AddressFamily>();
        foreach (var text in Addresses)
        {
            var shown = ControlCharacters.Escape(text ?? "");
            if (!AddressText.TryRead(text, out var address))
                yield return new(where, $"'{shown}' is not an IP address without a prefix length, such as 192.168.1.50");
            else if (!IsUnicast(address))
                yield return new(where, $"{shown} cannot be the address of a machine on a LAN");
            else if (address.ToString() != text)
                yield return new(where, $"write {shown} as {address}");
            else if (!families.Add(address.AddressFamily))
                yield return new(where, $"{shown} is the second address of its family: a cluster has one for IPv4, and one for IPv6");
        }
    }

    private static bool IsUnicast(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork
        ? address.GetAddressBytes()[0] is not (0 or 127 or >= 224)
        : address is { IsIPv6Multicast: false, IsIPv6LinkLocal: false, ScopeId: 0 } && address.GetAddressBytes()[0] != 0;
}

/// <summary>A floating address for which a node takes part in the election.</summary>
/// <param name="IsHeld">The node has the address now.</param>
public sealed record NodeFloatingAddress(string Address, bool IsHeld)
{
    /// <summary>Null if the node does not take part. The last report of a node that is down does not count.</summary>
    public static NodeFloatingAddress? Find(Node? node, string address) => ListOf(node).FirstOrDefault(own => own.Address == address);

    public static IReadOnlyList<NodeFloatingAddress> ListOf(Node? node) =>
        node is { Status.State: not NodeState.Down, Description: { } about }
            ? [.. about.FloatingAddresses.OfType<NodeFloatingAddress>()] // a node may send null entries
            : [];
}

/// <summary>A node's observation of an address that is to become a floating one.</summary>
public sealed record FloatingProbe
{
    public const string NodeRoute = "/orch/floating-address/node";

    public required string Hostname { get; init; }

    /// <summary>The node has an address on the same subnet.</summary>
    public bool IsOnSubnet { get; init; }

    /// <summary>The reason why no node may hold the address.</summary>
    public string? Conflict { get; init; }

    /// <summary>The reason why this node cannot hold it, or has not responded.</summary>
    public string? Failure { get; init; }
}
