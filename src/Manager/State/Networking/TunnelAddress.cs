using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Networking;

/// <summary>Decides by which number the other nodes know a node's tasks, and where they send their packets.</summary>
internal static class TunnelAddress
{
    /// <summary>The node's number; null if it has no tunnels.</summary>
    internal static string? From(Node node) => NumberOf(node)?.ToString();

    internal static InetAddress? NumberOf(Node? node) => node is null ? null
        : node.Number is { } stored ? InetAddress.Parse(stored)
        : DataAddress(node) is { IsV6: false } own ? own : null;

    /// <summary>Null if the node's number is its data address.</summary>
    internal static PeerPath? PathOf(Node node) =>
        node.Number is { } number && DataAddress(node) is { } endpoint ? new(number, endpoint.ToString()) { Bound = node.BoundAddr } : null;

    /// <summary>The address to which other nodes send the tunnels' packets; null if it is unknown or a loopback address.</summary>
    internal static InetAddress? DataAddress(Node node) =>
        AddressText.TryRead(node.DataPathAddr ?? node.Status.Addr, out var address) && !IPAddress.IsLoopback(address)
            ? InetAddress.From(address)
            : null;
}
