using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Networking;
using static Orchestrator.Linux.Netlink.NftKey;

namespace Orchestrator.Worker.Network.Access;

/// <summary>
/// Plans one family's table that judges connections to the addresses of nodes. It runs before their destination is rewritten, so it also
/// covers the ports that the shim relays. A container is judged on its own host, because other hosts see only that host's address.
/// <code>
/// prerouting  jumps to the next two by the source; protocol . port -> chain of the port, which runs its rules
/// internal    refuses this host's addresses to a container that has only internal networks
/// preview     refuses every address of a node, except for routes and the ports of services that allow the preview
/// admit-RULE  returns for the rule's clients and for other destinations
/// </code>
/// Each packet from the client is judged, so a connection ends with its right.
/// </summary>
internal sealed class PortAccessRules
{
    /// <summary>After conntrack and before NAT.</summary>
    private const int Priority = -140;
    private const string Preview = "preview", Internal = "internal";

    private readonly PlannedTable table = new();
    private readonly AccessInputs host;
    private readonly AddressFamily family;
    private readonly NftKeySet nodes, previews, ports;

    private PortAccessRules(AccessInputs host, AddressFamily family)
    {
        (this.host, this.family) = (host, family);
        nodes = new("nodes", family, DestinationAddress);
        previews = new("previews", family, SourceAddress);
        ports = new("ports", family, Protocol, DestinationPort) { IsVerdictMap = true };
    }

    internal static PlannedTable Plan(AccessInputs host, AddressFamily family) => new PortAccessRules(host, family).Build();

    private PlannedTable Build()
    {
        var all = host.ListPorts().FindAll(port => port.Rule.HostIp is not { } only || only.AddressFamily == family);
        var closed = all.FindAll(port => port.Rule.Config.Allow.Count > 0);
        var confined = host.Links.Where(link => link.Container.Request.IsPreview).SelectMany(link => InFamily(link.OwnAddresses)).ToList();
        var isolated = host.Links.Where(link => host.HasOnlyInternalNetworks(link.Container))
            .SelectMany(link => InFamily(link.OwnAddresses)).ToList();
        if (closed.Count + confined.Count + isolated.Count == 0)
            return table;
        var isolatedSet = Fill(new("isolated", family, SourceAddress), isolated);
        if (isolated.Count > 0)
            CloseHostToInternalNetworks();
        Fill(nodes, host.Policy.NodeAddresses);
        Fill(previews, confined);
        ConfinePreviews(confined, all.Select(port => port.Rule));
        table.Declare(ports);
        foreach (var port in closed.GroupBy(port => (port.Rule.Protocol, port.Rule.Port)))
        {
            var (name, rules) = ($"port-{port.First().Rule.Config.Protocol}-{port.Key.Port}", port.Select(Declare).ToList());
            table.Add(ports, NftKeys.From((byte)port.Key.Protocol, port.Key.Port), name);
            table.Declare(name, string.Join(' ', rules), chain =>
            {
                chain.Add(NftVerdict.Return, rule => rule.IsReply());
                chain.Add(NftVerdict.Return, rule => rule.InputName(NftExpressions.Equal, "lo"));
                rules.ForEach(target => chain.Jump(target, _ => { }));
            });
        }

        table.Declare("prerouting", $"{confined.Count > 0} {isolated.Count > 0}", chain =>
        {
            if (isolated.Count > 0)
                chain.Jump(Internal, rule => rule.In(isolatedSet));
            if (confined.Count > 0)
                chain.Jump(Preview, rule => rule.In(previews));
            chain.Add(rule => rule.In(ports));
        }, (NftHook.PreRouting, Priority));
        return table;
    }

    private void CloseHostToInternalNetworks()
    {
        table.Declare(AccessRule.Internal, Reset);
        table.Declare(Internal, "", chain =>
        {
            chain.Add(NftVerdict.Return, rule => rule.IsReply());
            chain.Add(NftVerdict.Return, rule => BridgeAccessRules.IsIcmpWithoutPing(rule, family));
            chain.Jump(AccessRule.Internal.Chain, IsFromContainerToHost);
        });
    }

