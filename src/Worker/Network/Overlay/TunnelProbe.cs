using System.Net;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The health check of the path between hosts. A firewall outside the host, such as a cloud's security group, can drop the tunnels' packets
/// while everything in this kernel is right. Only the network thread uses this object.
/// </summary>
internal sealed class TunnelProbe(NodeConditions conditions) : IDisposable
{
    /// <summary>With one probe every 5 s, longer than the managers take to notice that a node is down and to stop naming it.</summary>
    internal const int MaxMisses = 5;

    /// <summary>The number of consecutive probes without a reply, for each peer that is probed.</summary>
    private Dictionary<IPAddress, int> misses = [];
    private ArpProbe? socket;

    /// <summary>Judges the replies to the previous probes, and sends the next ones.</summary>
    /// <param name="mesh">The interface index of the mesh device; 0 while the tunnels are down for a reason that this host knows.</param>
    internal void Run(TunnelTable table, int mesh)
    {
        var replied = socket?.TakeReplies() ?? [];
        var before = misses;
        misses = (mesh == 0 ? [] : table.Probed.Distinct())
            .ToDictionary(peer => peer, peer => replied.Contains(peer) ? 0 : before.GetValueOrDefault(peer, -1) + 1);
        foreach (var peer in before.Keys.Union(misses.Keys))
        {
            var isDown = misses.GetValueOrDefault(peer) >= MaxMisses;
            conditions.Set(ConditionTypes.TunnelDown, peer.ToString(), isDown ? Describe(table, peer) : null);
        }

        if (misses.Count > 0 && table.Local is { } local)
            Send(mesh, local);
    }

    public void Dispose() => socket?.Dispose();

    private static string Describe(TunnelTable table, IPAddress peer)
    {
        var paths = new PeerPathPlan(table);
        var (own, other) = (table.Path?.Endpoint ?? paths.Bound, paths.PathOf(peer).Endpoint);
        var port = table.WireGuard?.Status.Current?.Port ?? table.Port;
        var remedy = own.AddressFamily != other.AddressFamily
            ? $"this node has {own}, and tunnels need addresses of one family: join one of the two again with another --data-path-addr"
            : own.Equals(other) && table.WireGuard is null
            ? "this node has the same address, so only WireGuard can connect the two: run orch swarm update --encrypt"
            : $"if it is running and still has that address, allow UDP port {port} between {own} and it, in both directions and in "
                + "every firewall on the way"
                + (table.Path?.Bound is { } bound ? $", and forward that port from {own} to {bound}" : "");
        return $"the node with the tunnel address {other} does not answer through the tunnel: {remedy}";
    }

    private void Send(int mesh, IPAddress local)
    {
        try
        {
            if (socket?.Link != mesh)
            {
                socket?.Dispose();
                socket = null;
                socket = ArpProbe.Open(mesh);
            }

            foreach (var peer in misses.Keys)
                socket.Send(LinkNames.Mac(local), LinkNames.Mac(peer), peer);
        }
        catch (LinuxException gone) when (gone.Errno is Errno.ENODEV or Errno.ENXIO or Errno.ENETDOWN or Errno.ENOBUFS)
        {
            // The probe counts as missed. The reconciler repairs a device that is gone or down.
        }
    }
}
