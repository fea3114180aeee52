using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The links on the host that belong to no instance of this program.</summary>
/// <param name="IsRouter">The operator has switched ip_forward on, so packets between them may pass.</param>
/// <param name="Routing">Links for which the operator has switched forwarding on.</param>
/// <param name="Named">Bridges of containers whose names the user has chosen. They are not foreign, but their names do not show
/// that.</param>
internal sealed record ForeignLinks(bool IsRouter, ImmutableArray<string> Routing, ImmutableArray<string> Named)
{
    internal static ForeignLinks Routed { get; } = new(IsRouter: true, [], []);

    public bool Equals(ForeignLinks? other) =>
        other is not null && IsRouter == other.IsRouter && Routing.SequenceEqual(other.Routing) && Named.SequenceEqual(other.Named);

    public override int GetHashCode() => HashCode.Combine(IsRouter, Routing.Length);
}

/// <summary>
/// The instance's nf_tables table of one family. Established connections live in conntrack, so replacing rules never breaks one.
/// <code>
/// raw         drops packets to 127.0.0.0/8 that do not come from lo: the bridges' route_localnet must not open the host's loopback
/// prerouting  for a local destination: protocol . port -> chain of the port, which picks a backend and rewrites the destination
/// output      the same for the host's own connections
/// others      unless the host is a router: drops packets from one foreign link to another. With br_netfilter, frames that stay on a
///             bridge pass this chain too, and are accepted
/// forward     accepts replies. Then drops packets into or out of an internal network, accepts connections to published ports and packets
///             from the cluster's other hosts, which filter what they send, and drops all others that go to another host or into a bridge
/// postrouting rewrites the source to the host's: out of the host; from 127.0.0.1 (the container could not reply to it); back into the
///             same bridge (another container there would reply directly, without the rewrite)
/// input       refuses connections to a published port without a backend, which would otherwise time out. It exists only beside
///             such a port, because every packet of the tunnels would pass it
/// </code>
/// </summary>
internal static class RuleSet
{
    internal const string Ports = "ports";
    internal const string Refused = "refused";
    internal const string RefusedOnAddress = "refused-on-address";
    private const string Others = "others";
    private const string SameBridge = "same-bridge";
    private static readonly IPNetwork Loopback = new(new IPAddress([127, 0, 0, 0]), 8);

    /// <summary>Packets to these addresses cannot leave their link, so they are not rewritten, and the shim relays them.</summary>
    private static readonly (string Chain, IPNetwork Range)[] Relayed =
        [("output", new(IPAddress.IPv6Loopback, 128)), ("output", SubnetPlan.LinkLocal), ("prerouting", SubnetPlan.LinkLocal)];

    /// <summary>Replaces the whole table in one transaction, whether or not it exists.</summary>
    internal static NetlinkBatch Rebuild(
        LinkNames names, AddressFamily family, IReadOnlyList<RuledNetwork> networks, ForeignLinks foreign, PortTable ports)
    {
        var batch = new NftBatch(names.Table, family);
        batch.AddTable();
        batch.DeleteTable();
        batch.AddTable();
        batch.AddPortMap(Ports);
        batch.AddPortSet(Refused);
        batch.AddAddressPortSet(RefusedOnAddress);
        batch.AddDynamicLinkPairSet(SameBridge, TimeSpan.FromHours(1));
        batch.AddBaseChain("prerouting", "nat", NftHook.PreRouting, -100);
        batch.AddBaseChain("output", "nat", NftHook.Output, -100);
        batch.AddBaseChain(Others, "filter", NftHook.Forward, -1);
        batch.AddBaseChain("forward", "filter", NftHook.Forward, 0);
        batch.AddBaseChain("postrouting", "nat", NftHook.PostRouting, 100);
        batch.AddChain(DirectAccessRules.Chain);
        batch.AddChain(LinkedPortRules.Chain);
        batch.AddChain(PublicAddress.Chain);
        WriteLoopback(batch);
        foreach (var chain in (ReadOnlySpan<string>)["prerouting", "output"])
        {
            batch.AddRule(chain, rule =>
            {
                rule.DestinationIsLocal();
                rule.ProtocolAndPortVerdict(Ports);
            });
            batch.AddRule(chain, rule => rule.Jump(PublicAddress.Chain));
        }

        if (ports.RefusedCount > 0)
            WriteInput(batch);
        WriteForeign(batch, foreign);
        WriteNetworks(batch, names, networks);
        foreach (var (port, targets) in ports.Ports)
            AddPort(batch, port, targets);
        return batch.Finish();
    }

    /// <summary>Replaces the rules of all networks; ports stay as they are.</summary>
    internal static NetlinkBatch ReplaceNetworks(LinkNames names, AddressFamily family, IReadOnlyList<RuledNetwork> networks)
    {
        var batch = new NftBatch(names.Table, family);
        batch.FlushChain("forward");
        batch.FlushChain("postrouting");
        WriteNetworks(batch, names, networks);
        return batch.Finish();
    }

