using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Finds the addresses at which a running service answers.</summary>
internal static class ServiceAddressPlan
{
    private const int MaxAddresses = 6;
    private const string NotEverywhere = " (not on every node)";

    /// <summary>
    /// Lines for the routing mesh, for ports in host mode and for ports on loopback; without any, one for the service's name.
    /// </summary>
    /// <param name="running">The service's running tasks.</param>
    /// <param name="nodes">At least the managers, the nodes that close a port, and those of tasks with ports in host mode.</param>
    internal static IEnumerable<string> Describe(Service service, IReadOnlyList<ServiceTask> running, IReadOnlyList<Node> nodes)
    {
        var name = service.Spec.Name;
        if (service.Endpoint.Ports.Count > 0 && IsInternal(service, running))
        {
            yield return $"{name} has only internal networks, so its published ports are closed to other machines. "
                + "To open them, give it a network without \"internal\"";
            yield break;
        }

        var ready = ListReady(nodes);
        var mesh = ListMesh(service, running, nodes).Select(port => port.MaxBy(one => one.Reach)).OfType<NodePort>().ToList();
        var own = ListOwn(service, running, nodes);
        foreach (var line in DescribeReach(name, mesh, port => Scope(port, ready)).Concat(DescribeReach(name, own, _ => "")))
            yield return line;
        if (mesh.Concat(own).Where(one => one.Reach == PortReach.Local).Select(one => one.Port).ToList() is [_, ..] local)
            yield return DescribeLoopback(name, local);
        var listens = running.SelectMany(t => t.Status.Listens).Distinct(StringComparer.Ordinal);
        if (service.Endpoint.Ports.Count == 0 && List(listens.Select(port => $"{name}:{WithoutTcp(port)}")) is { } inside)
        {
            var whom = service.Spec.Orch is { Allow.Count: > 0 } ? " only the services that \"allow\" names," : "";
            yield return $"{name} answers{whom} at {inside} (in its networks)";
        }
    }

    /// <summary>Only the lines about ports that a firewall closes on some node. A deploy repeats these for an unchanged service.</summary>
    internal static IEnumerable<string> DescribeDenials(Service service, IReadOnlyList<ServiceTask> running, IReadOnlyList<Node> nodes)
    {
        var (name, ready) = (service.Spec.Name, ListReady(nodes));
        var mesh = ListMesh(service, running, nodes).SelectMany(port => port.Where(IsDenied).Take(1));
        return DescribeReach(name, mesh, port => Scope(port, ready))
            .Concat(DescribeReach(name, ListOwn(service, running, nodes).Where(IsDenied), _ => ""));

        static bool IsDenied(NodePort port) => port.Reach == PortReach.Denied;
    }

    /// <summary>Lines for the routes that are served, that still lack a certificate, and that some nodes deny.</summary>
    /// <param name="routes">Those of one service.</param>
    internal static IEnumerable<string> Describe(IReadOnlyList<RouteOverview> routes)
    {
        var served = routes.Where(route => route.Backends.Count > 0 || route.IsScaledToZero || route.Route.Redirect is not null)
            .Where(route => !route.IsBlocked)
            .ToLookup(route => route.Certificate is { NotAfter: null, Source: not CertificateSource.Private }, Address);
        if (List(served[false].Distinct()) is { } ready)
            yield return $"{routes[0].ServiceName} answers at {ready}";
        if (List(served[true].Distinct()) is { } waiting)
            yield return $"{routes[0].ServiceName} will answer at {waiting} once it has a certificate. See: orch route ls";
        foreach (var line in DescribeDenials(routes))
            yield return line;

        static string Address(RouteOverview route) => route.DeniedOn.Count == 0 ? route.Url : route.Url + NotEverywhere;
    }

    /// <summary>A route that all nodes deny has a problem instead.</summary>
    /// <param name="routes">Those of one service.</param>
    internal static IEnumerable<string> DescribeDenials(IReadOnlyList<RouteOverview> routes) =>
        from route in routes
        where route is { IsBlocked: false, DeniedOn.Count: > 0 }
        group route.Url by List(route.DeniedOn) into same
        select $"{routes[0].ServiceName} is closed by a rule of the firewall at {List(same.Distinct())} on {same.Key}";

    private static List<Node> ListReady(IReadOnlyList<Node> nodes) => [.. nodes.Where(node => node.Status.State == NodeState.Ready)];

    /// <summary>Each port of the routing mesh on which a task listens, as every ready node has it.</summary>
    private static IEnumerable<List<NodePort>> ListMesh(Service service, IReadOnlyList<ServiceTask> running, IReadOnlyList<Node> nodes)
    {
        var (ready, byId) = (ListReady(nodes), nodes.ToDictionary(node => node.Id));
        return from port in MeshPorts(service)
               let targets = running.Where(task => IsOpen(task, port)).Select(task => task.NodeId).Distinct()
                   .Select(id => byId.GetValueOrDefault(id)).ToList()
               where targets.Count > 0
               select ready.ConvertAll(node => new NodePort(node, port) { Targets = targets });
    }

