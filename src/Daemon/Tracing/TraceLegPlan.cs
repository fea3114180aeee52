using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Shared.Model.TraceHopKind;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Judges a connection to one address, hop by hop.</summary>
internal static class TraceLegPlan
{
    internal static JudgedLeg Judge(TraceLeg leg)
    {
        var isConnected = leg.Sent.Attempt.Outcome == AttemptOutcome.Connected;
        var path = Path(leg).ToList();
        // If the connection arrived, failed hops are false alarms and are left out. Otherwise the trace ends at the first failed hop.
        var isReached = isConnected || leg.Sent.Attempt.Outcome == AttemptOutcome.Stalled;
        var stop = isReached ? -1 : path.FindIndex(IsFailed);
        var hops = stop < 0 ? path.FindAll(hop => !IsFailed(hop)) : path[..(stop + 1)];
        if (TraceSocketPlan.Judge(leg) is { } socket && (IsFailed(socket) ? !isReached : stop < 0))
            hops.Add(socket);
        var backends = leg.Backends.Count > 0 && stop < 0 ? TracePlan.Combine(leg.Backends) : null;
        hops.AddRange(backends?.Hops ?? []);
        var size = stop < 0 ? Size(leg) : null;
        if (size is not null)
            hops.Add(size);

        var isSilentUdp = leg is { Flow.Protocol: "udp", Sent.Attempt.Outcome: AttemptOutcome.TimedOut };
        var verdict = (isConnected, backends?.Verdict) switch
        {
            (true, TraceVerdict.Fails) or (_, TraceVerdict.Degraded) => TraceVerdict.Degraded,
            (true, _) => size?.Status == TraceStatus.Failed ? TraceVerdict.Degraded : TraceVerdict.Passes,
            _ => isSilentUdp && !hops.Exists(IsFailed) ? TraceVerdict.Unconfirmed : TraceVerdict.Fails,
        };
        hops.Add(Attempt(leg, verdict, isExplained: hops.Exists(IsFailed)));
        return new(verdict, hops);
    }

    internal static string Duration(double milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Round(milliseconds, milliseconds < 10 ? 2 : 0)} ms");

    private static bool IsFailed(TraceHop hop) => hop.Status == TraceStatus.Failed;

    private static TraceHop Ok(TraceHopKind kind, string node, string text) => new(kind, TraceStatus.Ok, node, text);

    private static TraceHop Failed(TraceHopKind kind, string node, string text, string fix) =>
        new(kind, TraceStatus.Failed, node, text) { Fix = fix };

    /// <summary>The hops up to the receiver's socket, with every fault that could stop the connection.</summary>
    private static IEnumerable<TraceHop> Path(TraceLeg leg)
    {
        var (sent, address) = (leg.Sent, leg.Flow.Address);
        if (Isolation(leg) is { } rule)
            yield return rule;
        if (sent.Route is not { } route)
        {
            yield return NoRoute(leg);
            yield break;
        }

        yield return Ok(Route, leg.FromNode, route.Link == ProbedRoute.Loopback
            ? $"{address} is an address of the {(leg.Sender is null ? "host" : "container")} itself"
            : $"to {address} by {route.Link}{(route.Network is { } network ? $" on the network {network.Name}" : "")}"
                + (route.Gateway is null ? "" : $" via {route.Gateway}") + (route.Source is null ? "" : $", from {route.Source}"));
        foreach (var fault in sent.Faults)
            yield return Failed(fault.Kind, leg.FromNode, fault.Text, fault.Fix);
        if (sent.Tunnel is { } tunnel)
            yield return TunnelVerdictPlan.Judge(leg.FromNode, leg.ToNode, tunnel, leg.Back);
        if (sent.VirtualAddress is null && Receiver(leg) is { } receiver)
            yield return receiver;
        foreach (var fault in leg.Received?.Faults ?? [])
            yield return Failed(fault.Kind, leg.ToNode, fault.Text, fault.Fix);
        foreach (var hop in leg.Balancer is { } balancer ? Balancing(leg, balancer) : [])
            yield return hop;
        if (leg.Problem is { } problem)
            yield return TracePlan.NotExamined(leg.ToNode, problem);
    }

