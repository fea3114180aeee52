using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Registry;

/// <summary>
/// Decides whether the registry in an image's name is the cluster's own. Then this node asks itself, because every node serves all images:
/// so an image that was pushed to a node can be pulled while that node is down.
/// </summary>
internal static class RegistryHostPlan
{
    /// <param name="domain">The registry in an image's name: <c>node1:5000</c>.</param>
    /// <param name="isOpen">Whether this node has opened the registry's port. If it has not, another program may have it, and
    /// <c>localhost</c> means that one.</param>
    internal static bool IsOwn(string domain, RegistryTable? table, bool isOpen)
    {
        if (table?.Spec is not { } spec || !Uri.TryCreate($"https://{domain}/", UriKind.Absolute, out var address)
            || address.Port != spec.Port)
            return false;
        var host = address.Host.Trim('[', ']');
        return table.Nodes.SelectMany(n => n.Hosts).Concat(spec.Names).Contains(host, StringComparer.OrdinalIgnoreCase)
            || (isOpen && (host == "localhost" || (AddressText.TryRead(host, out var ip) && IPAddress.IsLoopback(ip))));
    }
}
