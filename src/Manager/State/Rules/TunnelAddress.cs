using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Rules;

/// <summary>Decides at which address the other nodes reach a node's tasks.</summary>
internal static class TunnelAddress
{
    /// <summary>Null if the node has no IPv4 address other than a loopback address.</summary>
    internal static string? From(Node node) =>
        AddressText.TryRead(node.DataPathAddr ?? node.Status.Addr, out var address) && address.AddressFamily == AddressFamily.InterNetwork
            && !IPAddress.IsLoopback(address)
            ? address.ToString()
            : null;
}