    private static TraceHop NoRoute(TraceLeg leg) => leg.Sender?.Networks switch
    {
        null =>
            Failed(Route, leg.FromNode, $"the host has no route to {leg.Flow.Address}", "give the host a route to it, or a default route"),
        [] => Failed(Route, leg.FromNode, "the container is on no network", "connect it to a network"),
        var networks when networks.All(network => network.IsInternal) => Failed(
            Rule, leg.FromNode, $"{leg.Flow.Address} is outside of {TraceNamePlan.List(networks)}, and an internal network has no way out",
            "connect the container to a network that is not internal, too"),
        var networks when leg.Flow.Address.Contains(':', StringComparison.Ordinal)
            && !networks.Any(network => network.Addresses.Any(own => own.Contains(':', StringComparison.Ordinal))) => Failed(
            Route, leg.FromNode, $"the container has no IPv6 address on {TraceNamePlan.List(networks)}",
            "connect it to a network with --ipv6"),
        _ => Failed(
            Route, leg.FromNode, $"the container has no route to {leg.Flow.Address}: its interface is down or its routes were changed",
            "restart the container"),
    };

    private static TraceHop? Isolation(TraceLeg leg)
    {
        if (leg.FromNode == leg.ToNode && leg is { Sender: null, Received.Network.IsMacvlan: true }
            or { Sent.Route.Network.IsMacvlan: true, Received.IsHost: true })
        {
            return Failed(Rule, leg.FromNode, "the kernel passes no frames between a host and its own macvlan containers",
                "connect the container to a bridge network too, and use the addresses of that one");
        }

        if (leg is not { Sender: { } sender, Received: { Network: { IsExternal: false } network, Container: { } receiver } }
            || sender.Id == receiver.Id)
            return null;
        if (!sender.Networks.Any(own => own.Id == network.Id))
        {
            return Failed(Rule, leg.FromNode,
                $"networks are isolated from each other: {leg.Flow.Address} is on {network.Name}, and the source on {TraceNamePlan.List(sender.Networks)}",
                TraceNamePlan.Connect(sender, network.Name));
        }

        if (network.IsIngress)
        {
            return Failed(
                Rule, leg.FromNode, $"the network {network.Name} carries only published ports and routes, and no traffic between tasks",
                "give both services a network of their own");
        }

        return network.IsIsolated && !leg.Received.IsLinked
            ? Failed(Rule, leg.FromNode, $"the network {network.Name} has enable_icc=false, so its containers cannot reach each other",
                "connect both to a network without that option")
            : null;
    }

    private static TraceHop? Receiver(TraceLeg leg)
    {
        var (address, route) = (leg.Flow.Address, leg.Sent.Route!);
        if (leg.Received is { Network: { } network, Container: { } container })
        {
            var name = leg.Holder?.Name ?? $"container {container.Name}";
            return !network.IsExternal && leg.Sent is { IsOnHost: false, Tunnel: null }
                ? Failed(Tunnel, leg.FromNode, $"this node has no tunnel entry for {address}, the address of {name} on {leg.ToNode}",
                    leg.Sender is null
                        ? "a host reaches only the tasks of published ports and of its own containers' networks: trace from a container"
                        : "check with \"orch node ls\" that this node is connected to the managers")
                : Ok(Address, leg.ToNode, $"{address} is {name}, on the network {network.Name}");
        }

        return leg switch
        {
            { Received.IsHost: true } => Ok(Address, leg.ToNode, $"{address} is the host {leg.ToNode}"),
            { Received.Container: not null } or { Problem: not null } => null,
            { Received: not null, Holder.Name: { } name } => Failed(
                Address, leg.ToNode, $"{address} belongs to {name}, which has no running container",
                "\"orch service ps\" shows the task's state"),
            _ when route is { Gateway: null, Network.IsExternal: false } => Failed(
                Address, leg.FromNode, $"no container has the address {address} on the network {route.Network!.Name}",
                "use a name: a container gets another address when it is replaced"),
            _ => new TraceHop(Address, TraceStatus.Unknown, leg.FromNode,
                $"{address} is outside of the cluster, so the rest of the path is not examined"),
        };
    }

