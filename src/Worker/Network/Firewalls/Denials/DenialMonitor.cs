using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>Releases the changes that the <see cref="DenialTable"/> holds, and lists the denied ports, beside the network thread.</summary>
internal sealed class DenialMonitor(NamespaceThread thread, DenialTable table, LinkNames names, TimeProvider time)
{
    /// <summary>A denial counts as removed when it has been missing this long.</summary>
    private static readonly TimeSpan ReleaseDelay = TimeSpan.FromSeconds(2);

    private (int Hold, long Since)? seen;
    private volatile IReadOnlyList<DeniedPorts> ports = [];

    /// <summary>The ports that the firewall denies at the node's address. Any thread may read them.</summary>
    internal IReadOnlyList<DeniedPorts> Ports => ports;

    /// <summary>Returns the time after which to check again; null: no change is held.</summary>
    /// <param name="address">The node's own, if it is known.</param>
    internal async Task<TimeSpan?> CheckAsync(Firewall firewall, NetlinkSocket route, IPAddress? address)
    {
        int? due = seen is { } earlier && time.GetElapsedTime(earlier.Since) >= ReleaseDelay ? earlier.Hold : null;
        var (hold, chains) = await thread.RunAsync(() =>
        {
            if (due is { } released)
                table.Release(released);
            return (table.Hold, table.InForce);
        });
        if (hold != seen?.Hold)
            seen = hold is { } number ? (number, time.GetTimestamp()) : null;
        var forwarded = DenialChain.List(firewall, NftHook.Forward, FirstPacket.Published(names.Bridge(""), uplink: ""));
        ports = chains.IsEmpty && forwarded.IsEmpty ? [] : ListPorts(chains, forwarded, Stranger(HostLinks.Read(route), address));
        return seen is { } held ? new[] { ReleaseDelay - time.GetElapsedTime(held.Since), TimeSpan.Zero }.Max() : null;
    }

    private List<DeniedPorts> ListPorts(IReadOnlyList<DenialChain> input, IReadOnlyList<DenialChain> forwarded, FirstPacket stranger) =>
    [
        .. new DeniedPortFinder(input, stranger).List(),
        .. new DeniedPortFinder(forwarded, stranger with { Output = names.Bridge(""), Destination = null }).List(),
    ];

    private static FirstPacket Stranger(HostLinks host, IPAddress? address)
    {
        var family = address?.AddressFamily ?? host.Families[0];
        var link = host.Inputs(source: null, address, family).FirstOrDefault();
        return new(link?.Name ?? host.Uplink, Output: "", NftExpressions.Tcp)
        {
            Family = family, InputIndex = link?.Index, Destination = address,
        };
    }
}
