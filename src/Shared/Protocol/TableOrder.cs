using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The order of the entries in tables and in their differences, which is part of the protocol. Entries that are equal in it are the same
/// entry. Addresses are in ordinal order.
/// </summary>
public static class TableOrder
{
    public static IComparer<PublishedEndpoint> Ports { get; } = new ComparisonBy<PublishedEndpoint>(static (a, b) =>
        a.ServiceId.CompareTo(b.ServiceId).Then(a.PublishedPort.CompareTo(b.PublishedPort)).Then(a.TargetPort.CompareTo(b.TargetPort))
            .Then(string.CompareOrdinal(a.Protocol, b.Protocol)).Then(string.CompareOrdinal(a.HostIp, b.HostIp))
            .Then(Nullable.Compare(a.UntilVersion, b.UntilVersion)));

    public static IComparer<NamedEndpoint> Names { get; } = new ComparisonBy<NamedEndpoint>(static (a, b) =>
        a.NetworkId.CompareTo(b.NetworkId).Then(string.CompareOrdinal(a.Name, b.Name)));

    public static IComparer<VirtualEndpoint> VirtualAddresses { get; } = new ComparisonBy<VirtualEndpoint>(static (a, b) =>
        a.NetworkId.CompareTo(b.NetworkId).Then(string.CompareOrdinal(a.Address, b.Address)));

    public static IComparer<RemoteEndpoint> Endpoints { get; } = new ComparisonBy<RemoteEndpoint>(static (a, b) =>
        a.NetworkId.CompareTo(b.NetworkId).Then(string.CompareOrdinal(a.Address, b.Address)).Then(string.CompareOrdinal(a.Peer, b.Peer))
            .Then(string.CompareOrdinal(a.Ipv4, b.Ipv4)));

    public static IComparer<PeerKey> Keys { get; } = new ComparisonBy<PeerKey>(static (a, b) =>
        string.CompareOrdinal(a.Peer, b.Peer).Then(string.CompareOrdinal(a.Key, b.Key)));

    /// <summary>Compares every member, so that a changed path is another entry and is sent again.</summary>
    public static IComparer<PeerPath> Paths { get; } = new ComparisonBy<PeerPath>(static (a, b) =>
        string.CompareOrdinal(a.Peer, b.Peer).Then(string.CompareOrdinal(a.Endpoint, b.Endpoint))
            .Then(string.CompareOrdinal(a.Bound, b.Bound)).Then(a.Peer == b.Peer ? WireGuardPath.Compare(a.WireGuard, b.WireGuard) : 0));

    public static IComparer<RegistryNode> RegistryNodes { get; } = new ComparisonBy<RegistryNode>(static (a, b) => a.Id.CompareTo(b.Id));

    public static IComparer<RouteBackend> Backends { get; } = new ComparisonBy<RouteBackend>(static (a, b) =>
        string.CompareOrdinal(a.Address, b.Address).Then(Nullable.Compare(a.Port, b.Port)).Then(a.IsCanary.CompareTo(b.IsCanary)));

    private static int Then(this int first, int second) => first != 0 ? first : second;
}
