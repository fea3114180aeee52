using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Worker.Network.Plan;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>One interface to bring up inside a sandbox.</summary>
internal readonly record struct SandboxInterface(string Name, IPAddress Address, int PrefixLength);

/// <summary>
/// A container's network namespace. A new one has loopback up and the redirect to the DNS resolver, but no interfaces yet.
/// </summary>
internal sealed class SandboxNamespace : IDisposable
{
    private const int LowestDnsPort = 32768;
    private const int HighestDnsPort = 60999;

    private readonly NetlinkSocket route;
    private readonly NetlinkSocket? netfilter;

    private SandboxNamespace(SafeFileHandle handle, NetlinkSocket route, NetlinkSocket? netfilter, int dnsPort)
    {
        Handle = handle;
        this.route = route;
        this.netfilter = netfilter;
        DnsPort = dnsPort;
    }

    internal SafeFileHandle Handle { get; }

    /// <summary>The port to which 127.0.0.11:53 is redirected. Chosen at random among the ports that no program binds on purpose.</summary>
    internal int DnsPort { get; }

    /// <summary>
    /// Creates a namespace. The calling thread enters it and leaves it again: a thread that stays would keep the namespace and its links
    /// alive.
    /// </summary>
    /// <param name="make">Creates the bare namespace; null: one that belongs to the host's user namespace.</param>
    internal static SandboxNamespace Create(Func<SafeFileHandle>? make = null)
    {
        using var home = Namespaces.OpenCurrent();
        var handle = make is null ? Namespaces.UnshareNetwork() : make();
        try
        {
            if (make is not null)
                Namespaces.EnterNetwork(handle);
            // Only an interface that gets an IPv6 address has IPv6. See EnableIpv6.
            NetSysctl.Ensure("ipv6/conf/default/disable_ipv6", "1");
            NetSysctl.Ensure(
                "netfilter/nf_conntrack_tcp_timeout_close_wait",
                OutlierRules.HalfClosedTimeout.TotalSeconds.ToString(CultureInfo.InvariantCulture));
            // A new namespace inherits the machine's filter. Clients of a published port may come by a link without the default route.
            foreach (var filter in (string[])[NetSysctl.OfLink("all", "rp_filter"), NetSysctl.OfLink("default", "rp_filter")])
            {
                if (NetSysctl.Read(filter) == "1")
                    NetSysctl.Ensure(filter, "2");
            }

            var socket = NetlinkSocket.Open(NetlinkFamily.Route);
            var loopback = new NetlinkBatch();
            loopback.SetUp("lo");
            socket.Execute(loopback);
            var port = RandomNumberGenerator.GetInt32(LowestDnsPort, HighestDnsPort + 1);
            var rules = NetlinkSocket.Open(NetlinkFamily.Netfilter);
            rules.Execute(DnsRules.Initial(port));
            return new SandboxNamespace(handle, socket, rules, port);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    /// <summary>Opens the namespace of a running container. The calling thread enters it and leaves it again.</summary>
    internal static SandboxNamespace Open(string path, int dnsPort)
    {
        using var home = Namespaces.OpenCurrent();
        var handle = Namespaces.Open(path);
        try
        {
            Namespaces.EnterNetwork(handle);
            return new SandboxNamespace(handle, NetlinkSocket.Open(NetlinkFamily.Route), netfilter: null, dnsPort);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    /// <summary>Sets addresses, brings links up, adds routes, and sets the gateways' default routes. The links must exist.</summary>
    /// <param name="beside">Further ranges on the links.</param>
    /// <param name="remote">Ranges that are reached by way of other hosts.</param>
    internal void Configure(IReadOnlyList<SandboxInterface> interfaces, ImmutableArray<LinkRange> beside,
        ImmutableArray<PluginRoute> remote, IEnumerable<IPAddress> gateways)
    {
        EnableIpv6([.. interfaces.Where(item => item.Address.AddressFamily == AddressFamily.InterNetworkV6).Select(item => item.Name)]);
        var batch = new NetlinkBatch();
        foreach (var item in interfaces)
        {
            var index = Index(item.Name);
            batch.AddAddress(index, item.Address, item.PrefixLength);
            batch.SetUp(index);
        }

        AddRoutes(batch, beside);
        foreach (var way in remote)
            batch.SetRoute(way.Destination, way.NextHop!);
        foreach (var gateway in gateways)
            batch.SetDefaultRoute(gateway);
        route.Execute(batch);
    }

    /// <summary>Adds routes to further ranges on the interfaces' links. Existing routes stay.</summary>
    internal void AddLinkRoutes(ImmutableArray<LinkRange> beside)
    {
        var batch = new NetlinkBatch();
        AddRoutes(batch, beside);
        route.Execute(batch);
    }

    internal void SetUp(string name)
    {
        var batch = new NetlinkBatch();
        batch.SetUp(name);
        route.Execute(batch);
    }

    /// <summary>Sets the MTU of an interface. Does nothing if the container has renamed or moved it.</summary>
    internal void SetMtu(string name, int mtu)
    {
        var batch = new NetlinkBatch();
        batch.SetMtu(name, mtu);
        route.Execute(batch, Errno.ENODEV);
    }

    /// <summary>Does nothing if the container has renamed or moved the interface.</summary>
    internal void SetNeighbour(string name, IPAddress address, PhysicalAddress mac)
    {
        if (Find(name) is not { } link)
            return;
        var batch = new NetlinkBatch();
        batch.SetNeighbour(link.Index, address, mac);
        route.Execute(batch);
    }

    /// <summary>Does nothing if the interface or the entry does not exist.</summary>
    internal void DeleteNeighbour(string name, IPAddress address)
    {
        if (Find(name) is not { } link)
            return;
        var batch = new NetlinkBatch();
        batch.DeleteNeighbour(link.Index, address);
        route.Execute(batch, Errno.ENOENT);
    }

    /// <summary>Renames a new link. If the name is taken, the link is deleted.</summary>
    internal void Rename(string name, string newName)
    {
        var batch = new NetlinkBatch();
        batch.Rename(Index(name), newName);
        if (route.TryExecute(batch) is not { } error)
            return;
        Delete(name);
        throw error;
    }

    /// <summary>Does nothing if the link does not exist.</summary>
    internal void Delete(string name)
    {
        var batch = new NetlinkBatch();
        batch.DeleteLink(name);
        route.Execute(batch, Errno.ENODEV);
    }

    /// <param name="settings">Files below <c>/proc/sys/net</c>, and their values.</param>
    /// <exception cref="NetworkException">The kernel lacks a setting, or refuses its value.</exception>
    internal void SetSysctls(IReadOnlyList<(string Name, string Value)> settings)
    {
        if (settings.Count == 0)
            return;
        using var home = Namespaces.OpenCurrent();
        Namespaces.EnterNetwork(Handle);
        try
        {
            foreach (var (name, value) in settings)
            {
                if (!NetSysctl.Ensure(name, value) && NetSysctl.Read(name) is null)
                    throw new NetworkException($"the kernel has no sysctl net.{name.Replace('/', '.')}");
            }
        }
        catch (LinuxException refused)
        {
            throw new NetworkException($"the kernel refuses a sysctl of the interface: {refused.Message}", refused);
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    /// <summary>Moves a link to another namespace, under another name. Does nothing if the link does not exist.</summary>
    internal void Return(string name, string hostName, SafeFileHandle host)
    {
        if (Find(name) is not { } link)
            return;
        var batch = new NetlinkBatch();
        batch.MoveLink(link.Index, hostName, host);
        route.Execute(batch);
    }

    /// <summary>Writes the first rules for virtual addresses. Only for a namespace from <see cref="Create"/>.</summary>
    internal void AddVirtualAddresses(ImmutableArray<VirtualAddress> addresses)
    {
        foreach (var family in IpFamilies.Both)
        {
            if (VirtualRulesPlan.InFamily(addresses, family) is { IsEmpty: false } own)
                netfilter!.Execute(VirtualRules.Change(family, actual: [], own));
        }
    }

    public void Dispose()
    {
        route.Dispose();
        netfilter?.Dispose();
        Handle.Dispose();
    }

    /// <summary>
    /// Addresses and routes come from the host, so an interface neither searches for duplicates, which takes a second, nor follows the
    /// advertisements of another container. It announces its MAC, because neighbours may know another one for its address.
    /// </summary>
    private void EnableIpv6(HashSet<string> links)
    {
        if (links.Count == 0)
            return;
        using var home = Namespaces.OpenCurrent();
        Namespaces.EnterNetwork(Handle);
        try
        {
            foreach (var link in links)
            {
                NetSysctl.Ensure(Ipv6Bridge.Setting(link, "accept_dad"), "0");
                NetSysctl.Ensure(Ipv6Bridge.Setting(link, "accept_ra"), "0");
                NetSysctl.Ensure(Ipv6Bridge.Setting(link, "ndisc_notify"), "1");
                NetSysctl.Ensure(Ipv6Bridge.Setting(link, "disable_ipv6"), "0");
            }
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    private void AddRoutes(NetlinkBatch batch, ImmutableArray<LinkRange> beside)
    {
        foreach (var range in beside)
            batch.SetLinkRoute(range.Prefix, Index(range.Interface));
    }

    private int Index(string name)
    {
        var batch = new NetlinkBatch();
        batch.FindLink(name);
        LinkInfo? found = null;
        route.Query(batch, message => found ??= RouteParsers.Link(message));
        return found?.Index ?? throw new LinuxException($"find link {name} in the container", 19);
    }

    private LinkInfo? Find(string name) => route.List(LinkMessages.DumpLinks, RouteParsers.Link).Find(link => link.Name == name);
}