    private static IEnumerable<TraceHop> Balancing(TraceLeg leg, ProbedBalancer balancer)
    {
        var isVirtual = leg.Sent.VirtualAddress is not null;
        var node = isVirtual ? leg.FromNode : leg.ToNode;
        var subject = isVirtual
            ? $"{leg.Flow.Address} is the virtual address of {(leg.Service is { } service ? $"service {service}" : "a service")}"
            : $"port {leg.Flow.Port}/{leg.Flow.Protocol} is published by {balancer.Owner}";
        if (balancer.Count == 0)
        {
            var name = leg.Service ?? (balancer.Owner?.Split(' ') is ["service", var owner] ? owner : null);
            yield return Failed(Balancer, node, $"{subject}, which has no backend",
                balancer.Owner is not null && name is null
                    ? "connect the container to a network that is not internal"
                    : $"\"orch service ps {ShellQuoting.Quote(name ?? "SERVICE")}\" shows why no task is running and healthy");
            yield break;
        }

        yield return Ok(Balancer, node, $"{subject}, with {balancer.Count} {(balancer.Count == 1 ? "backend" : "backends")}"
            + (balancer.Count > balancer.Backends.Count ? $", of which {balancer.Backends.Count} are followed" : ""));
        foreach (var backend in balancer.Backends.Where(backend => backend.IsEjected))
            yield return new(
                Balancer, TraceStatus.Warning, node, $"{backend.Address} did not respond lately, and is ejected for up to a minute");
    }

    private static TraceHop? Size(TraceLeg leg)
    {
        if (leg.Sent is not { MaxPacket: { } max, Route: { } route } || leg.Backends.Count > 0)
            return null;
        if (max >= route.Mtu || max == 0)
            return Ok(Mtu, leg.FromNode, $"packets of {max} bytes pass");
        var text =
            $"small packets pass, but those above {max} bytes are lost although {route.Link} has the MTU {route.Mtu}: large transfers hang";
        return leg.Holder is null
            ? new TraceHop(Mtu, TraceStatus.Warning, leg.FromNode, $"{text}, unless the other side only ignores large pings")
            {
                Fix = $"lower the MTU of the network or of the host's link to {max}",
            }
            : Failed(Mtu, leg.FromNode, text, leg.Sent.Tunnel is null
                ? $"give all links on the path the same MTU, or lower that of {route.Link} to {max}"
                : TunnelVerdictPlan.LowerMtu(leg.FromNode, leg.ToNode, route.Mtu - max));
    }

    private static TraceHop Attempt(TraceLeg leg, TraceVerdict verdict, bool isExplained)
    {
        var (attempt, target) = (leg.Sent.Attempt, TraceTarget.Describe(leg.Flow));
        if (attempt.Outcome == AttemptOutcome.Connected)
            return Ok(Connection, leg.FromNode,
                $"{target} {(leg.Flow.Protocol == "tcp" ? "accepted a connection" : "replied")} in {Duration(attempt.Milliseconds)}");
        if (verdict == TraceVerdict.Unconfirmed)
            return new(Connection, TraceStatus.Unknown, leg.FromNode,
                $"{target} sent neither a reply to an empty datagram nor an error, as is usual for UDP");
        var text = attempt.Outcome switch
        {
            AttemptOutcome.Refused => $"{target} refused the connection",
            AttemptOutcome.Stalled => $"{target} completed the handshake, but later segments are lost",
            AttemptOutcome.TimedOut => $"{target} did not respond within {Duration(attempt.Milliseconds)}",
            _ => $"{target} is unreachable: {attempt.Error}",
        };
        return new(Connection, TraceStatus.Failed, leg.FromNode, text) { Fix = isExplained ? null : Suspect(leg) };
    }

    /// <summary>The next place to look when no observation explains a failure.</summary>
    private static string Suspect(TraceLeg leg) => leg.Sent switch
    {
        { Attempt.Outcome: AttemptOutcome.Refused } => "check that a program listens on that port, and that no firewall rejects it",
        { Attempt.Outcome: AttemptOutcome.Stalled, Route.Network.IsRouted: true, Tunnel: not null } =>
            $"the network is routed: let the segment between {leg.FromNode} and {leg.ToNode} pass containers' addresses, or leave out --opt routed",
        { Attempt.Outcome: AttemptOutcome.Stalled } =>
            "check that the program accepts its connections, and that no firewall drops packets of open connections",
        { RepliesToPing: true } =>
            "the address replies to pings, so the port is filtered or its listen queue is full: check the provider's firewall and iptables-legacy",
        { Route.Network.IsEncrypted: true, Tunnel: not null } =>
            $"the network is encrypted and the plain tunnel works: allow ESP (IP protocol 50) between {leg.FromNode} and {leg.ToNode}",
        _ => "pings get no reply either: check that the other side is up, and the provider's firewall and iptables-legacy",
    };
}
