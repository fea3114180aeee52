using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Tests.Unit.Worker.Network.WireGuard;

public sealed class WireGuardPeersTests
{
    private static readonly WireGuardGeneration First = new(1, 51820);
    private static readonly WireGuardStatus Settled = new() { Current = First };
    private static readonly WireGuardDevice NewDevice = new(PrivateKey: null, First.Port, []);
    private static readonly Dictionary<string, IPEndPoint> None = new(StringComparer.Ordinal);

    [Fact]
    public void A_host_behind_NAT_keeps_its_mappings_open_and_reaches_others_like_it_through_the_relay()
    {
        var change = Compare(Table(Settled, Path(3, isBehindNat: true), Path(1), Path(2), Path(4, isBehindNat: true)), NewDevice);
        Assert.Equal(
            ["192.0.2.1:51820 241.0.0.1,241.0.0.4 20", "192.0.2.2:51820 241.0.0.2 20"],
            change.Set.Select(peer => $"{peer.Endpoint} {string.Join(',', peer.Addresses)} {peer.KeepaliveSeconds}"));
    }

    [Fact]
    public void A_peer_behind_NAT_keeps_the_endpoint_from_which_it_has_called()
    {
        var table = Table(Settled, Path(1), Path(3, isBehindNat: true));
        var added = Assert.Single(Compare(table, NewDevice).Set);
        Assert.Null(added.Endpoint);
        var called = added with { Endpoint = IPEndPoint.Parse("203.0.113.9:40000"), HasHandshake = true, KeepaliveSeconds = 0 };
        Assert.True(Compare(table, NewDevice with { Peers = [called] }).IsEmpty);
    }

    [Fact]
    public void A_former_peer_is_removed_and_text_that_is_no_key_costs_only_its_own_node()
    {
        var bad = Path(2) with { WireGuard = new("241.0.0.2") { Current = new(1, "x\nremove=true") } };
        var change = Compare(Table(Settled, Path(1), bad, Path(3)), NewDevice with { Peers = [new(Key(9), [])] });
        Assert.Equal((Key(3), Key(9)), (Assert.Single(change.Set).PublicKey, Assert.Single(change.Removed)));
    }

    [Fact]
    public void While_the_encryption_is_switched_on_a_pair_moves_after_its_handshake()
    {
        var table = Table(new() { Stage = WireGuardStage.Switching, Next = First }, Path(1), Path(2), Path(3));
        var paths = new PeerPathPlan(WireGuardPathPlan.Plan(table, [Path(2).Peer]));
        Assert.Equal(["241.0.0.2", "192.0.2.3"], table.Peers.Select(peer => $"{paths.DestinationOf(peer)}"));
    }

    [Fact]
    public void In_force_a_peer_without_WireGuard_gets_no_packets()
    {
        var table = Table(Settled, Path(1), Path(2), Path(3) with { Inner = null, WireGuard = null });
        var paths = new PeerPathPlan(WireGuardPathPlan.Plan(table, []));
        Assert.Equal(["241.0.0.2", ""], table.Peers.Select(peer => $"{paths.DestinationOf(peer)}"));
    }

    private static WireGuardChange Compare(TunnelTable table, WireGuardDevice device) =>
        new WireGuardPeers(table, First).Compare(device, None, None);

    private static TunnelTable Table(WireGuardStatus status, TunnelPath own, params TunnelPath[] peers) => new()
    {
        Local = own.Peer, Path = own, Peers = [.. peers.Select(path => path.Peer)], Paths = [.. peers],
        WireGuard = new(status) { Relay = "241.0.0.1" },
    };

    private static TunnelPath Path(int node, bool isBehindNat = false) => new(
        IPAddress.Parse($"192.0.2.{node}"), IPAddress.Parse($"192.0.2.{node}"))
    {
        Inner = IPAddress.Parse($"241.0.0.{node}"),
        WireGuard = new($"241.0.0.{node}") { Current = new(1, Key(node)), CallsOut = isBehindNat },
    };

    private static string Key(int node) => Convert.ToBase64String(Enumerable.Repeat((byte)node, 32).ToArray());
}
