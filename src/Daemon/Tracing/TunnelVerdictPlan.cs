using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Judges the tunnel between two nodes from the probes and the faults of both ends.</summary>
internal static class TunnelVerdictPlan
{
    /// <param name="back">The other end's result; null: it was not examined.</param>
    internal static TraceHop Judge(string from, string to, PeerResult outward, PeerResult? back)
    {
        var tunnel = outward.Transport is null ? "the tunnel" : $"the tunnel ({outward.Transport})";
        if (outward.RoundTripMilliseconds is { } roundTrip)
        {
            return new(
                TraceHopKind.Tunnel, TraceStatus.Ok, from,
                $"{to} at {outward.Endpoint} replies through {tunnel} in {TraceLegPlan.Duration(roundTrip)}");
        }

        var silent = $"{to} does not reply through {tunnel} from {from}";
        if (outward.Faults is [var own, ..])
            return new(own.Kind, TraceStatus.Failed, from, $"{silent}: {own.Text}") { Fix = own.Fix };
        if (back?.Faults is [var other, ..])
            return new(other.Kind, TraceStatus.Failed, to, $"{silent}: {other.Text}") { Fix = other.Fix };
        if (back is { Endpoint: null })
        {
            return new(TraceHopKind.Tunnel, TraceStatus.Failed, to, $"{silent}, because it does not know that node as a peer")
            {
                Fix = $"check with \"orch node ls\" that {to} is connected to the managers",
            };
        }

        var (first, second) = string.CompareOrdinal(from, to) < 0 ? (from, to) : (to, from);
        return new(TraceHopKind.Tunnel, TraceStatus.Failed, from,
            back is null
                ? $"{silent}: it is down, or packets to {outward.Endpoint} are lost"
                : $"{silent}: both hosts are set up, so packets are lost between them")
        {
            Fix = $"allow {outward.Ports} between {first} and {second}, in both directions and in every firewall on the way, such as the provider's",
        };
    }

    /// <param name="excess">The number of bytes by which the largest packets are too large.</param>
    internal static string LowerMtu(string from, string to, int excess)
    {
        var (first, second) = string.CompareOrdinal(from, to) < 0 ? (from, to) : (to, from);
        return "the networks follow a path's MTU within 10 minutes. "
            + $"To end it now, lower the MTU of the link of {first} or {second} by {excess} bytes (ip link set LINK mtu SIZE)";
    }
}
