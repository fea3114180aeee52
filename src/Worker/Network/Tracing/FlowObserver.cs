using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Observes the path of a connection through this host's kernel. The calling thread is in the host's namespace.</summary>
internal sealed class FlowObserver(HostView view, ObservedNamespace host)
{
    internal const string Repair =
        "the daemon repairs this within 5 seconds; if it lasts, the node's conditions in \"orch node inspect --pretty\" give the reason";

    private const int MaxListed = 12;

    /// <param name="sender">Null: the host itself.</param>
    internal SentFlow AsSender(SandboxFile? sender, ProbeFlow flow)
    {
        var address = IPAddress.Parse(flow.Address);
        using var container = sender is null ? null : ObservedNamespace.Open(sender.Sandbox.NetnsPath);
        var inside = container ?? host;
        if (inside.RouteTo(address) is not { } route)
            return new();
        var endpoint = sender?.Sandbox.Endpoints.FirstOrDefault(one => one.InterfaceName == route.Link);
        var balanced = view.Services.VirtualAddresses
            .FirstOrDefault(one => one.Address.Equals(address) && sender?.Uses(one.NetworkId) == true);
        var isOnHost = route.Link == ProbedRoute.Loopback || host.Has(address) || view.ContainerWith(address) is not null;
        var packet = Packet(flow with { Source = route.Source });
        List<ProbeFault> faults = balanced is null
            ? [.. inside.Drops(packet with { Output = route.Link }, NftHook.Output, NftHook.PostRouting)]
            : inside.HasTable(VirtualRules.Table) ? []
            : [new(TraceHopKind.Balancer, "the container has lost its rules for virtual addresses, as after \"nft flush ruleset\" in it",
                "restart the container")];
        var onward = sender is null || route.Gateway is null || isOnHost ? null : host.RouteTo(address);
        if (sender is not null && endpoint is not null && view.BridgeOf(endpoint) is { Bridge: var bridge })
        {
            faults.AddRange(LinkFaults(sender, endpoint));
            if (packet.Source is { } own && view.Rules.AsSender(sender, own, flow, host.Has(address)) is { } refusal)
                faults.Add(refusal);
            if (balanced is null && !host.Has(address))
                faults.AddRange(Forwarded(packet with { Input = bridge }, route.Gateway is null ? bridge : host.RouteTo(address)?.Link));
        }

        if (view.MissingEntries.Routes.Any(one => one.Address.Equals(address))
            || view.MissingEntries.Neighbours.Any(one => one.Address.Equals(address)))
            faults.Add(new(TraceHopKind.Tunnel, $"the kernel lacks the tunnel's entries for {address}", Repair));
        return new()
        {
            Route = route with { Network = endpoint is null ? null : view.Describe(endpoint) },
            Source = onward?.Source ?? route.Source,
            IsOnHost = isOnHost,
            VirtualAddress = balanced is null ? null : view.Balancer(owner: null, [.. balanced.Backends.Select(one => (one, flow.Port))]),
            Faults = faults,
        };
    }

    /// <param name="sender">The container that sends, if it is on this host. A loopback address is its own.</param>
    internal ReceivedFlow AsReceiver(SandboxFile? sender, ProbeFlow flow)
    {
        var address = IPAddress.Parse(flow.Address);
        if ((IPAddress.IsLoopback(address) ? sender : flow.IsToHost ? null : view.ContainerWith(address)) is { } receiver)
            return AtContainer(receiver, flow);
        return flow.IsToHost || host.Has(address) ? AtHost(flow) : new();
    }

    private static FirstPacket Packet(ProbeFlow flow) =>
        new("", "", flow.Protocol switch { "tcp" => NftExpressions.Tcp, "udp" => NftExpressions.Udp, _ => NftExpressions.Icmp })
        {
            Source = flow.Source is null ? null : IPAddress.Parse(flow.Source),
            Destination = IPAddress.Parse(flow.Address),
            Port = flow.Port == 0 ? null : flow.Port,
        };

    private static List<ProbedSocket> Sockets(ObservedNamespace receiver, ProbeFlow flow) =>
    [
        .. receiver.Listeners().Where(socket => !socket.Address.Equals(DnsRules.Address))
            .OrderBy(socket => socket.Port != flow.Port).ThenBy(socket => socket.Port)
            .Select(socket => new ProbedSocket(
                socket.Protocol == NftExpressions.Tcp ? "tcp" : "udp",
                (socket.Address.IsIPv4MappedToIPv6 ? socket.Address.MapToIPv4() : socket.Address).ToString(),
                socket.Port, socket.IsIpv6Only))
            .Distinct().Where((socket, index) => index < MaxListed || socket.Port == flow.Port),
    ];

    private ReceivedFlow AtContainer(SandboxFile receiver, ProbeFlow flow)
    {
        using var inside = ObservedNamespace.Open(receiver.Sandbox.NetnsPath);
        var packet = Packet(flow);
        var endpoint = HostView.EndpointWith(receiver, packet.Destination!);
        var faults = new List<ProbeFault>();
        if (endpoint is not null && view.BridgeOf(endpoint) is { } network)
        {
            faults.AddRange(LinkFaults(receiver, endpoint));
            if (packet.Source is { } source && !host.Has(source))
            {
                var isBridged = network.Network.Subnets.Any(subnet => subnet.Prefix.Contains(source));
                if (isBridged && view.Rules.AtContainer(source, packet.Destination!) is { } refusal)
                    faults.Add(refusal);
                faults.AddRange(Forwarded(packet with { Input = isBridged ? network.Bridge : InputOf(packet) }, network.Bridge));
            }
        }

        if (!inside.Has(packet.Destination!) || (endpoint is not null && inside.Link(endpoint.InterfaceName) is { IsEnabled: false }))
            faults.Add(new(TraceHopKind.Address, $"the container's interface with {flow.Address} is down or has lost the address",
                "restart the container"));
        else if (packet.Source is { } client && inside.RouteTo(client) is null)
            faults.Add(new(TraceHopKind.Route, $"the container has no route back to {client}",
                "connect it to a network that is not internal, or restart it"));
        faults.AddRange(
            inside.Drops(packet with { Input = endpoint?.InterfaceName ?? ProbedRoute.Loopback }, NftHook.PreRouting, NftHook.Input));
        return new()
        {
            Container = view.Describe(receiver),
            Network = endpoint is null ? null : view.Describe(endpoint),
            IsLinked = view.LinkedPorts.Any(link => link.Client.Address.Equals(packet.Source)
                && link.Server.Address.Equals(packet.Destination) && $"{link.Port}" == $"{flow.Port}/{flow.Protocol}"),
            Sockets = Sockets(inside, flow),
            Faults = faults,
        };
    }

