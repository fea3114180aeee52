using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Judges the look-up of a trace's name.</summary>
internal static class TraceNamePlan
{
    private const string DefaultNetwork = "bridge";
    private const string Ingress = "ingress";

    /// <summary>
    /// The addresses to follow. Names of nodes and references to tasks are the operator's words, which no DNS needs to know.
    /// </summary>
    internal static IReadOnlyList<string> Addresses(TraceFacts facts) => facts switch
    {
        { Lookup: null } => [facts.Target.Host],
        _ when UsesNodeAddress(facts) => [facts.Named!.Address!],
        { Lookup.Outcome: LookupOutcome.Found } => facts.Lookup.Addresses,
        { Named: { Kind: NamedKind.Reference } named } =>
            named.Networks.OrderByDescending(network => IsShared(facts, network)).FirstOrDefault()?.Addresses ?? [],
        _ => [],
    };

    /// <summary>Null if the destination is an address.</summary>
    internal static TraceHop? Judge(TraceFacts facts)
    {
        if (facts.Lookup is not { } lookup)
            return null;
        var name = facts.Target.Host;
        var addresses = Addresses(facts);
        var listed = string.Join(", ", addresses.Take(ProbedBalancer.MaxBackends))
            + (addresses.Count > ProbedBalancer.MaxBackends
                ? $" and {addresses.Count - ProbedBalancer.MaxBackends} more, which are not followed"
                : "");
        if (addresses.Count > 0)
        {
            return new(TraceHopKind.Name, TraceStatus.Ok, facts.Source.Node.Name,
                UsesNodeAddress(facts) ? $"node {facts.Named!.Name} has the address {listed}"
                : lookup.Outcome == LookupOutcome.Found ? $"{name} is {listed}, according to {lookup.Source}"
                : $"{facts.Named!.Name} has the address {listed}; programs cannot look up '{name}'");
        }

        var (text, fix) = Explain(facts, lookup);
        return new(TraceHopKind.Name, TraceStatus.Failed, facts.Source.Node.Name, text) { Fix = fix };
    }

    /// <summary>The command that connects a container, or the service of a task, to a network. A preview can join only its own.</summary>
    internal static string Connect(ProbedContainer container, string network) => container switch
    {
        { IsPreview: true } => "a preview joins only its own networks, as its file says. It reaches another stack through a route, "
            + "or at a published port of a service whose \"x-orch.allow\" names it, as in \"pr-*\"",
        { Service: { } service } => $"orch service update --network-add {ShellQuoting.Quote(network)} {ShellQuoting.Quote(service)}",
        _ => $"orch network connect {ShellQuoting.Quote(network)} {ShellQuoting.Quote(container.Name)}",
    };

    internal static string List(IEnumerable<ProbedNetwork> networks) =>
        string.Join(", ", networks.Select(network => network.Name)) is { Length: > 0 } names ? names : "no network";

    /// <summary>Many hosts have their own name in their hosts file, with a loopback address.</summary>
    private static bool UsesNodeAddress(TraceFacts facts) => facts.Named is { Kind: NamedKind.Node, Address: not null }
        && (facts.Lookup?.Outcome != LookupOutcome.Found || facts.Container is null);

    private static bool IsShared(TraceFacts facts, ProbedNetwork network) =>
        facts.Container?.Networks.Any(own => own.Id == network.Id) == true;

    private static (string Text, string Fix) Explain(TraceFacts facts, NameLookup lookup)
    {
        var name = facts.Target.Host;
        if (facts.Named is { Kind: not NamedKind.Node } named && ExplainObject(facts, named, lookup) is { } explained)
            return explained;
        var isInternal = facts.Container is { Networks.Count: > 0 } container && container.Networks.All(network => network.IsInternal);
        var scope = facts.KnowsCluster ? "no service, task or node has that name" : "no container of this host has that name";
        return lookup.Outcome switch
        {
            LookupOutcome.NoResponse => ($"{name} cannot be looked up: there is no response from {lookup.Source}",
                facts.Container is { UsesHostNetwork: false }
                    ? "restart the container, which may have removed its packet rules or changed its /etc/resolv.conf"
                    : "check the servers in the host's /etc/resolv.conf"),
            LookupOutcome.NoAddress => ($"{name} exists, but has no address now", "if it names the tasks of a service, start one"),
            LookupOutcome.NotFound or LookupOutcome.UpstreamFailed when isInternal =>
                ($"{name} is unknown: {scope}, and a container on internal networks alone cannot look up outside names",
                    "check the spelling, or connect the container to a network that is not internal"),
            LookupOutcome.NotFound => ($"{name} is unknown to {lookup.Source}, and {scope}", "check the spelling"),
            LookupOutcome.UpstreamFailed => ($"{name} is unknown: {scope}, and the upstream DNS servers fail or do not respond",
                "check the spelling; for an outside name, check --dns and the servers in the host's /etc/resolv.conf"),
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Null if the resolver's failure is the better explanation.</summary>
    private static (string Text, string Fix)? ExplainObject(TraceFacts facts, NamedObject named, NameLookup lookup)
    {
        var name = facts.Target.Host;
        var quoted = ShellQuoting.Quote(named.Name);
        var subject = named.Kind switch
        {
            NamedKind.Service => $"service {named.Name}",
            NamedKind.Container => $"container {named.Name}",
            _ => named.Name,
        };
        if (!named.IsRunning)
            return ($"{name} has no address: {subject} is not running",
                named.Kind == NamedKind.Container ? $"orch start {quoted}" : "start it");
        if (facts.Container is not { UsesHostNetwork: false } container)
        {
            return ($"{name} is unknown on a host's own network: only containers on a network of {subject} can look it up",
                named.PublishedPorts is [var port, ..]
                    ? $"connect to its published port {port} on any node"
                    : "publish a port, and connect to that");
        }

        var usable = named.Networks.Where(network => network.Name is not (DefaultNetwork or Ingress)).ToList();
        if (usable.Find(network => IsShared(facts, network)) is { } shared)
        {
            return lookup.Outcome == LookupOutcome.NoResponse ? null
                : string.Equals(name, named.Name, StringComparison.OrdinalIgnoreCase) || lookup.Outcome == LookupOutcome.NoAddress
                    ? ($"{subject} is on the network {shared.Name}, but has no address there now",
                        $"\"orch service ps {quoted}\" shows why no task runs")
                    : ($"{name} is unknown: on the network {shared.Name}, {subject} does not have that alias",
                        $"use the name {named.Name}");
        }

        var text = named.Networks.Any(network => IsShared(facts, network))
            ? $"{name} is unknown: the only network shared with {subject} is {List(named.Networks.Where(network => IsShared(facts, network)))}, which has no names"
            : $"{name} is unknown: no network is shared. The source is on {List(container.Networks)}, and {subject} on {List(named.Networks)}";
        return (text, usable is [var first, ..] ? Connect(container, first.Name) : "create a network, and connect both to it");
    }
}