    /// <summary>The tasks' ports in host mode.</summary>
    private static List<NodePort> ListOwn(Service service, IReadOnlyList<ServiceTask> running, IReadOnlyList<Node> nodes)
    {
        var byId = nodes.ToDictionary(node => node.Id);
        return
        [
            .. from task in running.OrderBy(task => task.Slot)
               from port in task.Status.PortStatus?.Ports ?? []
               where IsOpen(task, port)
               select new NodePort(byId.GetValueOrDefault(task.NodeId), WithRule(service, port)),
        ];
    }

    /// <summary>One line for each reach and scope that concerns other machines. A port that another program holds gets a warning.</summary>
    /// <param name="scope">Says on which other nodes the same holds for a port.</param>
    private static IEnumerable<string> DescribeReach(string name, IEnumerable<NodePort> ports, Func<NodePort, string> scope) =>
        from same in ports.GroupBy(one => (one.Reach, Scope: scope(one))).OrderByDescending(same => same.Key.Reach)
        let reach = same.Key.Reach
        where reach is not (PortReach.Held or PortReach.Local)
        let addresses = List(same.Select(one => Address(one.Node, reach == PortReach.Ipv6 ? one.Port with { HostIp = "::" } : one.Port))
            .Distinct()) + same.Key.Scope
        select reach switch
        {
            PortReach.Open => $"{name} answers at {addresses}",
            PortReach.Limited => $"{name} answers only the clients that the node's firewall admits, at {addresses}",
            PortReach.Ipv6 => $"{name} answers only IPv6 clients, at {addresses}",
            PortReach.Allowed => $"{name} answers only the clients that \"allow\" names, at {addresses}",
            PortReach.Private => $"{name} answers only private addresses, at {addresses}",
            PortReach.Denied => $"{name} is closed by a rule of the node's firewall at {addresses}",
            _ => throw new UnreachableException(),
        };

    /// <summary>A task's own ports do not have their rules.</summary>
    private static PortConfig WithRule(Service service, PortConfig port) =>
        port with { Allow = service.Spec.EndpointSpec?.Ports.FirstOrDefault(port.ConflictsWith)?.Allow ?? [] };

    private static string Scope(NodePort port, List<Node> ready)
    {
        if (!string.IsNullOrEmpty(port.Port.HostIp))
            return "";
        var isAlike = ready.TrueForAll(node => (port with { Node = node }).Reach == port.Reach);
        return isAlike ? " (on every node)" : NotEverywhere;
    }

    /// <summary>The machine that prints the line is rarely a node, and has a loopback of its own.</summary>
    private static string DescribeLoopback(string name, List<PortConfig> ports)
    {
        var where = ports.TrueForAll(p => p.PublishMode == "ingress") ? "the nodes themselves" : "the nodes that run it";
        var targets = ports.Where(p => p.Protocol == "tcp").DistinctBy(p => p.PublishedPort).Take(MaxAddresses)
            .Select(p => FormattableString.Invariant($"{p.PublishedPort}:{name}:{p.TargetPort}")).ToList();
        return $"{name} answers at {List(ports.Select(p => Address(null, p)).Distinct())} only on {where}"
            + (targets.Count == 0 ? "" : $". From another machine: orch forward {string.Join(' ', targets)}");
    }

    /// <summary>The tasks also have the ingress network, which the spec does not name.</summary>
    private static bool IsInternal(Service service, IReadOnlyList<ServiceTask> running)
    {
        var closed = running.SelectMany(task => task.NetworksAttachments).Where(attachment => attachment.Network?.Spec?.Internal == true)
            .Select(attachment => attachment.NetworkId.Value).ToHashSet(StringComparer.Ordinal);
        return service.Spec.TaskTemplate.Networks is [_, ..] networks && networks.All(network => closed.Contains(network.Target));
    }

    private static IEnumerable<PortConfig> MeshPorts(Service service) =>
        service.Endpoint.Ports.Where(p => p.PublishMode == "ingress" && p.PublishedPort > 0);

    private static bool IsOpen(ServiceTask task, PortConfig port) => task.Status.PortMismatch is not { } mismatch
        || mismatch.Open.Contains(FormattableString.Invariant($"{port.TargetPort}/{port.Protocol}"), StringComparer.Ordinal);

    private static string Address(Node? node, PortConfig port)
    {
        var host = port.HostIp is { Length: > 0 } only ? only : node?.Status.Addr is { Length: > 0 } address ? address : "*";
        return WithoutTcp(
            string.Create(CultureInfo.InvariantCulture, $"{NetworkFamilies.BeforePort(host)}:{port.PublishedPort}/{port.Protocol}"));
    }

    private static string WithoutTcp(string port) => port.EndsWith("/tcp", StringComparison.Ordinal) ? port[..^4] : port;

    private static string? List(IEnumerable<string> addresses) => addresses.ToList() switch
    {
        [] => null,
        { Count: <= MaxAddresses } all => string.Join(", ", all),
        var all => $"{string.Join(", ", all[..MaxAddresses])} and {all.Count - MaxAddresses} more",
    };
}
