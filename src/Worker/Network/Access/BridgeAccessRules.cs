using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Plan;
using static Orchestrator.Linux.Netlink.NftKey;

namespace Orchestrator.Worker.Network.Access;

/// <summary>
/// Plans the table that judges the frames of containers, on the sender's host and again on the receiver's. It needs no connection
/// tracking, which bridges lack on some kernels, and it never sees the TCP segments that take the fast path.
/// <code>
/// prerouting  closes the metadata service; checks the sender; then destination -> "to" chain of its service
/// forward     remembers the UDP flows that a closed service begins; judges what reaches its link by another address, such as a broadcast
/// check       a container may use only its own MAC and addresses, also in ARP and in neighbour advertisements
/// to-SERVICE  accepts the service's clients and replies, and counts and drops the rest
/// </code>
/// The host's own packets, and so routes, health checks and published ports, enter a bridge from above and pass neither hook.
/// </summary>
internal sealed class BridgeAccessRules
{
    internal const int DnsPort = 53;

    /// <summary>Ahead of outlier detection, which would take a refused client's silence for a dead backend.</summary>
    private const int Priority = -400;
    private const string Check = "check", Advertisement = "advertisement", Replies = "replies";
    private const byte NeighbourAdvertisement = 136;

    private static readonly NftKeySet Confined = new("confined", default, InputName);
    private static readonly NftKeySet Previews = new("previews", default, InputName);
    private static readonly NftKeySet Checked = new("checked", default, InputName);
    private static readonly NftKeySet Macs = new("macs", default, InputName, SourceMac);
    private static readonly NftKeySet Advertisers = new("advertisers", default, InputName) { IsVerdictMap = true };
    private static readonly NftKeySet ClosedLinks = new("closed-links", default, OutputName) { IsVerdictMap = true };
    private static readonly Sets Ipv4 = new(AddressFamily.InterNetwork), Ipv6 = new(AddressFamily.InterNetworkV6);
    private static readonly Sets[] Families = [Ipv4, Ipv6];

    private readonly PlannedTable table = new();

    internal static PlannedTable Plan(AccessInputs host) => new BridgeAccessRules().Build(host);

    /// <summary>Errors and neighbour discovery, which the connections in the other direction need.</summary>
    internal static void IsIcmpWithoutPing(NftExpressions rule, AddressFamily family) =>
        rule.IcmpType(family, NftExpressions.NotEqual, family == AddressFamily.InterNetworkV6 ? (byte)128 : (byte)8);

