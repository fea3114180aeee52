using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>Decides which peers' tunnels run inside WireGuard.</summary>
internal static class WireGuardPathPlan
{
    /// <param name="connected">The peers that are connected on the next generation's link.</param>
    internal static TunnelTable Plan(TunnelTable table, ImmutableHashSet<IPAddress> connected)
    {
        if (table.WireGuard?.Status is not { } status)
            return table;
        return table with { Paths = [.. table.Paths.Select(path => path with { IsInnerUsed = IsInnerUsed(path) })] };

        bool IsInnerUsed(TunnelPath path) => status switch
        {
            { IsEnforced: true } => true,
            // Switching on: a pair moves when a handshake has shown that both ends are ready and that the port is open.
            { Current: null } => status.Stage == WireGuardStage.Switching && connected.Contains(path.Peer),
            // Switching off: other nodes may still drop plain packets.
            _ => status.Stage != WireGuardStage.Switching,
        };
    }
}
