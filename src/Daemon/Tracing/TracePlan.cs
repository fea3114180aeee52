using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Tracing;

/// <summary>The hops of a connection to one address, and its verdict.</summary>
internal sealed record JudgedLeg(TraceVerdict Verdict, IReadOnlyList<TraceHop> Hops);

/// <summary>Makes the report of a trace from the hosts' observations. Only a real attempt that succeeded lets a connection pass.</summary>
internal static class TracePlan
{
    internal static TraceReport Judge(TraceFacts facts)
    {
        // A program skips the addresses of a family for which it has no route.
        var routed = facts.Legs.Where(leg => leg.Sent.Route is not null).ToList();
        var legs = (routed.Count > 0 ? routed : facts.Legs.Take(1)).ToList();
        var judged = legs.Count == 1 ? TraceLegPlan.Judge(legs[0]) : Combine(legs);
        List<TraceHop> hops = [.. new[] { TraceNamePlan.Judge(facts) }.OfType<TraceHop>(), .. judged.Hops];
        if (facts.Problem is { } problem)
            hops.Add(NotExamined(facts.Source.Node.Name, problem));
        var verdict = facts.Problem is not null ? TraceVerdict.Unconfirmed : legs.Count == 0 ? TraceVerdict.Fails : judged.Verdict;
        return new(facts.Source.Description, facts.Target.ToString(), verdict)
        {
            Hops = hops,
            Cause = verdict == TraceVerdict.Passes ? null
                : hops.Find(hop => hop.Status == TraceStatus.Failed) ?? hops.FindLast(hop => hop.Status != TraceStatus.Ok),
        };
    }

    internal static TraceHop NotExamined(string node, string problem) =>
        new(TraceHopKind.Address, TraceStatus.Unknown, node, $"{node} was not examined: {problem}");

    /// <summary>Judges connections of which a client makes any one. Those that pass, but for the first, get one line each.</summary>
    internal static JudgedLeg Combine(IReadOnlyList<TraceLeg> legs)
    {
        var judged = legs.Select(TraceLegPlan.Judge).ToList();
        var hops = judged.SelectMany((one, index) =>
            (index > 0 && one.Verdict == TraceVerdict.Passes ? one.Hops.TakeLast(1) : one.Hops)
            .Select(hop => hop with { Backend = hop.Backend ?? TraceTarget.Describe(legs[index].Flow) }));
        var verdicts = judged.Select(one => one.Verdict).Distinct().ToList();
        var verdict = verdicts is [var only] ? only
            : verdicts.Exists(one => one is TraceVerdict.Fails or TraceVerdict.Degraded) ? TraceVerdict.Degraded
            : TraceVerdict.Unconfirmed;
        return new(verdict, [.. hops]);
    }
}
