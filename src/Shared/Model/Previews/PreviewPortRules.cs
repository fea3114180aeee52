using System.Net;

namespace Orchestrator.Shared.Model.Previews;

/// <summary>A port that production publishes, and a preview does not.</summary>
/// <param name="Service">The key of the service in the file.</param>
public sealed record DroppedPort(string Service, PortConfig Port);

/// <summary>
/// Finds the addresses that lead to a stack's own service in production, and to production's service in a preview: a node's address with
/// a published port. The client knows the ports of the file, and the managers know the nodes and the ports of running stacks.
/// </summary>
/// <param name="isNode">Whether a host name or an IP address leads to a node, as the host name of a route does.</param>
public sealed class PreviewPortRules(IEnumerable<DroppedPort> dropped, Func<string, bool> isNode)
{
    private static readonly IPNetwork Bridges = IPNetwork.Parse("172.16.0.0/12");

    /// <summary>The ports that a container can reach, by their numbers. They are listed only if an address names a node.</summary>
    private ILookup<int, DroppedPort> Ports =>
        field ??= dropped.Where(one => IsReachable(one.Port)).ToLookup(one => one.Port.PublishedPort);

    /// <summary>Whether a container can connect to the port through its node's address.</summary>
    public static bool IsReachable(PortConfig port) => port.HostIp?.StartsWith("127.", StringComparison.Ordinal) != true;

    /// <summary>Whether a container that connects to the host reaches itself.</summary>
    public static bool IsLocal(string host) => host is "0.0.0.0" or "::" or "::1" || host.StartsWith("127.", StringComparison.Ordinal)
        || host.Split('.')[^1] == "localhost";

    /// <summary>The names in the container's <c>/etc/hosts</c>, each with its address or with <c>host-gateway</c>.</summary>
    public static ILookup<string, string> ListExtraHosts(ContainerSpec container) => container.Hosts
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .SelectMany(words => words.Skip(1), (words, name) => (Name: name, Address: words[0]))
        .ToLookup(entry => entry.Name, entry => entry.Address, StringComparer.OrdinalIgnoreCase);

    public IEnumerable<Problem> Check(ServiceSpec service)
    {
        var container = service.TaskTemplate.ContainerSpec ?? new();
        var extraHosts = ListExtraHosts(container);
        return (
            from address in StatedAddress.List(container)
            where extraHosts[address.Host].DefaultIfEmpty(address.Host).Any(IsOfNode)
            from taken in address.ListPorts().SelectMany(port => Ports[port]).Take(1)
            select new Problem(address.Where, Describe(address, taken)) { Item = address.Variable }).Distinct();
    }

    /// <summary>Files that are written for Docker name their host by the gateway of a bridge, such as 172.17.0.1.</summary>
    private static bool IsGateway(string host) => host == ContainerSpec.HostGateway
        || (host.EndsWith(".0.1", StringComparison.Ordinal) && IPAddress.TryParse(host, out var ip) && Bridges.Contains(ip));

    private static string Describe(StatedAddress address, DroppedPort taken) => FormattableString.Invariant(
        $"{address}{(address.Variable is null ? "" : $" in {address.Variable}")} leads to production's port {taken.Port.PublishedPort}, ")
        + FormattableString.Invariant($"because a preview publishes no port: use {taken.Service}:{taken.Port.TargetPort}");

    /// <summary>A container finds a service before a node or a route of the same name, so a name needs a domain.</summary>
    private bool IsOfNode(string host) => IsGateway(host) || (host.AsSpan().ContainsAny('.', ':') && !IsLocal(host) && isNode(host));
}
