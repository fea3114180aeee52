using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Finds the addresses at which a running service answers.</summary>
internal static class ServiceAddressPlan
{
    private const int MaxAddresses = 6;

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

        var ready = nodes.Where(n => n.Status.State == NodeState.Ready).ToList();
        List<NodePort> mesh =
        [
            .. MeshPorts(service).Where(p => running.Any(t => IsOpen(t, p)))
                .Select(p => ready.Select(n => new NodePort(n, p)).MaxBy(one => one.Reach)).OfType<NodePort>(),
        ];
        var byId = nodes.ToDictionary(n => n.Id);
        var own = running.OrderBy(t => t.Slot).SelectMany(t => (t.Status.PortStatus?.Ports ?? []).Where(p => IsOpen(t, p))
            .Select(p => new NodePort(byId.GetValueOrDefault(t.NodeId), WithRule(service, p)))).ToList();
        foreach (var line in DescribeReach(name, mesh, ports => Scope(ports, ready)).Concat(DescribeReach(name, own, _ => "")))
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

    /// <summary>One line for the routes that are served, and one for those that still lack a certificate.</summary>
    /// <param name="routes">Those of one service.</param>
    internal static IEnumerable<string> Describe(IReadOnlyList<RouteOverview> routes)
    {
        var served = routes.Where(route => route.Backends.Count > 0 || route.IsScaledToZero || route.Route.Redirect is not null)
            .Where(route => !route.IsBlocked)
            .ToLookup(route => route.Certificate is { NotAfter: null, Source: not CertificateSource.Private }, route => route.Url);
        if (List(served[false].Distinct()) is { } ready)
            yield return $"{routes[0].ServiceName} answers at {ready}";
        if (List(served[true].Distinct()) is { } waiting)
            yield return $"{routes[0].ServiceName} will answer at {waiting} once it has a certificate. See: orch route ls";
    }

    /// <summary>One line for each reach that concerns other machines. A port that another program holds gets a warning instead.</summary>
    /// <param name="scope">Says on which other nodes the same holds for these ports.</param>
    private static IEnumerable<string> DescribeReach(string name, IEnumerable<NodePort> ports, Func<List<NodePort>, string> scope) =>
        from same in ports.GroupBy(one => one.Reach).OrderByDescending(same => same.Key)
        where same.Key is not (PortReach.Held or PortReach.Local)
        let addresses = List(same.Select(one => Address(one.Node, one.Port))) + scope([.. same])
        select same.Key switch
        {
            PortReach.Open => $"{name} answers at {addresses}",
            PortReach.Limited => $"{name} answers only the clients that the node's firewall admits, at {addresses}",
            PortReach.Allowed => $"{name} answers only the clients that \"allow\" names, at {addresses}",
            PortReach.Private => $"{name} answers only private addresses, at {addresses}",
            PortReach.Denied => $"{name} is closed by a rule of the node's firewall at {addresses}",
            _ => throw new UnreachableException(),
        };

    /// <summary>A task's own ports do not have their rules.</summary>
    private static PortConfig WithRule(Service service, PortConfig port) =>
        port with { Allow = service.Spec.EndpointSpec?.Ports.FirstOrDefault(port.ConflictsWith)?.Allow ?? [] };

    private static string Scope(List<NodePort> mesh, List<Node> ready)
    {
        if (mesh.Exists(one => !string.IsNullOrEmpty(one.Port.HostIp)))
            return "";
        var isAlike = mesh.TrueForAll(one => ready.TrueForAll(node => (one with { Node = node }).Reach == one.Reach));
        return isAlike ? " (on every node)" : " (not on every node)";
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
