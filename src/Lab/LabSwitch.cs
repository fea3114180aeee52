using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Lab;

/// <summary>
/// The network between a lab's hosts, in its own namespace: a bridge for each segment, with a port for each host, and a router between the
/// bridges. A port has its host's name.
/// </summary>
/// <param name="ns">The switch's network namespace.</param>
public sealed class LabSwitch(SafeFileHandle ns, IReadOnlyList<LabPort> ports)
{
    private const string HostLink = "eth0";
    private const string Table = "orch-lab";

    /// <summary>The IPv6 and TCP headers without options.</summary>
    private const int SegmentOverhead = 60;

    private IEnumerable<AddressFamily> Families =>
        ports.SelectMany(port => port.Addresses).Select(own => own.Address.AddressFamily).Distinct();

    /// <summary>Creates the bridges. Clients outside of the cluster can reach the hosts from their addresses.</summary>
    public Task MakeAsync() => InAsync(ns, route =>
    {
        route.Execute(Batch(b => b.SetUp("lo")));
        if (Families.Contains(AddressFamily.InterNetworkV6))
        {
            EnableIpv6("default");
            File.WriteAllText("/proc/sys/net/ipv6/conf/all/forwarding", "1");
        }

        foreach (var port in ports.DistinctBy(port => port.Segment, StringComparer.Ordinal))
        {
            route.Execute(Batch(b => b.CreateBridge(port.Segment, Mac(port.Addresses[0].Gateway), LabPort.DefaultMtu)));
            var bridge = Index(route, port.Segment);
            route.Execute(Batch(b =>
            {
                foreach (var own in port.Addresses)
                    b.AddAddress(bridge, own.Gateway, own.Network.PrefixLength);
                b.SetUp(bridge);
                if (port.PublicAddress is { } outside)
                    b.SetLinkRoute(new(outside, 32), bridge);
            }));
            // The hosts' gateway: there is nothing behind it, and a router says so at once. Without that, hosts would wait for every
            // address out there.
            File.WriteAllText($"/proc/sys/net/ipv4/conf/{port.Segment}/forwarding", "1");
        }
    });

    /// <summary>Connects a host, and replaces its former port.</summary>
    public async Task PlugAsync(string host, SafeFileHandle hostNs)
    {
        var port = ports.Single(candidate => candidate.Host == host);
        await UnplugAsync(host);
        await InAsync(ns, route =>
        {
            var bridge = Index(route, port.Segment);
            var mac = Mac(port.MacSource ?? port.Addresses[0].Address);
            route.Execute(Batch(b => b.CreateVeth(new(host, bridge, HostLink, mac, port.Mtu), hostNs)));
            route.Execute(Batch(b =>
            {
                if (port.PathMtu is { } narrow)
                    b.SetMtu(host, narrow);
                b.SetNoLinkLocal(host);
                b.SetUp(host);
            }), Errno.EAFNOSUPPORT); // a link with an MTU below 1280 has no IPv6 settings
        });
        await InAsync(hostNs, route =>
        {
            route.Execute(Batch(b => b.SetUp("lo")));
            if (port.Addresses.Any(own => own.Address.AddressFamily == AddressFamily.InterNetworkV6))
                EnableIpv6(HostLink);
            var link = Index(route, HostLink);
            route.Execute(Batch(b =>
            {
                b.SetUp(link);
                foreach (var own in port.Addresses)
                {
                    b.AddAddress(link, own.Address, own.Network.PrefixLength, Broadcast(own.Address, own.Network.PrefixLength));
                    b.SetDefaultRoute(own.Gateway);
                }
            }));
        });
    }

    /// <summary>Replaces the first address of a running host with that of its port, as a DHCP client does.</summary>
    public Task ReaddressAsync(string host, SafeFileHandle hostNs, IPAddress former) => InAsync(hostNs, route =>
    {
        var (own, link) = (ports.Single(port => port.Host == host).Addresses[0], Index(route, HostLink));
        var present = route.List(b => b.DumpAddresses(former.AddressFamily), RouteParsers.Address);
        route.Execute(Batch(b =>
        {
            foreach (var address in present.Where(one => one.Link == link && one.Address.Equals(former) && !former.Equals(own.Address)))
                b.DeleteAddress(address);
            b.AddAddress(link, own.Address, own.Network.PrefixLength, Broadcast(own.Address, own.Network.PrefixLength));
            b.SetDefaultRoute(own.Gateway);
        }), Errno.EEXIST);
    });

    /// <summary>Removes a host's port, if it has one.</summary>
    public Task UnplugAsync(string host) => InAsync(ns, route =>
    {
        var error = route.TryExecute(Batch(b => b.DeleteLink(host)));
        if (error is not null && error.Errno != Errno.ENODEV)
            throw error;
    });

