using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Images;

/// <summary>The names and addresses by which clients of the cluster's registry call a node.</summary>
internal static class RegistryHosts
{
    /// <summary>Those by which every node calls itself.</summary>
    internal static IReadOnlyList<string> Own { get; } = ["localhost", "127.0.0.1", "::1"];

    internal static IReadOnlyList<string> For(Node node) =>
    [
        .. new[] { node.Description?.Hostname, node.Status.Addr, Host(node.ClusterAddr), Host(node.ManagerStatus?.Addr) }.OfType<string>()
            .Where(h => Uri.CheckHostName(h) != UriHostNameType.Unknown && h != "0.0.0.0").Distinct(StringComparer.OrdinalIgnoreCase),
    ];

    private static string? Host(string? address) => address is null ? null : AddressText.HostOf(address);
}
