using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The nf_tables table that keeps the containers on the ingress network apart. It addresses each of their frames to the host, whose
/// <see cref="RuleSet"/> then lets only connections to published ports back into the bridge, and it drops frames that claim another
/// container's address. Only the network thread uses this object.
/// </summary>
/// <remarks>Isolated bridge ports would also drop the connections to published ports, which br_netfilter sends from port to port.</remarks>
internal sealed class IngressFilter(LinkNames names, NetlinkSocket netfilter)
{
    /// <summary>The kernel's entries; null: unknown.</summary>
    private HashSet<Entry>? present;
    private LinuxException? failure;

    private string Table => names.Table + "-ingress";

    /// <summary>The next change writes the whole table: another program has changed it, or a link was made again.</summary>
    internal void Invalidate() => present = null;

    /// <summary>A failure does not stop a container's start. <see cref="Reconcile"/> reports it.</summary>
    internal void Follow(HostState state) => Write(
    [
        .. from network in state.Bridged
           where network.Network.IsIngress
           from file in state.Sandboxes.Values
           from endpoint in file.Sandbox.Endpoints
           where endpoint.NetworkId == network.Network.Id
           let gateway = LinkNames.Mac(network.Network.Subnets[0].Gateway)
           select new Entry(names.Veth(file.Request.Id, endpoint.Index), endpoint.Mac, endpoint.Address, gateway),
    ]);

    /// <exception cref="NetworkException">The kernel refuses the rules.</exception>
    internal void Reconcile(HostState state)
    {
        if (present is null)
            Follow(state);
        if (failure is not null)
            throw new NetworkException($"tasks of different stacks may reach each other: {failure.Message}", failure);
    }

    internal void Delete() => Write([]);

    private void Write(HashSet<Entry> wanted)
    {
        if (present?.SetEquals(wanted) == true)
            return;
        var isChanged = present is { Count: > 0 } && wanted.Count > 0 && netfilter.TryExecute(Change(present, wanted)) is null;
        var needsNothing = wanted.Count == 0 && present is null && NftDump.Tables(netfilter).All(table => table.Name != Table);
        failure = isChanged || needsNothing ? null : netfilter.TryExecute(Change(null, wanted));
        present = failure is null ? wanted : null;
    }

    /// <param name="before">Null: replaces the table, whether or not it exists.</param>
    private NetlinkBatch Change(HashSet<Entry>? before, HashSet<Entry> wanted)
    {
        var batch = new NftBatch(Table, NftFamily.Netdev);
        if (before is null)
        {
            batch.AddTable();
            batch.DeleteTable();
            if (wanted.Count > 0)
                batch.AddTable();
        }

        foreach (var gone in before?.Except(wanted) ?? [])
            batch.DeleteIngressChain(gone.Link);
        foreach (var (link, mac, address, gateway) in wanted.Except(before ?? []))
        {
            batch.AddIngressChain(link, link);
            batch.AddRule(link, NftVerdict.Drop, rule => rule.SourceMacIsNot(mac));
            batch.AddRule(link, NftVerdict.Drop, rule => rule.ArpSenderIsNot(address ?? IPAddress.Any));
            batch.AddRule(link, rule => rule.SetDestinationMac(gateway));
        }

        return batch.Finish();
    }

    private sealed record Entry(string Link, PhysicalAddress Mac, IPAddress? Address, PhysicalAddress Gateway);
}
