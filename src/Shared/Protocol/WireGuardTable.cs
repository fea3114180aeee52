using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The cluster's encryption as one node needs it, as a part of its <see cref="OverlayTable"/>.</summary>
public sealed record WireGuardTable(WireGuardStatus Status)
{
    /// <summary>For a node that can only call out: the address inside WireGuard of the node that forwards to others like it.</summary>
    public string? Relay { get; init; }

    /// <summary>For a node that can only call out: its cluster port, to which other nodes connect inside WireGuard.</summary>
    public int? ClusterPort { get; init; }
}

/// <summary>A node as a peer of WireGuard, as a part of its <see cref="PeerPath"/>.</summary>
/// <param name="Address">See <see cref="Node.WireGuardAddr"/>.</param>
public sealed record WireGuardPath(string Address)
{
    public WireGuardKey? Current { get; init; }

    public WireGuardKey? Next { get; init; }

    /// <summary>
    /// <see cref="NodeDescription.IsBehindNat"/> under its released name. Messages and the host's file spell it in different cases, which
    /// no attribute can express.
    /// </summary>
    public bool CallsOut { get; init; }

    /// <summary>The node is down, so no step waits for a handshake with it.</summary>
    public bool IsDown { get; init; }

    /// <summary>The node's own report may be a step behind the table, so either key can be of the generation.</summary>
    public string? KeyOf(ulong generation) =>
        Current?.Generation == generation ? Current.PublicKey : Next?.Generation == generation ? Next.PublicKey : null;

    /// <summary>An order in which only equal values are equal. Released nodes have the same order.</summary>
    internal static int Compare(WireGuardPath? a, WireGuardPath? b) => a == b ? 0 : string.CompareOrdinal(a?.OrderText(), b?.OrderText());

    private string OrderText() => $"{Address}, {OrderText(Current)}, {OrderText(Next)}, {CallsOut}, {IsDown}";

    private static string OrderText(WireGuardKey? key) =>
        key is null ? "" : string.Create(CultureInfo.InvariantCulture, $"{key.Generation}, {key.PublicKey} ");
}
