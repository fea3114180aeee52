using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>The results of the two nodes of a pair. A node that was not examined has none.</summary>
internal sealed record CheckedPair(string From, string To, PeerResult? Outward, PeerResult? Back);

/// <summary>Makes the report of a check from the nodes' results.</summary>
internal static class NetworkCheckPlan
{
    /// <param name="notExamined">The nodes without results, each with the reason.</param>
    internal static NetworkCheckReport Judge(
        IReadOnlyList<CheckedPair> pairs, IReadOnlyList<MissingNode> notExamined, int nodes, long omittedPairs)
    {
        var directions = pairs.SelectMany(pair => new[] { pair, new CheckedPair(pair.To, pair.From, pair.Back, pair.Outward) }).ToList();
        List<TraceHop> findings =
        [
            .. directions.SelectMany(Findings).DistinctBy(hop => (hop.Kind, hop.Fix, hop.Kind == TraceHopKind.Firewall ? hop.Node : "")),
            .. notExamined.Select(node => TracePlan.NotExamined(node.Hostname, node.Problem)),
        ];
        var verdict = findings.Exists(hop => hop.Status == TraceStatus.Failed) ? TraceVerdict.Fails
            : findings.Exists(hop => hop.Status == TraceStatus.Warning) ? TraceVerdict.Degraded
            : findings.Count > 0 ? TraceVerdict.Unconfirmed
            : TraceVerdict.Passes;
        return new(verdict, nodes, omittedPairs) { Paths = [.. directions.Select(Path)], Findings = findings, MissingNodes = notExamined };
    }

    private static NodePathReport Path(CheckedPair pair)
    {
        var port = pair.Outward?.ClusterPort switch
        {
            null => TraceStatus.Unknown,
            { Outcome: AttemptOutcome.Connected } => TraceStatus.Ok,
            _ => TraceStatus.Failed,
        };
        var tunnel = pair.Outward switch
        {
            null or { Endpoint: null } => TraceStatus.Unknown,
            { RoundTripMilliseconds: null } => TraceStatus.Failed,
            var result => result.MaxPacket < result.Mtu ? TraceStatus.Warning : TraceStatus.Ok,
        };
        return new(pair.From, pair.To, port, tunnel)
        {
            MaxPacket = tunnel is TraceStatus.Ok or TraceStatus.Warning ? pair.Outward!.MaxPacket : null,
            RoundTripMilliseconds = pair.Outward?.RoundTripMilliseconds is { } time ? Math.Round(time, 3) : null,
        };
    }

    private static IEnumerable<TraceHop> Findings(CheckedPair pair)
    {
        var (from, to, outward, back) = pair;
        var path = Path(pair);
        if (path.ClusterPort == TraceStatus.Failed)
        {
            var text = $"{from} cannot connect to the cluster port of {to}";
            yield return back?.ClusterPortFault is { } fault
                ? new(fault.Kind, TraceStatus.Failed, to, $"{text}: {fault.Text}") { Fix = fault.Fix }
                : outward!.ClusterPort!.Outcome == AttemptOutcome.Refused
                    ? new TraceHop(TraceHopKind.Socket, TraceStatus.Failed, to, $"{text}: it refuses connections")
                    {
                        Fix = $"start the daemon on {to}, or remove the firewall's rule that rejects the port",
                    }
                    : new TraceHop(
                        TraceHopKind.Connection, TraceStatus.Failed, from, $"{text}: {outward.ClusterPort.Error ?? "it does not respond"}")
                    {
                        Fix = $"check that {to} is up, and allow its cluster port (TCP) from all nodes in every firewall on the way",
                    };
        }

        if (path.Tunnel == TraceStatus.Failed)
            yield return TunnelVerdictPlan.Judge(from, to, outward!, back);
        if (path.Tunnel == TraceStatus.Warning)
        {
            yield return new(TraceHopKind.Mtu, TraceStatus.Warning, from,
                $"the tunnel from {from} to {to} loses packets above {outward!.MaxPacket} bytes, although its MTU is {outward.Mtu}: large transfers hang")
            {
                Fix = TunnelVerdictPlan.LowerMtu(from, to, outward.Mtu - outward.MaxPacket),
            };
        }
    }
}
