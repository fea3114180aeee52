using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The links, routes and rules of WireGuard. Used only by the thread that is inside the host's network namespace.</summary>
internal sealed class WireGuardKernel(LinkNames names, NetlinkSocket route, NetlinkSocket netfilter, UserspaceDriver userspace)
{
    private static readonly TimeSpan StartPollInterval = TimeSpan.FromMilliseconds(5);

    private readonly KernelDriver module = new(route);

    /// <summary>The reasons why links could not be created.</summary>
    private readonly Dictionary<string, string> failures = new(StringComparer.Ordinal);

    /// <summary>The source of the packet rules; null: they have to be written.</summary>
    private (int TunnelPort, int? ClusterPort)? rules;

    /// <summary>The size of the largest packet between the hosts; null: no link has this host's data address.</summary>
    internal required Func<TunnelTable, int?> UnderlayMtu { get; init; }

    internal void InvalidateRules() => rules = null;

    /// <summary>Keeps packets for the addresses inside WireGuard from leaving in the clear, by a route and by rules.</summary>
    internal void Protect(TunnelTable table)
    {
        Execute(batch => batch.AddUnreachableRoute(TunnelTable.WireGuardRange), Errno.EEXIST);
        var wanted = (table.Port, table.WireGuard!.ClusterPort);
        if (rules != wanted)
            netfilter.Execute(WireGuardRules.Rebuild(names, wanted.Port, wanted.ClusterPort));
        rules = wanted;
    }

    /// <summary>
    /// Creates a link that is missing, or whose process does not respond. Unlike the rest, this is called outside the thread, and waits
    /// there: the thread also attaches containers and publishes ports. <see cref="Open"/> reports a failure.
    /// </summary>
    /// <param name="creating">Runs on the thread before a link is created.</param>
    internal async Task EnsureAsync(string name, Action creating, NamespaceThread thread, TimeProvider time)
    {
        try
        {
            var kind = await thread.RunAsync(() =>
            {
                failures.Remove(name);
                return Find(name)?.Kind;
            });
            if (kind == WireGuardMessages.Kind || (kind == UserspaceDriver.Kind && await Task.Run(() => UserspaceDriver.Responds(name))))
                return;
            if (await thread.RunAsync(() => Create(name, creating)) == module)
                return;
            var began = time.GetTimestamp();
            while (!await thread.RunAsync(() => userspace.HasStarted(name)))
            {
                if (time.GetElapsedTime(began) > UserspaceDriver.Timeout)
                    throw new IOException($"{WireGuardProgram.Name} has not opened the control socket of {name}");
                await Task.Delay(StartPollInterval, time, CancellationToken.None);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            await thread.RunAsync(() => failures[name] = error.Message);
        }
    }

    /// <summary>Reads a link after <see cref="EnsureAsync"/>.</summary>
    internal (IWireGuardDriver Driver, WireGuardDevice Device) Open(string name)
    {
        var driver = failures.TryGetValue(name, out var failure) ? throw new IOException(failure) : DriverOf(Require(name));
        return (driver, driver.Read(name));
    }

    /// <summary>Gives a link its MTU, address and settings, and sets it up. Returns its index.</summary>
    internal int Configure(string name, TunnelTable table)
    {
        var link = Require(name);
        // While keys are rotated, a peer may send on another link than the one that leads to it. The kernel uses the higher of this value
        // and "all".
        NetSysctl.Ensure(NetSysctl.OfLink(name, "rp_filter"), "2");
        NetSysctl.Ensure(NetSysctl.OfLink(name, "forwarding"), "1"); // for a relay
        var addresses = route.List(AddressMessages.DumpAddresses, RouteParsers.Address)
            .FindAll(address => address.Link == link.Index && TunnelTable.WireGuardRange.Contains(address.Address));
        var own = table.Path?.Inner;
        Execute(
            batch =>
            {
                if (UnderlayMtu(table) - TunnelTable.WireGuardOverhead is { } mtu && mtu != link.Mtu)
                    batch.SetMtu(name, mtu);
                foreach (var stale in addresses.Where(address => !address.Address.Equals(own)))
                    batch.DeleteAddress(stale);
                if (own is not null && !addresses.Exists(address => address.Address.Equals(own)))
                    batch.AddAddress(link.Index, own, 32);
                if ((link.Flags & LinkMessages.Up) != 0)
                    return;
                batch.SetNoLinkLocal(name);
                batch.SetUp(link.Index);
            },
            Errno.EAFNOSUPPORT);
        return link.Index;
    }

    /// <summary>Sends all packets for the addresses inside WireGuard into this link. The kernel ignores a route that it has.</summary>
    internal void RouteTo(int link) => Execute(batch => batch.SetLinkRoute(TunnelTable.WireGuardRange, link));

    internal void RemoveLinks(IReadOnlyCollection<string> kept)
    {
        foreach (var link in Links().Where(link => names.IsWireGuard(link.Name) && !kept.Contains(link.Name, StringComparer.Ordinal)))
            Remove(link);
    }

    internal void RemoveAll()
    {
        RemoveLinks([]);
        userspace.RemoveAll();
        netfilter.Execute(WireGuardRules.Delete(names));
        rules = null;
        Execute(batch => batch.DeleteUnreachableRoute(TunnelTable.WireGuardRange), Errno.ESRCH);
    }

    private IWireGuardDriver Create(string name, Action creating)
    {
        creating();
        if (Find(name) is { } broken)
            Remove(broken);
        return module.TryCreate(name) ? module : userspace.TryCreate(name) ? userspace : throw new IOException(
            $"this host's kernel has no module wireguard, and {WireGuardProgram.Name} is not installed: install the package "
            + $"{WireGuardProgram.Name}, or a kernel with the module");
    }

    private LinkInfo Require(string name) => Find(name) ?? throw new IOException($"the WireGuard link {name} no longer exists");

    private void Remove(LinkInfo link)
    {
        DriverOf(link).Remove(link.Name);
        module.Remove(link.Name); // the link of a process that is still ending, or that runs in another cgroup
    }

    private IWireGuardDriver DriverOf(LinkInfo link) => link.Kind == UserspaceDriver.Kind ? userspace : module;

    private LinkInfo? Find(string name)
    {
        try
        {
            return route.List(batch => batch.FindLink(name), RouteParsers.Link).FirstOrDefault();
        }
        catch (LinuxException missing) when (missing.Errno == Errno.ENODEV)
        {
            return null;
        }
    }

    private List<LinkInfo> Links() => route.List(LinkMessages.DumpLinks, RouteParsers.Link);

    private void Execute(Action<NetlinkBatch> write, params ReadOnlySpan<int> ignoredErrors)
    {
        var batch = new NetlinkBatch();
        write(batch);
        route.Execute(batch, ignoredErrors);
    }
}
