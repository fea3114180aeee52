using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Lab;

/// <summary>The packet rules with which the switch routes between its segments: NAT, and cuts between hosts on different ones.</summary>
internal static class LabRouterRules
{
    private const string Forward = "forward";
    private const string Prerouting = "prerouting";
    private const string Output = "output";
    private const string Postrouting = "postrouting";

    /// <summary>Adds the rules of the batch's family to its empty table.</summary>
    internal static void Write(NftBatch batch, IReadOnlyList<LabPort> ports, IEnumerable<DroppedFrames> drops)
    {
        batch.AddBaseChain(Forward, "filter", NftHook.Forward, priority: 0);
        foreach (var drop in drops)
        {
            if (AddressOf(drop.Input) is not { } from || AddressOf(drop.Output) is not { } to)
                continue;
            batch.AddRule(Forward, NftVerdict.Drop, rule =>
            {
                rule.SourceIn(Only(from));
                rule.DestinationIn(Only(to));
            });
        }

        if (batch.Addresses == AddressFamily.InterNetwork && ports.Any(port => port.PublicAddress is not null))
            WriteNat(batch, ports);

        IPAddress? AddressOf(string? host) => ports.Where(port => port.Host == host).SelectMany(port => port.Addresses)
            .Select(own => own.Address).FirstOrDefault(address => address.AddressFamily == batch.Addresses);
    }

    private static void WriteNat(NftBatch batch, IReadOnlyList<LabPort> ports)
    {
        batch.AddBaseChain(Prerouting, "nat", NftHook.PreRouting, priority: -100);
        batch.AddBaseChain(Output, "nat", NftHook.Output, priority: -100);
        batch.AddBaseChain(Postrouting, "nat", NftHook.PostRouting, priority: 100);
        batch.AddRule(Forward, NftVerdict.Accept, rule => rule.Established());
        batch.AddRule(Forward, NftVerdict.Accept, rule => rule.DestinationWasRewritten());
        foreach (var port in ports)
        {
            if (port.PublicAddress is not { } outside)
                continue;
            var inside = port.Addresses[0].Address;
            batch.AddRule(Forward, NftVerdict.Drop, rule => rule.OutputName(NftExpressions.Equal, port.Segment));
            batch.AddRule(Postrouting, rule =>
            {
                rule.SourceIn(Only(inside));
                rule.RewriteSourceTo(outside);
            });
            foreach (var chain in port.IsOutboundOnly ? [] : (string[])[Prerouting, Output])
            {
                batch.AddRule(chain, rule =>
                {
                    // As with many routers, the host does not reach itself by its public address.
                    rule.SourceNotIn(Only(inside));
                    rule.DestinationIn(Only(outside));
                    rule.RewriteTo(inside, port: null);
                });
            }
        }
    }

    private static IPNetwork Only(IPAddress address) => new(address, address.AddressFamily.Bits());
}