    /// <summary>The hosts that have a port.</summary>
    public async Task<IReadOnlyList<string>> PortsAsync()
    {
        var links = new List<LinkInfo>();
        await InAsync(ns, route => route.Query(Batch(b => b.DumpLinks()), message =>
        {
            if (RouteParsers.Link(message) is { Kind: "veth" } link)
                links.Add(link);
        }));
        return [.. links.Select(l => l.Name)];
    }

    /// <summary>Writes the packet rules: they drop these frames from now on, and no others.</summary>
    public async Task DropAsync(IReadOnlyList<DroppedFrames> drops)
    {
        using var thread = new NamespaceThread("lab switch");
        await thread.RunAsync(() =>
        {
            Namespaces.EnterNetwork(ns);
            using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
            var batch = Replace(NftFamily.Bridge);
            foreach (var (name, hook) in ((string, NftHook)[])[("forward", NftHook.Forward), ("input", NftHook.Input),
                ("output", NftHook.Output)])
            {
                batch.AddBaseChain(name, "filter", hook, priority: 0);
                foreach (var drop in drops)
                {
                    batch.AddRule(name, NftVerdict.Drop, rule =>
                    {
                        if (drop.Input is { } input)
                            rule.InputName(NftExpressions.Equal, input);
                        if (drop.Output is { } output)
                            rule.OutputName(NftExpressions.Equal, output);
                    });
                }
            }

            WriteSegmentLimits(batch);
            netfilter.Execute(batch.Finish());
            foreach (var family in ports.Any(port => port.Segment != ports[0].Segment || port.PublicAddress is not null) ? Families : [])
            {
                var router = Replace(family.ToNft());
                LabRouterRules.Write(router, ports, drops);
                netfilter.Execute(router.Finish());
            }
        });
    }

    /// <summary>A narrow path lowers the maximum segment size of TCP, as the routers of DSL lines and VPNs do.</summary>
    private void WriteSegmentLimits(NftBatch batch)
    {
        foreach (var port in ports)
        {
            if (port.PathMtu is not { } mtu)
                continue;
            Limit($"from-{port.Host}", NftHook.PreRouting, rule => rule.InputName(NftExpressions.Equal, port.Host));
            Limit($"to-{port.Host}", NftHook.PostRouting, rule => rule.OutputName(NftExpressions.Equal, port.Host));

            void Limit(string chain, NftHook hook, Action<NftExpressions> match)
            {
                batch.AddBaseChain(chain, "filter", hook, priority: 0);
                batch.AddRule(chain, rule =>
                {
                    match(rule);
                    rule.LimitSegmentSize(mtu - SegmentOverhead);
                });
            }
        }
    }

    private static NftBatch Replace(NftFamily family)
    {
        var batch = new NftBatch(Table, family);
        batch.AddTable();
        batch.DeleteTable(); // removes the former rules; the table was added first because a missing one cannot be deleted
        batch.AddTable();
        return batch;
    }

    /// <summary>Duplicate address detection would keep the link-local address unusable for a second.</summary>
    private static void EnableIpv6(string link)
    {
        if (!NetSysctl.HasIpv6)
            throw new LabException("this machine's kernel has no IPv6");
        File.WriteAllText($"/proc/sys/net/ipv6/conf/{link}/accept_dad", "0");
        File.WriteAllText($"/proc/sys/net/ipv6/conf/{link}/disable_ipv6", "0");
    }

    private static NetlinkBatch Batch(Action<NetlinkBatch> fill)
    {
        var batch = new NetlinkBatch();
        fill(batch);
        return batch;
    }

    private static int Index(NetlinkSocket route, string name)
    {
        LinkInfo? found = null;
        route.Query(Batch(b => b.FindLink(name)), message => found ??= RouteParsers.Link(message));
        return found?.Index ?? throw new LinuxException($"find link {name}", Errno.ENODEV);
    }

    private static async Task InAsync(SafeFileHandle ns, Action<NetlinkSocket> act)
    {
        using var thread = new NamespaceThread("lab network");
        await thread.RunAsync(() =>
        {
            Namespaces.EnterNetwork(ns);
            using var route = NetlinkSocket.Open(NetlinkFamily.Route);
            act(route);
        });
    }

    private static IPAddress? Broadcast(IPAddress address, int prefix)
    {
        if (address.AddressFamily != AddressFamily.InterNetwork)
            return null;
        var bytes = address.GetAddressBytes();
        for (var bit = prefix; bit < 32; bit++)
            bytes[bit / 8] |= (byte)(0x80 >> (bit % 8));
        return new IPAddress(bytes);
    }

    /// <summary>A locally administered MAC address, made from the IP address.</summary>
    private static PhysicalAddress Mac(IPAddress address) => new([0x02, 0x4c, .. address.GetAddressBytes()[^4..]]);
}
