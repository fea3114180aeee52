using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>Trials of the links, packet rules and IPsec associations that networks use. A step that fails throws.</summary>
internal static class NetworkTrials
{
    private const string Table = "check";
    private const int Mtu = 1500;
    private static readonly PhysicalAddress Mac = new([2, 0, 0, 0, 0, 1]);

    internal static ImmutableArray<(Trial Trial, Action Run)> All { get; } =
    [
        (Trial.Bridge, () => Send(NetlinkFamily.Route, batch => batch.CreateBridge("check0", Mac, Mtu))),
        (Trial.Veth, CreateVeth),
        (Trial.Vxlan, () => Send(NetlinkFamily.Route, batch => batch.CreateVxlan("check0", vni: 4096, port: 4789))),
        (Trial.Nftables, AddRules),
        (Trial.BridgeRules, AddBridgeRules),
        (Trial.Ipsec, () => Send(
            NetlinkFamily.Ipsec,
            batch => batch.Add(new SecurityAssociation(IPAddress.Loopback, IPAddress.Loopback, 256, new string('0', 72))))),
        (Trial.WireGuard, CreateWireGuard),
        (Trial.SocketDiagnostics, ListSockets),
    ];

    /// <summary>Call it on a <see cref="NamespaceThread"/>. The namespace and its content end when the thread leaves it.</summary>
    internal static void InNewNamespace(Action trial)
    {
        using var ns = Namespaces.UnshareNetwork();
        trial();
    }

    private static void ListSockets()
    {
        using var socket = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
        _ = SocketDiagnostics.ReadListening(socket);
    }

    private static void CreateWireGuard()
    {
        try
        {
            Send(NetlinkFamily.Route, batch => batch.CreateLink("check0", WireGuardMessages.Kind));
        }
        catch (LinuxException missing) when (missing.Errno == Errno.EOPNOTSUPP)
        {
            if (WireGuardProgram.Find() is null)
                throw new IOException($"the kernel has no module wireguard, and {WireGuardProgram.Name} is not installed", missing);
            using var tun = KernelFile.Open("/dev/net/tun", KernelFile.ReadWrite);
        }

        _ = X25519.DerivePublicKey(new byte[X25519.KeyLength]);
    }

    private static void CreateVeth()
    {
        using var ns = Namespaces.OpenCurrent();
        Send(NetlinkFamily.Route, batch => batch.CreateVeth(new("check0", Bridge: 0, "check1", Mac, Mtu), ns));
    }

    /// <summary>Uses each kind of expression that is a module of its own.</summary>
    private static void AddRules()
    {
        var batch = new NftBatch(Table);
        batch.AddTable();
        batch.AddBaseChain("prerouting", "nat", NftHook.PreRouting, -100);
        batch.AddBaseChain("input", "filter", NftHook.Input, 0);
        batch.AddBaseChain("postrouting", "nat", NftHook.PostRouting, 100);
        batch.AddBalanceRule("prerouting", [IPAddress.Loopback, IPAddress.Broadcast], port: null, rule => rule.DestinationIsLocal());
        batch.AddRule("input", rule =>
        {
            rule.IsNew();
            rule.Reject(NftExpressions.Udp);
        });
        batch.AddRule("postrouting", rule => rule.Masquerade());
        Commit(batch);
    }

    private static void AddBridgeRules()
    {
        var batch = new NftBatch(Table, NftFamily.Bridge);
        batch.AddTable();
        batch.AddBaseChain("forward", "filter", NftHook.Forward, 0);
        Commit(batch);
    }

    private static void Commit(NftBatch batch)
    {
        using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        netfilter.Execute(batch.Finish());
    }

    private static void Send(NetlinkFamily family, Action<NetlinkBatch> write)
    {
        using var socket = NetlinkSocket.Open(family);
        var batch = new NetlinkBatch();
        write(batch);
        socket.Execute(batch);
    }
}
