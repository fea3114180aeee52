using System.Globalization;
using System.Net.NetworkInformation;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Macvlan;

/// <summary>
/// The parents of macvlan networks, and the containers' links on them. A parent is looked up for each container, so it may come late in a
/// boot. Only the network thread uses this object.
/// </summary>
internal sealed class MacvlanLinks(HostState state, HostKernel kernel)
{
    private const int MaxVlanId = 4094;
    private const int DefaultMtu = 1500;

    /// <summary>A network without a parent gets a link of its own that leads nowhere.</summary>
    internal static string? ParentName(LinkNames names, HostNetwork network) =>
        network.Macvlan is { } settings ? settings.Parent ?? names.Bridge(network.Id) : null;

    /// <summary>Returns the network's parent. It creates a VLAN link that is missing, or the network's own link.</summary>
    /// <exception cref="NetworkException">The host has no usable parent. No link was created.</exception>
    internal LinkInfo EnsureParent(HostNetwork network)
    {
        var name = ParentName(kernel.Names, network)!;
        if (Others(network).FirstOrDefault(other => other.Macvlan!.IsPassthru || network.Macvlan!.IsPassthru) is { } rival)
            throw Refused(network, $"network {rival.Name} has the parent {name} too, and the mode passthru needs it alone");
        if (kernel.Bridges.FindLink(name) is not { } parent)
            return CreateParent(network, name);
        if (parent.Mac is null)
            throw Refused(network, $"its parent {name} is not an Ethernet interface");
        if (parent.Port != BridgePortOptions.None)
            throw Refused(network, $"its parent {name} is a port of a bridge: make that bridge the parent");
        return network.Mtu > parent.Mtu ? throw Refused(network, $"its MTU is larger than that of its parent {name}, {parent.Mtu}") : parent;
    }

    /// <summary>Deletes the parent of a removed network, if this instance has made it and no other network uses it.</summary>
    internal void ReleaseParent(HostNetwork network)
    {
        if (!Others(network).Any())
            kernel.Bridges.DeleteOwnLink(ParentName(kernel.Names, network)!);
    }

    /// <summary>Creates a container's interface, and returns its MAC.</summary>
    internal PhysicalAddress Plug(string sandboxId, EndpointInfo endpoint, SandboxNamespace ns)
    {
        var network = state.Networks[endpoint.NetworkId].Network;
        var (settings, parent) = (network.Macvlan!, EnsureParent(network));
        // The final name, such as eth0, may be taken on the host.
        var link = new MacvlanLink(
            kernel.Names.Veth(sandboxId, endpoint.Index), parent.Index, settings.KernelMode, settings.IsPassthru ? null : endpoint.Mac,
            network.Mtu);
        try
        {
            kernel.Bridges.Change(batch => batch.CreateMacvlan(link, ns.Handle));
        }
        catch (LinuxException error) when (Explain(error.Errno, parent.Name) is { } reason)
        {
            throw Refused(network, reason, error);
        }

        ns.Rename(link.Name, endpoint.InterfaceName);
        // The segment's switches and neighbours learn at once that the address is here now.
        ns.SetSysctls([(NetSysctl.OfLink(endpoint.InterfaceName, "arp_notify"), "1")]);
        return link.Mac ?? parent.Mac!;
    }

    private static string? Explain(int errno, string parent) => errno switch
    {
        Errno.EOPNOTSUPP => "this host's kernel lacks the module macvlan",
        Errno.EBUSY => $"its parent {parent} belongs to a bridge, a bond or an ipvlan link",
        Errno.EINVAL => $"the kernel refuses another link on {parent}: it is not Ethernet, or the mode passthru allows only one",
        _ => null,
    };

    private static NetworkException Refused(HostNetwork network, string reason, LinuxException? cause = null) =>
        new($"network {network.Name}: {reason}", cause);

    private IEnumerable<HostNetwork> Others(HostNetwork network) => state.Networks.Values.Select(other => other.Network)
        .Where(other => other.Id != network.Id && ParentName(kernel.Names, other) == ParentName(kernel.Names, network));

    private LinkInfo CreateParent(HostNetwork network, string name)
    {
        if (network.Macvlan!.Parent is null)
            CreateDummy(name, network.Mtu ?? DefaultMtu);
        else
            CreateVlan(network, name);

        // The host itself takes no part in the segment.
        NetSysctl.Ensure(Ipv6Bridge.Setting(name, "disable_ipv6"), "1");
        kernel.Bridges.Change(batch =>
        {
            batch.SetAlias(name, kernel.Names.Alias(network));
            batch.SetUp(name);
        });
        return kernel.Bridges.FindLink(name) ?? throw Refused(network, $"another program has deleted its parent {name}");
    }

    private void CreateDummy(string name, int mtu)
    {
        try
        {
            kernel.Bridges.Change(batch => batch.CreateLink("dummy", name, mtu));
        }
        catch (LinuxException error) when (error.Errno == Errno.EOPNOTSUPP)
        {
            // A bridge without ports does the same. It has a carrier only as long as its MAC is not set.
            kernel.Bridges.Change(batch => batch.CreateLink("bridge", name, mtu));
        }
    }

    private void CreateVlan(HostNetwork network, string name)
    {
        var dot = name.LastIndexOf('.');
        if (dot <= 0 || kernel.Bridges.FindLink(name[..dot]) is not { } trunk)
            throw Refused(network, $"this host has no interface {name}, which the option parent names");
        if (!ushort.TryParse(name.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var id) || id is 0 or > MaxVlanId)
            throw Refused(network, $"its parent {name} does not exist, and does not end with a VLAN id from 1 to {MaxVlanId}");
        if (!trunk.IsEnabled || network.Mtu > trunk.Mtu)
            throw Refused(network, $"its VLAN needs {trunk.Name} to be up, with an MTU that is not below the network's");
        try
        {
            kernel.Bridges.Change(batch => batch.CreateVlan(name, trunk.Index, id));
        }
        catch (LinuxException error) when (error.Errno is Errno.EOPNOTSUPP or Errno.EEXIST)
        {
            throw Refused(network, error.Errno == Errno.EEXIST
                ? $"VLAN {id} of {trunk.Name} exists under another name: make that interface the parent"
                : $"its parent {name} is a VLAN, for which this host's kernel lacks the module 8021q", error);
        }
    }
}
