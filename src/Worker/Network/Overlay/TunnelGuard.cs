using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The part of a <see cref="TunnelTable"/> from which the packet rules are written.</summary>
/// <param name="Ids">The VXLAN IDs of this host's tunnels. Other programs may use the same UDP port with other IDs.</param>
/// <param name="NamedBridges">Bridges of containers whose names the user has chosen.</param>
internal sealed record TunnelGuard(
    IPAddress Local, int Port, ImmutableArray<IPAddress> Peers, ImmutableArray<int> Ids, ImmutableArray<string> NamedBridges)
{
    internal bool IsEncrypted { get; init; }

    /// <summary>Null: the host has no tunnels.</summary>
    internal static TunnelGuard? For(TunnelTable table, IEnumerable<string> namedBridges) => table.Local is null || table.Peers.IsEmpty
        ? null
        : new(table.Local, table.Port, table.Peers, [TunnelEntries.MeshId, .. table.Networks.Select(network => network.Vxlan).Order()],
            [.. namedBridges.Order(StringComparer.Ordinal)]) { IsEncrypted = table.IsEncrypted };

    public bool Equals(TunnelGuard? other) => other is not null && Local.Equals(other.Local) && Port == other.Port
        && IsEncrypted == other.IsEncrypted && Peers.SequenceEqual(other.Peers) && Ids.SequenceEqual(other.Ids)
        && NamedBridges.SequenceEqual(other.NamedBridges);

    public override int GetHashCode() => HashCode.Combine(Local, Port, Peers.Length, Ids.Length);
}