    private void ConfinePreviews(List<IPAddress> confined, IEnumerable<PortRule> published)
    {
        var routes = table.Declare(new NftKeySet("routes", family, Protocol, DestinationPort));
        var opened = table.Declare(new NftKeySet("opened", family, SourceAddress, Protocol, DestinationPort));
        foreach (var port in host.Policy.Table.RoutePorts)
            table.Add(routes, NftKeys.From(NftExpressions.Tcp, port));
        foreach (var port in published)
        {
            foreach (var client in confined.Where(address => host.Policy.IsClient(address, port.Service)))
                table.Add(opened, [.. NftKeys.From(client), .. NftKeys.From((byte)port.Protocol, port.Port)]);
        }

        table.Declare(AccessRule.Preview, Reset);
        table.Declare(Preview, "", chain =>
        {
            chain.Add(NftVerdict.Return, rule => rule.IsReply());
            chain.Add(NftVerdict.Return, rule => rule.Protocol(family.Icmp()));
            chain.Add(NftVerdict.Return, rule => rule.In(routes));
            chain.Add(NftVerdict.Return, rule => rule.In(opened));
            chain.Jump(AccessRule.Preview.Chain, rule => rule.In(nodes));
            chain.Jump(AccessRule.Preview.Chain, rule => rule.DestinationIsLocal());
        });
    }

    /// <summary>Returns the rule's chain. Its ranges are in one set for each length, so their number does not matter.</summary>
    private string Declare((PortRule Rule, bool IsHere) found)
    {
        var (port, refuse) = (found.Rule, found.Rule.Rule.Chain);
        var ranges = AllowedClients.ListRanges(found.IsHere ? port.Config.Allow : []).Where(r => r.BaseAddress.AddressFamily == family)
            .GroupBy(range => range.PrefixLength, range => range.BaseAddress).OrderByDescending(same => same.Key)
            .Select(same => (Bits: same.Key, Set: Fill(new($"{refuse}-{same.Key}", family, SourceAddress), same))).ToList();
        var addresses = port is { IsHostMode: false, HostIp: null }
            ? nodes
            : Fill(new($"{refuse}-at", family, DestinationAddress), host.Policy.AddressesOf(port));
        var only = port.HostIp ?? (found.IsHere ? host.DefaultAddress : null);
        var clients = port is { IsPrivate: true, AdmitsAllContainers: false }
            ? Fill(new($"{refuse}-clients", family, SourceAddress), ListClients(port))
            : null;
        var version = $"{found.IsHere} {port.AdmitsAllContainers} {port.IsPrivate} {string.Join(' ', ranges.Select(one => one.Bits))}";
        table.Declare(port.Rule, Reset);
        table.Declare($"admit-{refuse}", version, chain =>
        {
            if (clients is not null)
                chain.Add(NftVerdict.Return, rule => IsFromContainerAndIn(rule, clients));
            if (port.AdmitsAllContainers)
                chain.Add(NftVerdict.Return, IsFromContainer);
            else
                chain.Jump(refuse, rule => IsFromContainerAndIn(rule, addresses));
            if (!found.IsHere || (only is not null && only.AddressFamily != family))
                return;
            if (only is not null)
                chain.Add(NftVerdict.Return, rule => rule.DestinationIsNot(only));
            chain.Jump(refuse, IsFromContainerToHost);
            ranges.ForEach(range => chain.Add(NftVerdict.Return, rule => rule.SourcePrefixIn(range.Set, range.Bits)));
            if (port.IsPrivate)
                chain.Add(NftVerdict.Return, rule => rule.In(nodes, SourceAddress));
            chain.Jump(refuse, rule => rule.DestinationIsLocal());
        });
        return $"admit-{refuse}";
    }

    private IEnumerable<IPAddress> ListClients(PortRule port) =>
        host.Links.SelectMany(link => link.Endpoint.Addresses).Where(address => host.Policy.IsClient(address, port.Service));

    /// <summary>A new connection gets no response. One that was open learns of its end.</summary>
    private static void Reset(ChainWriter chain)
    {
        chain.Add(NftVerdict.Accept, rule => rule.MaskedTcpFlags(NftExpressions.Reset, NftExpressions.Equal, NftExpressions.Reset));
        chain.Add(rule =>
        {
            rule.Protocol(NftExpressions.Tcp);
            rule.Established();
            rule.Count();
            rule.Reject(NftExpressions.Tcp);
        });
    }

    private void IsFromContainer(NftExpressions rule) => rule.InputNamePrefix(NftExpressions.Equal, host.Names.BridgePrefix);

    private void IsFromContainerAndIn(NftExpressions rule, NftKeySet addresses)
    {
        IsFromContainer(rule);
        rule.In(addresses);
    }

    private void IsFromContainerToHost(NftExpressions rule)
    {
        IsFromContainer(rule);
        rule.DestinationIsLocal();
    }

    private NftKeySet Fill(NftKeySet set, IEnumerable<IPAddress> addresses)
    {
        foreach (var address in InFamily(addresses))
            table.Add(set, NftKeys.From(address));
        return table.Declare(set);
    }

    private IEnumerable<IPAddress> InFamily(IEnumerable<IPAddress> addresses) => addresses.Where(one => one.AddressFamily == family);
}
