using System.Globalization;
using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.FastPath;

/// <summary>
/// The nf_tables table that passes TCP segments between a network's containers and its tunnel, past the bridge and bridge netfilter.
/// Handshakes and other protocols stay on the bridge, so firewalls still decide about each connection, and outlier detection sees it.
/// <code>
/// VETH        from a container: to another host on the segment, into the tunnel, or to a container of this host
/// tunnel-ID   from the tunnel: to a container. Drops the frames of other hosts' bridges, whose MAC this host's bridge has too
/// segment-ID  from another host's container on a routed network: to a container
/// clients-N   from a client: lets the host fragment a datagram that is too large for a tunnel. It would else be lost to tell its sender
///             the MTU. Newer kernels let no later hook change that flag
/// </code>
/// </summary>
internal static class FastPathRules
{
    internal static string Table(LinkNames names) => names.Table + "-fast";

    /// <summary>Replaces the table, whether or not it exists. Without entries it is only deleted.</summary>
    internal static NetlinkBatch Rebuild(LinkNames names, FastPathEntries wanted)
    {
        var batch = new NftBatch(Table(names), NftFamily.Netdev);
        batch.AddTable();
        batch.DeleteTable();
        if (!wanted.IsEmpty)
        {
            batch.AddTable();
            Write(batch, FastPathEntries.None, wanted);
        }

        return batch.Finish();
    }

    /// <summary>Null: the entries are the same.</summary>
    internal static NetlinkBatch? Change(LinkNames names, FastPathEntries present, FastPathEntries wanted)
    {
        var batch = new NftBatch(Table(names), NftFamily.Netdev);
        return Write(batch, present, wanted) ? batch.Finish() : null;
    }

    /// <summary>A map is created before the rules that use it, and deleted after them. Returns whether anything was written.</summary>
    private static bool Write(NftBatch batch, FastPathEntries present, FastPathEntries wanted)
    {
        var (before, after) = (present.Networks.Values.ToHashSet(), wanted.Networks.Values.ToHashSet());
        return Each(present.Local, wanted.Local, Remove) | Each(present.Remote, wanted.Remote, Remove) | Each(before, after, Remove)
            | Each(after, before, Add) | Each(wanted.Remote, present.Remote, Add) | Each(wanted.Local, present.Local, Add)
            | Each(present.Clients, wanted.Clients, Remove) | Each(wanted.Clients, present.Clients, Add);

        bool Each<T>(IReadOnlySet<T> all, IReadOnlySet<T> except, Action<NftBatch, T> write)
        {
            var found = ReferenceEquals(all, except) ? [] : all.Where(one => !except.Contains(one)).ToList();
            found.ForEach(one => write(batch, one));
            return found.Count > 0;
        }
    }

    private static void Add(NftBatch batch, FastNetwork network)
    {
        var named = new ObjectNames(network.Vxlan);
        batch.AddDataMap(named.Local, NftDataType.Mac, NftDataType.LinkIndex);
        batch.AddDataMap(named.Remote, NftDataType.Mac, NftDataType.LinkIndex);
        batch.AddIngressChain(named.Tunnel, network.Tunnel.Name);
        AddForwarding(batch, named.Tunnel, rule => rule.ForwardByMac(named.Local));
        if (network.Gateway is { } gateway)
            batch.AddRule(named.Tunnel, NftVerdict.Drop, rule => rule.SourceMacIs(gateway));

        if (network.Segment is not { } segment)
            return;
        batch.AddDataMap(named.NextHops, NftDataType.Mac, NftDataType.Ipv4Address);
        batch.AddDataMap(named.LocalMacs, NftDataType.Ipv4Address, NftDataType.Mac);
        batch.AddDataMap(named.RemoteMacs, NftDataType.Ipv4Address, NftDataType.Mac);
        batch.AddIngressChain(named.Segment, segment.Name);
        AddForwarding(batch, named.Segment, rule =>
        {
            rule.Ipv4SourceIn(named.RemoteMacs);
            rule.SetDestinationMac(named.LocalMacs);
            rule.ForwardByMac(named.Local);
        });
    }