    private static Sets Of(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? Ipv6 : Ipv4;

    private PlannedTable Build(AccessInputs host)
    {
        var networks = host.Links.Select(link => link.Endpoint.NetworkId).ToHashSet();
        var members = host.Policy.Members.Where(member => networks.Contains(member.Network)).ToList();
        var targets = ListTargets(host, members);
        var guarded = targets.Select(target => target.Network).ToHashSet();
        var confined = host.Links.FindAll(link => host.Policy.ClosesMetadata(link.Container.Request));
        var checkedLinks = host.Links.FindAll(link => link.Container.Request.IsPreview || guarded.Contains(link.Endpoint.NetworkId));
        if (confined.Count > 0)
            CloseMetadata(confined, host.MetadataAddresses);
        if (checkedLinks.Count > 0)
            CheckSenders(checkedLinks, host.ListNeighboursOfPreviews());
        if (targets.Count > 0)
            CloseServices(host, targets, members.ToLookup(one => one.Service.Value, one => one.Address));
        var parts = (confined.Count > 0, checkedLinks.Count > 0, targets.Count > 0);
        if (!table.IsEmpty)
            table.Declare("prerouting", $"{parts}", chain => WritePrerouting(chain, host.Names, parts), (NftHook.PreRouting, Priority));
        return table;
    }

    /// <summary>The table lacks the tasks that the managers have given up, and a node that was lost may still run them.</summary>
    private static List<Member> ListTargets(AccessInputs host, List<Member> members)
    {
        var own = from link in host.Links
                  where link.Container.Request.Service is not null
                  from address in link.Endpoint.Addresses
                  select new Member(address, link.Endpoint.NetworkId, new(link.Container.Request.Service!));
        return [.. own.Concat(members).Where(one => host.Policy.FindClosed(one.Service) is not null).DistinctBy(one => one.Address)];
    }

    private void CloseMetadata(List<ContainerLink> links, IEnumerable<IPAddress> addresses)
    {
        Declare(sets => sets.Metadata);
        table.Declare(Confined);
        links.ForEach(link => table.Add(Confined, NftKeys.From(link.Name)));
        foreach (var address in addresses)
            table.Add(Of(address).Metadata, NftKeys.From(address));
        table.Declare(AccessRule.Metadata, chain =>
        {
            // Some clouds have their resolver at the same address.
            foreach (var protocol in (byte[])[NftExpressions.Udp, NftExpressions.Tcp])
                chain.Add(NftVerdict.Return, rule => rule.ToPort(protocol, DnsPort));
        });
    }

    private void CheckSenders(List<ContainerLink> links, IEnumerable<IPAddress> neighbours)
    {
        Declare(sets => sets.Own, sets => sets.Neighbours);
        Array.ForEach([Checked, Macs, Previews, Advertisers], set => table.Declare(set));
        foreach (var link in links)
        {
            var name = NftKeys.From(link.Name);
            table.Add(Checked, name);
            table.Add(Macs, [.. name, .. NftKeys.From(link.Endpoint.Mac)]);
            foreach (var address in link.OwnAddresses)
                table.Add(Of(address).Own, [.. name, .. NftKeys.From(address)]);
            if (link.Container.Request.IsPreview)
                table.Add(Previews, name);
            if (link.Endpoint.Address6 is { } advertised)
                AllowAdvertisement(link.Name, advertised);
        }

        foreach (var address in neighbours)
            table.Add(Of(address).Neighbours, NftKeys.From(address));
        table.Declare(AccessRule.Forged);
        table.Declare(AccessRule.Preview);
        table.Declare(Check, "", WriteCheck);
        table.Declare(Advertisement, "", chain =>
        {
            chain.Add(rule => rule.In(Advertisers));
            chain.Add(NftVerdict.Return, rule => rule.Advertises([0xfe, 0x80]));
            chain.Jump(AccessRule.Forged.Chain, _ => { });
        });
    }

    /// <summary>A chain for each link, because nft could not read a listing again that has an advertisement's target in a key.</summary>
    private void AllowAdvertisement(string link, IPAddress own)
    {
        table.Add(Advertisers, NftKeys.From(link), link);
        table.Declare(link, $"{own}", chain => chain.Add(NftVerdict.Accept, rule => rule.Advertises(own.GetAddressBytes())));
    }

    /// <param name="addresses">Those of each service on the host's networks.</param>
    private void CloseServices(AccessInputs host, List<Member> targets, ILookup<string, IPAddress> addresses)
    {
        Declare(sets => sets.Targets, sets => sets.Senders, sets => sets.Closed, sets => sets.Flows);
        table.Declare(ClosedLinks);
        foreach (var service in targets.GroupBy(target => host.Policy.FindClosed(target.Service)!, target => target.Address))
        {
            var (to, from) = (AccessRule.From(service.Key).Chain, $"from-{service.Key.Name}-{service.Key.Id}");
            DeclareService(service.Key, from);
            foreach (var client in service.Key.Clients.SelectMany(client => addresses[client.Value]))
                table.Add(Of(client).ClientsOf(service.Key), NftKeys.From(client));
            foreach (var target in service)
            {
                table.Add(Of(target).Targets, NftKeys.From(target), to);
                table.Add(Of(target).Senders, NftKeys.From(target), from);
                table.Add(Of(target).Closed, NftKeys.From(target));
            }
        }

        var owners = targets.ToDictionary(target => target.Address, target => host.Policy.FindClosed(target.Service)!);
        foreach (var link in host.Links)
        {
            if (link.Endpoint.Addresses is [var address, ..] && owners.TryGetValue(address, out var service))
                table.Add(ClosedLinks, NftKeys.From(link.Name), AccessRule.From(service).Chain);
        }

        table.Declare(Replies, "", WriteReplies);
        table.Declare("forward", "", WriteForward, (NftHook.Forward, Priority));
    }

    private void DeclareService(ServiceAccess service, string from)
    {
        Declare(sets => sets.ClientsOf(service));
        table.Declare(AccessRule.From(service), chain =>
        {
            foreach (var sets in Families)
                chain.Add(NftVerdict.Accept, sets.Match(rule => rule.In(sets.ClientsOf(service))));
            chain.Jump(Replies, _ => { });
        });

        // A flow with a client is not remembered, so that it ends with the client's right.
        table.Declare(from, "", chain => Array.ForEach(Families, sets => chain.Add(sets.Match(rule =>
        {
            rule.NotIn(sets.ClientsOf(service), DestinationAddress);
            rule.Protocol(NftExpressions.Udp);
            rule.Remember(sets.Flows, DestinationAddress, DestinationPort, SourceAddress, SourcePort);
        }))));
    }

    private void Declare(params Func<Sets, NftKeySet>[] kinds)
    {
        foreach (var set in kinds.SelectMany(Families.Select))
            table.Declare(set);
    }

    private static void WritePrerouting(ChainWriter chain, LinkNames names, (bool Metadata, bool Senders, bool Services) parts)
    {
        chain.Add(NftVerdict.Accept, rule => rule.InputNamePrefix(NftExpressions.NotEqual, names.Prefix));
        if (parts.Senders)
            chain.Jump(Check, rule => rule.In(Checked));
        chain.Add(NftVerdict.Accept, OpensNothing);
        foreach (var sets in Families)
        {
            if (parts.Metadata)
                chain.Jump(AccessRule.Metadata.Chain, sets.Match(rule => rule.In(sets.Metadata), rule => rule.In(Confined)));
            if (parts.Senders)
                chain.Jump(AccessRule.Preview.Chain, sets.Match(rule => rule.In(sets.Neighbours), rule => rule.In(Previews)));
            if (parts.Services)
                chain.Add(sets.Match(rule => rule.In(sets.Targets)));
        }
    }

    private static void WriteForward(ChainWriter chain)
    {
        chain.Add(NftVerdict.Accept, OpensNothing);
        chain.Add(NftVerdict.Accept, rule => rule.CarriesArp());
        foreach (var sets in Families)
        {
            chain.Add(sets.Match(rule => rule.Protocol(NftExpressions.Udp), rule => rule.In(sets.Senders)));
            // It was judged before br_netfilter may have rewritten a published port to this address.
            chain.Add(NftVerdict.Accept, sets.Match(rule => rule.In(sets.Closed)));
        }

        chain.Add(rule => rule.In(ClosedLinks));
    }

    private static void WriteCheck(ChainWriter chain)
    {
        chain.Jump(AccessRule.Forged.Chain, rule => rule.NotIn(Macs));
        chain.Jump(Advertisement, Ipv6.Match(rule => rule.IcmpType(Ipv6.Family, NftExpressions.Equal, NeighbourAdvertisement)));
        foreach (var sets in Families)
            chain.Add(NftVerdict.Return, sets.Match(rule => rule.In(sets.Own)));
        chain.Add(NftVerdict.Return, rule =>
        {
            rule.CarriesArp();
            rule.In(Ipv4.Own, InputName, ArpSender);
        });

        // Neighbour discovery and multicast listeners use these sources.
        foreach (var source in (IPNetwork[])[SubnetPlan.LinkLocal, new(IPAddress.IPv6Any, 128)])
            chain.Add(NftVerdict.Return, Ipv6.Match(rule => rule.Protocol(NftExpressions.Icmp6), rule => rule.SourceIn(source)));
        chain.Jump(AccessRule.Forged.Chain, _ => { });
    }

    private static void WriteReplies(ChainWriter chain)
    {
        foreach (var sets in Families)
        {
            chain.Add(NftVerdict.Accept, sets.Match(
                rule => rule.Protocol(NftExpressions.Udp), rule => rule.In(sets.Flows), rule => rule.Remember(sets.Flows)));
            chain.Add(NftVerdict.Accept, sets.Match(rule => rule.IsLaterFragment(sets.Family)));
            chain.Add(NftVerdict.Accept, sets.Match(rule => IsIcmpWithoutPing(rule, sets.Family)));
        }
    }

    /// <summary>Only a SYN without ACK opens a TCP connection. A receiver resets any other segment that belongs to none.</summary>
    private static void OpensNothing(NftExpressions rule) =>
        rule.MaskedTcpFlags(NftExpressions.Syn | NftExpressions.Ack, NftExpressions.NotEqual, NftExpressions.Syn);

    /// <summary>The sets that exist once for each family.</summary>
    private sealed class Sets(AddressFamily family)
    {
        internal AddressFamily Family => family;

        internal NftKeySet Metadata => Named("metadata", DestinationAddress);

        internal NftKeySet Own => Named("own", InputName, SourceAddress);

        internal NftKeySet Neighbours => Named("neighbours", DestinationAddress);

        internal NftKeySet Closed => Named("closed", DestinationAddress);

        internal NftKeySet Targets => Named("targets", DestinationAddress) with { IsVerdictMap = true };

        internal NftKeySet Senders => Named("senders", SourceAddress) with { IsVerdictMap = true };

        internal NftKeySet Flows =>
            Named("flows", SourceAddress, SourcePort, DestinationAddress, DestinationPort) with { Timeout = TimeSpan.FromMinutes(2) };

        internal NftKeySet ClientsOf(ServiceAccess service) => Named($"clients-{service.Id}-", SourceAddress);

        /// <summary>All of the conditions, for a frame of this family.</summary>
        internal Action<NftExpressions> Match(params Action<NftExpressions>[] conditions) => rule =>
        {
            rule.Carries(family);
            foreach (var condition in conditions)
                condition(rule);
        };

        private NftKeySet Named(string name, params ReadOnlySpan<NftKey> key) =>
            new(name + (family == AddressFamily.InterNetworkV6 ? "6" : "4"), family, [.. key]);
    }
}
