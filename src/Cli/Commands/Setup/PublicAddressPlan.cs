using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Finds the value of a server's <see cref="PublicAddressLabel"/>.</summary>
internal static class PublicAddressPlan
{
    /// <summary>Null if the command does not name the server, or no public address was seen.</summary>
    internal static string? Find(SetupState state, Server server, ServerAddressPlan network)
    {
        if (server.Url is null || KeepsAdvertisedAddresses(state))
            return null;
        var advertised = network.Addresses.GetValueOrDefault(server.Name)
            ?? (state.NodeOf(server) is { } node ? SetupState.AddressOf(node) : null);
        var seen = new[] { advertised }.OfType<IPAddress>()
            .Concat(server.Facts.Addresses.Select(own => own.Address).OrderByDescending(own => own.Equals(server.Facts.LoginAddress)))
            .Concat(ListTranslated(state, server)).Where(address => !AddressScope.IsPrivate(address)).ToList();

        // A provider's firewall may close an IPv6 address that the cluster does not use.
        IPAddress?[] chosen = [seen.Find(address => address.AddressFamily == AddressFamily.InterNetwork), FindUsedIPv6(seen, advertised)];
        return seen.Count == 0 ? null : string.Join(',', chosen.OfType<IPAddress>().Select(address => address.ToString()));
    }

    private static IPAddress? FindUsedIPv6(List<IPAddress> seen, IPAddress? advertised) =>
        seen.TrueForAll(IsIPv6) ? seen.FirstOrDefault() : seen.Find(address => IsIPv6(address) && address.Equals(advertised));

    private static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>The login has reached the server at this address. One of several, or one that servers share, proves nothing.</summary>
    private static List<IPAddress> ListTranslated(SetupState state, Server server) =>
        server.Resolved.Where(address => !IsIPv6(address)).ToList() is [var only]
        && state.Servers.Count(other => other.Resolved.Contains(only)) == 1 ? [only] : [];

    /// <summary>The cluster's own name server has the nodes' advertised addresses, so its zone may be a private one.</summary>
    private static bool KeepsAdvertisedAddresses(SetupState state) =>
        state.Swarm?.Spec.Acme is { DnsRecords: not null } acme && !DnsProviders.HasApi(acme.DnsProvider)
        && !state.Nodes.Any(node => node.Spec.Labels.ContainsKey(PublicAddressLabel.Key));
}
