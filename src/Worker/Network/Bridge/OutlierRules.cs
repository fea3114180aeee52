using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// Passive health check: nf_tables rules, in tables beside the instance's own, by which the kernel records which backends do not respond to
/// the connections that this host sends them.
/// <code>
/// timeouts    keeps a half-closed connection to a published port for an hour
/// asks        records the backend of each new connection to a published port
/// replies     removes a backend that responds. Drops the first refusal of a backend, if the port has others: a second later the client
///             retries, and the port's rules choose another one
/// between     the same records for connections between containers, which only a bridge sees
/// </code>
/// Every packet of the tunnels passes "asks" and "replies", so they exist only while the host forwards a port.
/// </summary>
internal sealed class OutlierRules(LinkNames names, NetlinkSocket netfilter, AddressFamily addresses, ILogger log)
{
    internal const string Refused = "refused-once";
    private const string Asked = "asked";
    private const string Shared = "shared";
    private const string HalfClosed = "half-closed";

    /// <summary>
    /// The conntrack timeout of an idle connection that one side has closed. The kernel's default of a minute loses a late response. Days,
    /// as for open connections, would let clients that vanish fill the table.
    /// </summary>
    internal static readonly TimeSpan HalfClosedTimeout = TimeSpan.FromHours(1);

    private static readonly TimeSpan EntryTimeout = TimeSpan.FromSeconds(30);

    private ImmutableHashSet<HostPort> shared = [];
    private bool hasPorts;
    private ImmutableArray<NftFamily> present = [];

    /// <summary>The tables of the bridge family need a name for each family of addresses.</summary>
    private string Table => names.Table + (addresses == AddressFamily.InterNetworkV6 ? "-answers6" : "-answers");

    /// <summary>Creates the rules, or creates them again. A host without a part of them goes on without that part.</summary>
    internal void Create(PortTable ports)
    {
        (shared, hasPorts) = (ports.Balanced, !ports.Ports.IsEmpty);
        Create();
    }

    /// <summary>Adds the chains for the host's first port, and deletes them with the last one.</summary>
    internal void FollowPorts(ForwardedPorts ports)
    {
        if (hasPorts == !ports.IsEmpty)
            return;
        hasPorts = !ports.IsEmpty;
        var batch = new NftBatch(Table, addresses);
        if (hasPorts)
            WriteRecords(batch);
        else
            DeleteRecords(batch);
        if (netfilter.TryExecute(batch.Finish()) is not null)
            Create(); // another program has removed the rules, or the kernel lacks a part of them
    }

    /// <summary>Follows the published ports that have several backends.</summary>
    internal void SetBalancedPorts(ImmutableHashSet<HostPort> ports)
    {
        if (!present.Contains(addresses.ToNft()) || shared == ports || shared.SetEquals(ports))
            return;
        var batch = new NftBatch(Table, addresses);
        foreach (var port in shared.Except(ports))
            batch.DeletePortElement(Shared, (byte)port.Protocol, port.Port);
        foreach (var port in ports.Except(shared))
            batch.AddPortElement(Shared, (byte)port.Protocol, port.Port, goTo: null);
        shared = ports;
        if (netfilter.TryExecute(batch.Finish()) is not null)
            Create(); // another program has removed the rules
    }

    /// <summary>The addresses that have not responded for this time since a connection was sent to them.</summary>
    internal IReadOnlyList<IPAddress> ListUnresponsive(TimeSpan since)
    {
        try
        {
            return [.. present.SelectMany(family => NftDump.DynamicElements(netfilter, family, Table, Asked))
                .Where(one => EntryTimeout - one.Left >= since).Select(one => one.Address).Distinct()];
        }
        catch (LinuxException gone) when (gone.Errno == Errno.ENOENT)
        {
            Create();
            return [];
        }
    }

    /// <summary>Removes an address from the kernel's set. The next connection to it adds it again.</summary>
    internal void Forget(IPAddress address)
    {
        foreach (var family in present)
        {
            var batch = new NftBatch(Table, family);
            batch.DeleteAddressElement(Asked, address);
            if (netfilter.TryExecute(batch.Finish()) is { Errno: not Errno.ENOENT } error)
                throw error;
        }
    }

    internal void Delete()
    {
        present = [];
        foreach (var family in (ReadOnlySpan<NftFamily>)[addresses.ToNft(), NftFamily.Bridge])
        {
            var batch = new NftBatch(Table, family);
            batch.AddTable(); // prevents an error if it does not exist
            batch.DeleteTable();
            if (netfilter.TryExecute(batch.Finish()) is { } error && family == NftFamily.Ipv4)
                throw error; // a kernel without rules for bridges or IPv6 has no table to delete
        }
    }