    private ReceivedFlow AtHost(ProbeFlow flow)
    {
        var packet = Packet(flow);
        packet = packet with { Input = InputOf(packet) };
        var ports = Published(packet.Destination!).ToList();
        var published = ports.Where(port => port.Name.Port == flow.Port && (byte)port.Name.Protocol == packet.Protocol)
            .OrderBy(port => port.HostIp is null)
            .FirstOrDefault(port => ServicePortPlan.Overlaps(port.HostIp, packet.Destination)).Balancer;
        List<ProbeFault> faults = [.. host.Drops(packet, published is null ? [NftHook.PreRouting, NftHook.Input] : [NftHook.PreRouting])];
        if (packet.Source is { } client && !host.Has(client) && view.ContainerWith(client) is null)
            faults.AddRange(view.Rules.AtHost(client, flow) is { } refusal ? [refusal] : []);
        var isOfInternalService = view.Services.Ports.Any(port =>
            port.IsInternal && port.Port == flow.Port && (byte)port.Protocol == packet.Protocol);
        if (isOfInternalService && !IPAddress.IsLoopback(packet.Destination!))
        {
            faults.Add(new(TraceHopKind.Rule, "the service has only internal networks, so its published port is closed to other machines",
                "give the service a network that is not internal, too"));
        }

        if (published?.Backends is [var backend, ..] && packet.Input != ProbedRoute.Loopback)
        {
            faults.AddRange(host.Denials(packet));
            var rewritten = packet with { Destination = IPAddress.Parse(backend.Address), Port = backend.Port, IsRewritten = true };
            if (host.RouteTo(rewritten.Destination!) is { } onward)
                faults.AddRange(host.Drops(rewritten with { Output = onward.Link }, NftHook.Forward));
        }

        return new()
        {
            IsHost = true,
            PublishedPort = published,
            OtherPorts =
            [
                .. ports.OrderBy(port => port.Name.Port != flow.Port).Take(MaxListed)
                    .Select(port => port.HostIp is null ? port.Name.ToString() : $"{port.Name} on {port.HostIp} only"),
            ],
            Sockets = published is null ? Sockets(host, flow) : [],
            Faults = faults,
        };
    }

    /// <summary>The host's published ports, with their backends in the family of the address.</summary>
    private IEnumerable<(HostPort Name, IPAddress? HostIp, ProbedBalancer? Balancer)> Published(IPAddress address)
    {
        foreach (var file in view.Sandboxes)
        {
            var endpoint = DefaultRoutePlan.Choose(file.Request.Endpoints.Zip(
                file.Sandbox.Endpoints, (wanted, one) => (one, wanted, view.BridgeOf(one)?.Network)));
            var own = endpoint?.AddressOf(address.AddressFamily) ?? endpoint?.Addresses.FirstOrDefault();
            foreach (var port in file.Sandbox.Ports)
            {
                yield return (new(port.Protocol, port.HostPort), port.HostIp,
                    view.Balancer($"container {file.Request.Name}", own is null ? [] : [(own, port.ContainerPort)]));
            }
        }

        foreach (var port in view.Services.Ports)
        {
            var usable = port.Backends.Where(backend => backend.Address.AddressFamily == address.AddressFamily).ToList();
            yield return (new(port.Protocol, port.Port), port.HostIp, view.Balancer(
                $"service {port.ServiceName}",
                [.. (usable.Count > 0 ? usable : port.Backends.ToList()).Select(one => (one.Address, one.TargetPort ?? port.TargetPort))]));
        }
    }

    private string InputOf(FirstPacket packet) => (packet.Source is { } source ? host.RouteTo(source)?.Link : null) ?? host.Links.Uplink;

    /// <param name="output">Null: the host has no route.</param>
    private IEnumerable<ProbeFault> Forwarded(FirstPacket packet, string? output) => output is null
        ? [new(TraceHopKind.Route, $"the host has no route to {packet.Destination}", "give the host a route to it, or a default route")]
        : host.Drops(packet with { Output = output }, NftHook.PreRouting, NftHook.Forward, NftHook.PostRouting);

    private IEnumerable<ProbeFault> LinkFaults(SandboxFile container, EndpointInfo endpoint)
    {
        var name = view.BridgeOf(endpoint)!.Bridge;
        var veth = view.Names.Veth(container.Request.Id, endpoint.Index);
        if (host.Link(name) is not { IsEnabled: true } bridge)
            yield return new(TraceHopKind.Route, $"the bridge {name} is missing or down", Repair);
        else if (host.Link(veth) is not { IsEnabled: true } link || link.Master != bridge.Index)
            yield return new(TraceHopKind.Route, $"{veth}, the host's end of the container's link, is down or not on its bridge", Repair);
    }
}