    internal static NetlinkBatch ReplaceForeign(LinkNames names, AddressFamily family, ForeignLinks foreign)
    {
        var batch = new NftBatch(names.Table, family);
        batch.FlushChain(Others);
        WriteForeign(batch, foreign);
        return batch.Finish();
    }

    internal static NetlinkBatch Change(LinkNames names, AddressFamily family, PortForwardingPlan plan, PortTable before, PortTable after)
    {
        var (batch, have) = (new NftBatch(names.Table, family), before.Ports);
        if (before.RefusedCount == 0 && after.RefusedCount > 0)
            WriteInput(batch);
        if (before.RefusedCount > 0 && after.RefusedCount == 0)
        {
            batch.FlushChain("input");
            batch.DeleteChain("input");
        }

        foreach (var port in plan.Remove)
        {
            batch.DeletePortElement(Ports, (byte)port.Protocol, port.Port);
            Refuse(batch, port, have[port], []);
            batch.FlushChain(Chain(port));
            batch.DeleteChain(Chain(port));
        }

        foreach (var (port, targets) in plan.Replace)
        {
            batch.FlushChain(Chain(port));
            Refuse(batch, port, have[port], targets);
            WriteTargets(batch, port, targets);
        }

        foreach (var (port, targets) in plan.Add)
            AddPort(batch, port, targets);
        return batch.Finish();
    }

    internal static NetlinkBatch Delete(LinkNames names, AddressFamily family)
    {
        var batch = new NftBatch(names.Table, family);
        // Adding the table first prevents an error if it does not exist.
        batch.AddTable();
        batch.DeleteTable();
        return batch.Finish();
    }

    private static void WriteInput(NftBatch batch)
    {
        batch.AddBaseChain("input", "filter", NftHook.Input, 0);
        foreach (var protocol in (ReadOnlySpan<byte>)[NftExpressions.Tcp, NftExpressions.Udp])
        {
            batch.AddRule("input", rule =>
            {
                rule.Protocol(protocol);
                rule.ProtocolAndPortIn(Refused);
                rule.Reject(protocol);
            });
            batch.AddRule("input", rule =>
            {
                rule.Protocol(protocol);
                rule.DestinationProtocolAndPortIn(RefusedOnAddress);
                rule.Reject(protocol);
            });
        }
    }

    private static void WriteLoopback(NftBatch batch)
    {
        if (batch.Addresses == AddressFamily.InterNetworkV6)
        {
            foreach (var (chain, range) in Relayed)
                batch.AddRule(chain, NftVerdict.Accept, rule => rule.DestinationIn(range));

            return;
        }

        batch.AddBaseChain("raw", "filter", NftHook.PreRouting, -300);
        batch.AddRule("raw", NftVerdict.Drop, rule =>
        {
            rule.DestinationIn(Loopback);
            rule.InputName(NftExpressions.NotEqual, "lo");
        });
    }

    private static void WriteForeign(NftBatch batch, ForeignLinks foreign)
    {
        if (foreign.IsRouter)
            return;
        foreach (var link in foreign.Routing.Concat(foreign.Named))
            batch.AddRule(Others, NftVerdict.Accept, rule => rule.InputName(NftExpressions.Equal, link));

        foreach (var bridge in foreign.Named)
            batch.AddRule(Others, NftVerdict.Accept, rule => rule.OutputName(NftExpressions.Equal, bridge));

        // Without a list of the bridges: a new one must work at once, and also while the daemon is down.
        batch.AddRule(Others, NftVerdict.Accept, rule =>
        {
            rule.InputNamePrefix(NftExpressions.NotEqual, LinkNames.Common);
            rule.InputIsBridge();
            rule.OutputIsInput(SameBridge);
        });
        batch.AddRule(Others, NftVerdict.Drop, rule =>
        {
            rule.InputNamePrefix(NftExpressions.NotEqual, LinkNames.Common);
            rule.OutputNamePrefix(NftExpressions.NotEqual, LinkNames.Common);
        });
    }

