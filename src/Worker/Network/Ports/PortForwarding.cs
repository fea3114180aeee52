using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>The ports that the kernel forwards to containers and services. Only the network thread uses this object.</summary>
/// <param name="whenLost">Called when connections may wait for a backend that is gone.</param>
internal sealed class PortForwarding(HostState state, HostKernel kernel, NetworkStore store, Action whenLost)
{
    private readonly List<LostBackends> lost = [];
    private ForwardedPorts forwarded = ForwardedPorts.Empty;

    /// <summary>Writes the whole nf_tables table again from the known state.</summary>
    internal void Rebuild()
    {
        var desired = state.WantedPorts();
        state.Foreign = kernel.Forwarding.Enable(state.NamedBridges, kernel.Bridges.Links);
        kernel.Bridges.Apply(RuleSet.Rebuild(kernel.Names, state.RuledNetworks, state.Foreign, desired));
        kernel.Outliers.Create(PortForwardingPlan.Shared(desired));
        forwarded = desired;
    }

    /// <summary>The same after another program has changed the table. UDP flows that began without the rules get a backend.</summary>
    internal void Restore()
    {
        Rebuild();
        kernel.Bridges.FlushUdpFlows([.. forwarded.Keys.Select(port => new LostBackends(port, []))]);
    }

    /// <summary>Changes a part of the table. If the kernel refuses because another program has changed it, writes all of it.</summary>
    internal void Change(NetlinkBatch part)
    {
        try
        {
            kernel.Bridges.Apply(part);
        }
        catch (LinuxException damaged) when (damaged.Errno is Errno.ENOENT or Errno.EEXIST or Errno.EBUSY)
        {
            Restore();
        }
    }

    /// <summary>Lets the host forward its containers' packets, and no others than before.</summary>
    internal void EnableForwarding()
    {
        var foreign = kernel.Forwarding.Enable(state.NamedBridges, kernel.Bridges.Links);
        if (foreign == state.Foreign)
            return;
        Change(RuleSet.ReplaceForeign(kernel.Names, foreign));
        state.Foreign = foreign;
    }

    /// <summary>Changes the kernel's rules to match the state.</summary>
    internal void Apply()
    {
        var desired = state.WantedPorts();
        var plan = PortForwardingPlan.Diff(forwarded, desired);
        if (plan.IsEmpty)
            return;
        var gone = plan.Lost(forwarded, desired);
        Change(RuleSet.Change(kernel.Names, plan, forwarded));
        kernel.Outliers.SetBalancedPorts(PortForwardingPlan.Shared(desired));
        kernel.Bridges.FlushUdpFlows(gone);
        forwarded = desired;
        lost.AddRange(
            gone.Where(port => port.Port.Protocol == PortProtocol.Tcp
                && port.Backends.Any(backend => state.Ejected.Contains(backend) || kernel.Tunnels.LeadTo(backend))));
        if (lost.Count > 0)
            whenLost();
    }

    /// <summary>Deletes the conntrack entries of connections that a removed backend never replied to.</summary>
    internal void FlushUnreplied()
    {
        if (lost.Count == 0)
            return;
        var gone = lost.GroupBy(port => port.Port).ToImmutableDictionary(
            port => port.Key.Port, port =>
                port.SelectMany(one => one.Backends).Except(PortForwardingPlan.Backends(forwarded, port.Key)).ToImmutableHashSet());
        lost.Clear();
        kernel.Bridges.FlushUnreplied(gone);
    }

    /// <summary>Forgets the rules, which were deleted.</summary>
    internal void Clear() => forwarded = ForwardedPorts.Empty;

    /// <summary>Decides which ports of the table to publish; null: a newer table is in force.</summary>
    internal ServicePortPlan? Plan(ServiceTable table) =>
        table.Version >= state.Services.Version ? ServicePortPlan.Build(table, state.Services.Ports, state.Sandboxes.Values) : null;

    /// <summary>Puts the table into force. Returns the ports that are no longer published.</summary>
    internal ImmutableArray<HeldPort> Publish(ServiceTable table, IReadOnlySet<HeldPort> refused)
    {
        var before = state.Services.Ports;
        state.Services = table with { Ports = ServicePortPlan.Accept(table, before, refused) };
        Apply();
        store.SaveServices(state.Services);
        return [.. before.Select(ServicePortPlan.Held).Except(state.Services.Ports.Select(ServicePortPlan.Held))];
    }

    /// <summary>Returns those of the ports that are already in use on this host, with the reason.</summary>
    internal IReadOnlyList<PortInUse> FindInUse(ImmutableArray<PortRequest> wanted)
    {
        var bound = SocketTable.Read();
        return [.. wanted.Where(port => port.HostPort != 0)
            .Select(port => (Port: port, Reason: state.PublishedBy(port.Protocol, port.HostIp, port.HostPort)
                ?? bound.DescribeHolder(port.Protocol, port.HostIp, port.HostPort)))
            .Where(found => found.Reason is not null)
            .Select(found => new PortInUse(found.Port.Protocol, found.Port.HostIp, found.Port.HostPort, found.Reason!))];
    }

    /// <summary>Says why a port could not be reserved.</summary>
    internal string Explain(HeldPort port)
        => state.PublishedBy(port.Protocol, port.HostIp, port.Port) ?? ExplainForeign(port);

    /// <summary>Says which other program has a port.</summary>
    internal static string ExplainForeign(HeldPort port)
        => SocketTable.Read().DescribeHolder(port.Protocol, port.HostIp, port.Port)
            ?? (port.HostIp is { } ip && !IPAddress.Any.Equals(ip)
                ? $"port {new HostPort(port.Protocol, port.Port)} cannot be published on {ip}: it is in use, or the host does not have that address"
                : $"port {new HostPort(port.Protocol, port.Port)} is already in use by another process");
}
