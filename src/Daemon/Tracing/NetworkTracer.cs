using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Collects the observations of one trace from the hosts on its path.</summary>
/// <param name="cluster">Null: no manager runs on this host, so only this host is examined.</param>
internal sealed class NetworkTracer(NetworkProbeRunner local, ProbedCluster? cluster, TimeProvider time)
{
    private const string NodePrefix = "node:";

    private readonly ProbeClient probes = new(local, cluster, time);
    private readonly TraceDirectory? directory = cluster is null ? null : new(cluster.State);

    private TraceNode Self => cluster is null ? new(Id: null, Environment.MachineName) : directory!.NodeOf(cluster.Self);

    /// <exception cref="ApiException">The source does not exist or does not run.</exception>
    internal async Task<TraceFacts> CollectAsync(string from, TraceTarget target, CancellationToken stop)
    {
        var source = FindSource(from);
        var (result, problem) = await probes.AskAsync(
            source.Node, new() { Container = source.Container, Name = target.IsAddress ? null : target.Host }, stop);
        var facts = new TraceFacts(source, target)
        {
            Problem = problem, Container = result?.Container, Lookup = result?.Lookup, KnowsCluster = cluster is not null,
        };
        if (result is null)
            return facts;
        if (result.Lookup is { } lookup && (lookup.Outcome != LookupOutcome.Found || source.Container is null))
            facts = facts with { Named = await FindNamedAsync(facts, stop) };
        var flows = TraceNamePlan.Addresses(facts).Take(ProbedBalancer.MaxBackends)
            .Select(address => new ProbeFlow(address, target.Port, target.Protocol));
        var (legs, failure) = await FollowAsync(source, [.. flows], stop);
        return facts with { Problem = failure, Legs = await Task.WhenAll(legs.Select(leg => FollowBackendsAsync(source, leg, stop))) };
    }

    private TraceSource FindSource(string from)
    {
        var isNode = from.StartsWith(NodePrefix, StringComparison.Ordinal);
        var reference = isNode ? from[NodePrefix.Length..] : from;
        var container = isNode ? null : local.FindContainer(reference);
        // A name such as "db" can also be the beginning of a container's id.
        var source = isNode ? directory?.FindNode(reference) is { } node ? Host(TraceDirectory.NodeOf(node)) : null
            : container?.Name == reference ? null
            : directory?.FindSource(reference);
        if (source is null && container is { } found)
        {
            return found.IsRunning
                ? new(Self, found.Id, $"container {found.Name} on {Self.Name}")
                : throw new ApiException(409, $"container {found.Name} is not running");
        }

        return source ?? (reference == "self" || reference == Self.Name ? Host(Self) : throw new ApiException(404, cluster is null
            ? $"no container of this host is named {reference}; to trace from a service, a task or another node, ask a manager"
            : $"no container, task, service or node is named {reference}"));

        static TraceSource Host(TraceNode node) => new(node, Container: null, $"node {node.Name}");
    }

    private async Task<NamedObject?> FindNamedAsync(TraceFacts facts, CancellationToken stop)
    {
        var name = facts.Target.Host;
        if (directory?.FindNamed(name, facts.Container?.Service) is { } named)
            return named;
        if (facts.Source.Node != Self)
        {
            var there = (await probes.AskAsync(facts.Source.Node, new() { Container = name }, stop)).Result?.Container;
            return there?.Name == name ? new(NamedKind.Container, name) { Networks = there.Networks } : null;
        }

        if (local.FindContainer(name) is not { } found || (found.Name != name && name.Length < 12))
            return null;
        var networks = found.IsRunning ? (await local.RunAsync(new() { Container = found.Id }, stop)).Container!.Networks : [];
        return found.Name == name
            ? new(NamedKind.Container, name) { Networks = networks, IsRunning = found.IsRunning }
            : new(NamedKind.Reference, $"container {found.Name}") { Networks = networks, IsRunning = found.IsRunning };
    }

    /// <summary>A virtual address is translated in the sender's container, and a published port on the host that is asked.</summary>
    private async Task<TraceLeg> FollowBackendsAsync(TraceSource source, TraceLeg leg, CancellationToken stop)
    {
        if (leg.Balancer is not { } balancer)
            return leg;
        var (backends, problem) = await FollowAsync(
            leg.Sent.VirtualAddress is null ? new(leg.Holder!.Node, Container: null, leg.ToNode) : source,
            [.. balancer.Backends.Take(ProbedBalancer.MaxBackends)
                .Select(backend => new ProbeFlow(backend.Address, backend.Port, leg.Flow.Protocol))],
            stop);
        return leg with { Backends = backends, Problem = problem };
    }

    private async Task<(TraceLeg[] Legs, string? Problem)> FollowAsync(TraceSource source, List<ProbeFlow> flows, CancellationToken stop)
    {
        if (flows.Count == 0)
            return ([], null);
        var (sender, problem) = await probes.AskAsync(source.Node, new() { Container = source.Container, Outgoing = flows }, stop);
        if (sender is null)
            return ([], problem);
        var legs = flows.Zip(sender.Outgoing, (flow, sent) => Begin(source.Node, flow, sent) with
        {
            Sender = sender.Container is { UsesHostNetwork: false } container ? container : null,
        }).ToArray();
        var holders = legs.Index().Where(one => one.Item.Holder is not null).GroupBy(one => one.Item.Holder!.Node).ToList();
        var responses = await probes.AskAsync(holders.Select(node => new ProbeCall(node.Key, new()
        {
            Container = node.Key == source.Node ? source.Container : null,
            Incoming = [.. node.Select(one => one.Item.Flow)],
            Peers = node.Any(one => one.Item.Sent.Tunnel is { RoundTripMilliseconds: null }) ? [new(sender.Number)] : [],
        })), stop);
        foreach (var (node, (received, failure)) in holders.Zip(responses))
        {
            var back = received?.Peers is [var only] ? only : null;
            foreach (var (at, (index, leg)) in node.Index())
                legs[index] = leg with { Received = received?.Incoming[at], Back = back, Problem = failure };
        }

        return (legs, null);
    }

    private TraceLeg Begin(TraceNode from, ProbeFlow flow, SentFlow sent)
    {
        if (sent.VirtualAddress is not null)
            return new(from.Name, flow, sent) { Service = directory?.FindService(flow.Address) };
        var known = directory?.FindHolder(flow.Address);
        // Every host has the same addresses on its own bridges, so the sender's host decides first.
        var holder = sent.IsOnHost && known?.Node != from ? new(from, Name: null) : known;
        var isToHost = !sent.IsOnHost && holder is { Name: null };
        return new(from.Name, flow with { Source = sent.Source, IsToHost = isToHost }, sent)
        {
            Holder = holder,
            Problem = holder is null && sent.Tunnel is not null ? "the address is on another node, which only a manager can ask" : null,
        };
    }
}