    private static void WriteNetworks(NftBatch batch, LinkNames names, IReadOnlyList<RuledNetwork> networks)
    {
        batch.AddRule("forward", NftVerdict.Accept, rule => rule.Established());
        foreach (var network in networks.Where(network => network.Internal))
        {
            batch.AddRule("forward", NftVerdict.Drop, rule =>
            {
                rule.InputName(NftExpressions.Equal, network.Bridge);
                rule.OutputName(NftExpressions.NotEqual, network.Bridge);
            });
            DirectAccessRules.AddInbound(batch, network, rule => rule.Verdict(NftVerdict.Drop));
        }

        batch.AddRule("forward", NftVerdict.Accept, rule => rule.DestinationWasRewritten());
        batch.AddRule("forward", NftVerdict.Accept, rule => rule.InputNamePrefix(NftExpressions.Equal, names.TunnelPrefix));
        batch.AddRule("forward", NftVerdict.Drop, rule => rule.OutputNamePrefix(NftExpressions.Equal, names.TunnelPrefix));
        DirectAccessRules.Write(batch, networks);
        foreach (var network in networks)
        {
            DirectAccessRules.AddInbound(batch, network, rule => rule.Verdict(NftVerdict.Drop));
            if (network.Settings.Isolated)
            {
                // The bridge's ports are isolated, too. This is for packets that a container sends by way of the host.
                batch.AddRule("forward", rule =>
                {
                    rule.OutputName(NftExpressions.Equal, network.Bridge);
                    rule.Jump(LinkedPortRules.Chain);
                });
                batch.AddRule("forward", NftVerdict.Drop, rule => rule.OutputName(NftExpressions.Equal, network.Bridge));
            }

            if (batch.Addresses == AddressFamily.InterNetwork)
            {
                batch.AddRule("postrouting", rule =>
                {
                    rule.SourceIn(Loopback);
                    rule.OutputName(NftExpressions.Equal, network.Bridge);
                    rule.Masquerade();
                });
            }

            foreach (var prefix in network.Prefixes.Where(prefix => prefix.BaseAddress.AddressFamily == batch.Addresses))
                WriteSources(batch, network, prefix);
        }
    }

    private static void WriteSources(NftBatch batch, RuledNetwork network, IPNetwork prefix)
    {
        if (network.IsMasqueraded(batch.Addresses))
        {
            batch.AddRule("postrouting", rule =>
            {
                rule.SourceIn(prefix);
                rule.OutputName(NftExpressions.NotEqual, network.Bridge);
                if (network.Settings.SourceOf(batch.Addresses) is { } source)
                    rule.RewriteSourceTo(source);
                else
                    rule.Masquerade();
            });
        }

        batch.AddRule("postrouting", rule =>
        {
            rule.SourceIn(prefix);
            rule.OutputName(NftExpressions.Equal, network.Bridge);
            rule.DestinationWasRewritten();
            rule.Masquerade();
        });
    }

    private static void AddPort(NftBatch batch, HostPort port, ImmutableArray<PortTarget> targets)
    {
        batch.AddChain(Chain(port));
        WriteTargets(batch, port, targets);
        batch.AddPortElement(Ports, (byte)port.Protocol, port.Port, Chain(port));
        Refuse(batch, port, [], targets);
    }

    /// <summary>
    /// Updates the sets of ports without a backend, where connections are refused: on every address, or on the one that the port is
    /// published on.
    /// </summary>
    private static void Refuse(NftBatch batch, HostPort port, ImmutableArray<PortTarget> had, ImmutableArray<PortTarget> has)
    {
        static IEnumerable<IPAddress?> WithoutBackends(ImmutableArray<PortTarget> targets) =>
            targets.Where(target => target.Backends.IsEmpty).Select(target => target.HostIp);
        foreach (var address in WithoutBackends(had).Except(WithoutBackends(has)))
        {
            if (address is null)
                batch.DeletePortElement(Refused, (byte)port.Protocol, port.Port);
            else
                batch.DeleteAddressPortElement(RefusedOnAddress, address, (byte)port.Protocol, port.Port);
        }

        foreach (var address in WithoutBackends(has).Except(WithoutBackends(had)))
        {
            if (address is null)
                batch.AddPortElement(Refused, (byte)port.Protocol, port.Port, goTo: null);
            else
                batch.AddAddressPortElement(RefusedOnAddress, address, (byte)port.Protocol, port.Port);
        }
    }

    private static void WriteTargets(NftBatch batch, HostPort port, ImmutableArray<PortTarget> targets)
    {
        foreach (var target in targets)
        {
            Action<NftExpressions>? match = target.HostIp is { } ip
                ? rule => rule.DestinationIn(new IPNetwork(ip, ip.AddressFamily.Bits()))
                : null;
            if (target.Backends.IsEmpty)
                continue;
            if (target.BackendPorts.Length > 1)
                batch.AddBalanceRule(Chain(port), [.. target.Backends.Zip(target.BackendPorts, (a, p) => new IPEndPoint(a, p))], match);
            else if (target.Backends.Length > 1)
                batch.AddBalanceRule(Chain(port), target.Backends, target.TargetPort, match);
            // Also after the balancing rule: a packet that the old rules process while a transaction commits finds their map already empty.
            // Without this rule it would reach the socket that reserves the port.
            batch.AddRule(Chain(port), rule =>
            {
                match?.Invoke(rule);
                rule.RewriteTo(target.Backends[0], target.BackendPorts.FirstOrDefault(target.TargetPort));
            });
        }
    }

    private static string Chain(HostPort port) => $"port-{(port.Protocol == PortProtocol.Tcp ? "tcp" : "udp")}-{port.Port}";
}