    /// <summary>
    /// Drops the first refusal that a client gets. Its next attempt finds another backend, because the kernel forgets a connection that was
    /// refused. The second refusal passes: then probably no backend is there.
    /// </summary>
    /// <param name="match">Selects connections that have several backends.</param>
    internal static void WriteRefusals(NftBatch batch, string chain, Action<NftExpressions> match)
    {
        batch.AddRule(chain, NftVerdict.Accept, rule =>
        {
            Refusal(rule);
            rule.DestinationIn(Refused);
        });
        batch.AddRule(chain, NftVerdict.Drop, rule =>
        {
            Refusal(rule);
            rule.RememberDestination(Refused);
        });

        void Refusal(NftExpressions rule)
        {
            rule.HeaderProtocol(NftExpressions.Tcp);
            rule.RefusesConnection();
            rule.DestinationWasRewritten();
            match(rule);
        }
    }

    private void Create()
    {
        present = [];
        if (netfilter.TryExecute(Routed(withTimeouts: true)) is null || netfilter.TryExecute(Routed(withTimeouts: false)) is null)
            present = [addresses.ToNft()];
        if (netfilter.TryExecute(Bridged()) is { } error)
            log.OutlierDetectionFailed(error.Message);
        else
            present = present.Add(NftFamily.Bridge);
    }

    private NetlinkBatch Routed(bool withTimeouts)
    {
        var batch = Begin(addresses.ToNft());
        batch.AddDynamicAddressPortSet(Refused, EntryTimeout);
        batch.AddPortSet(Shared);
        foreach (var port in shared)
            batch.AddPortElement(Shared, (byte)port.Protocol, port.Port, goTo: null);
        if (withTimeouts)
        {
            batch.AddTimeouts(HalfClosed, HalfClosedTimeout);
            batch.AddFirstPacketChain("timeouts");
            batch.AddRule("timeouts", rule =>
            {
                rule.Protocol(NftExpressions.Tcp);
                rule.IsNew();
                rule.DestinationWasRewritten();
                rule.UseTimeouts(HalfClosed);
            });
        }

        if (hasPorts)
            WriteRecords(batch);
        return batch.Finish();
    }

    private static void WriteRecords(NftBatch batch)
    {
        batch.AddBaseChain("asks", "filter", NftHook.PostRouting, 0);
        batch.AddBaseChain("replies", "filter", NftHook.PreRouting, -150);
        batch.AddRule("asks", rule =>
        {
            rule.HeaderProtocol(NftExpressions.Tcp);
            rule.TcpFlags(NftExpressions.Syn);
            rule.DestinationWasRewritten();
            rule.RememberDestinationAddress(Asked);
        });
        batch.AddRule("replies", rule =>
        {
            rule.HeaderProtocol(NftExpressions.Tcp);
            rule.TcpFlags(NftExpressions.Syn | NftExpressions.Ack);
            rule.ForgetSourceAddress(Asked);
        });
        WriteRefusals(batch, "replies", rule => rule.OriginalPortIn(Shared));
    }

    private static void DeleteRecords(NftBatch batch)
    {
        foreach (var chain in (ReadOnlySpan<string>)["asks", "replies"])
        {
            batch.FlushChain(chain);
            batch.DeleteChain(chain);
        }

        batch.FlushSet(Asked); // no rule would see the responses that are on their way
    }

    private NetlinkBatch Bridged()
    {
        var batch = Begin(NftFamily.Bridge);
        batch.AddBaseChain("between", "filter", NftHook.Forward, 0);
        batch.AddRule("between", rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, names.Prefix);
            rule.WithFamily(addresses).IsTcpFrame();
            rule.TcpFlags(NftExpressions.Syn);
            rule.WithFamily(addresses).RememberDestinationAddress(Asked);
        });
        batch.AddRule("between", rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, names.Prefix);
            rule.WithFamily(addresses).IsTcpFrame();
            rule.TcpFlags(NftExpressions.Syn | NftExpressions.Ack);
            rule.WithFamily(addresses).ForgetSourceAddress(Asked);
        });
        return batch.Finish();
    }

    private NftBatch Begin(NftFamily family)
    {
        var batch = new NftBatch(Table, family);
        batch.AddTable();
        batch.DeleteTable();
        batch.AddTable();
        batch.AddDynamicAddressSet(Asked, EntryTimeout, addresses);
        return batch;
    }
}