    private static void Remove(NftBatch batch, FastNetwork network)
    {
        var named = new ObjectNames(network.Vxlan);
        batch.DeleteIngressChain(named.Tunnel);
        if (network.Segment is not null)
        {
            batch.DeleteIngressChain(named.Segment);
            batch.DeleteDataMap(named.NextHops);
            batch.DeleteDataMap(named.LocalMacs);
            batch.DeleteDataMap(named.RemoteMacs);
        }

        batch.DeleteDataMap(named.Local);
        batch.DeleteDataMap(named.Remote);
    }

    private static void Add(NftBatch batch, LocalEntry entry)
    {
        var (named, mac, chain) = (new ObjectNames(entry.Network.Vxlan), entry.Mac.GetAddressBytes(), entry.Veth.Name);
        batch.AddDataElement(named.Local, mac, BitConverter.GetBytes(entry.Veth.Index));
        if (entry.Address is { } address)
            batch.AddDataElement(named.LocalMacs, address.GetAddressBytes(), mac);
        batch.AddIngressChain(chain, entry.Veth.Name);
        if (entry.Network.Segment is { } segment)
            AddForwarding(batch, chain, rule => rule.RouteByMac(named.NextHops, segment.Index));
        // While an address moves, both maps have its MAC. The bridge prefers the other host too.
        AddForwarding(batch, chain, rule => rule.ForwardByMac(named.Remote));
        AddForwarding(batch, chain, rule => rule.ForwardByMac(named.Local));
    }

    private static void Remove(NftBatch batch, LocalEntry entry)
    {
        var named = new ObjectNames(entry.Network.Vxlan);
        batch.DeleteIngressChain(entry.Veth.Name);
        batch.DeleteDataElement(named.Local, entry.Mac.GetAddressBytes());
        if (entry.Address is { } address)
            batch.DeleteDataElement(named.LocalMacs, address.GetAddressBytes());
    }

    private static void Add(NftBatch batch, RemoteEntry entry)
    {
        var (named, mac) = (new ObjectNames(entry.Network.Vxlan), entry.Mac.GetAddressBytes());
        batch.AddDataElement(named.Remote, mac, BitConverter.GetBytes(entry.Network.Tunnel.Index));
        if (entry.Address is { } address)
            batch.AddDataElement(named.RemoteMacs, address.GetAddressBytes(), mac);
        if (entry.NextHop is { } host)
            batch.AddDataElement(named.NextHops, mac, host.GetAddressBytes());
    }

    private static void Remove(NftBatch batch, RemoteEntry entry)
    {
        var (named, mac) = (new ObjectNames(entry.Network.Vxlan), entry.Mac.GetAddressBytes());
        batch.DeleteDataElement(named.Remote, mac);
        if (entry.Address is { } address)
            batch.DeleteDataElement(named.RemoteMacs, address.GetAddressBytes());
        if (entry.NextHop is not null)
            batch.DeleteDataElement(named.NextHops, mac);
    }

    private static void Add(NftBatch batch, ClientLink link)
    {
        batch.AddIngressChain(Chain(link), link.Link.Name);
        foreach (var address in link.Addresses)
        {
            batch.AddRule(Chain(link), rule =>
            {
                rule.IsUnfragmentableAbove(NetworkMtu.MinOfPath); // first: the tunnels' own packets do not have that flag
                rule.Protocol(NftExpressions.Udp);
                rule.DestinationIn(new IPNetwork(address, 32));
                rule.AllowFragmentation();
            });
        }
    }

    private static void Remove(NftBatch batch, ClientLink link) => batch.DeleteIngressChain(Chain(link));

    private static string Chain(ClientLink link) => string.Create(CultureInfo.InvariantCulture, $"clients-{link.Link.Index}");

    private static void AddForwarding(NftBatch batch, string chain, Action<NftExpressions> forward) => batch.AddRule(chain, rule =>
    {
        rule.IsTcpWithoutSyn();
        forward(rule);
    });

    /// <summary>The names of one network's chains and maps.</summary>
    private readonly record struct ObjectNames(int Vxlan)
    {
        internal string Tunnel => Name("tunnel");

        internal string Segment => Name("segment");

        internal string Local => Name("local");

        internal string Remote => Name("remote");

        internal string NextHops => Name("next-hops");

        internal string LocalMacs => Name("local-macs");

        internal string RemoteMacs => Name("remote-macs");

        private string Name(string kind) => string.Create(CultureInfo.InvariantCulture, $"{kind}-{Vxlan}");
    }
}
