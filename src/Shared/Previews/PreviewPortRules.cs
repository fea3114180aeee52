using System.Net;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Previews;

/// <summary>A port that production publishes, and a preview does not.</summary>
/// <param name="Service">The key of the service in the file.</param>
/// <param name="HasRoute">The service is a web server, whose public address applications have in their settings.</param>
public sealed record DroppedPort(string Service, PortConfig Port, bool HasRoute);

/// <summary>
/// Finds the addresses that lead to a stack's own service in production, and to production's service in a preview: a node's address with
/// a published port. The client knows the ports of the file, and the managers know the nodes and the ports of running stacks.
/// </summary>
/// <param name="isNode">Whether a host name or an IP address leads to a node, as the host name of a route does.</param>
public sealed class PreviewPortRules(IEnumerable<DroppedPort> dropped, Func<string, bool> isNode)
{
    private static readonly IPNetwork Bridges = IPNetwork.Parse("172.16.0.0/12");

    /// <summary>The ports that a container can reach. They are listed only if an address names a node.</summary>
    private List<DroppedPort> Ports => field ??= [.. dropped.Where(one => IsReachable(one.Port))];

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
            let targets = extraHosts[address.Host].DefaultIfEmpty(address.Host).ToList()
            where targets.Exists(IsOfNode)
            let isCalled = targets.Exists(IsGateway) // only a container can use that address
            from taken in Ports.Where(one => MayMean(address, one.Port) && (isCalled || !MayBeOwnUrl(address, one))).Take(1)
            select new Problem(address.Where, Describe(address, taken)) { Item = address.Variable }).Distinct();
    }

    /// <summary>A client without a stated port may have it from a file, so the server's own port shows which one is meant.</summary>
    private static bool MayMean(StatedAddress address, PortConfig port) =>
        address.ListPorts().Any(number => number == port.PublishedPort || (!address.StatesPort && number == port.TargetPort));

    /// <summary>Such as <c>APP_URL</c>, or <c>VIRTUAL_HOST</c> with <c>VIRTUAL_PORT</c>. The deploy only lists it.</summary>
    private static bool MayBeOwnUrl(StatedAddress address, DroppedPort port) =>
        address.Variable is not null && (address.IsHttp || port.HasRoute);

    /// <summary>Files that are written for Docker name their host by the gateway of a bridge, such as 172.17.0.1.</summary>
    private static bool IsGateway(string host) => host == ContainerSpec.HostGateway || IsBridgeGateway(host);

    private static bool IsBridgeGateway(string host) =>
        host.EndsWith(".0.1", StringComparison.Ordinal) && IPAddress.TryParse(host, out var ip) && Bridges.Contains(ip);

    private static string Describe(StatedAddress address, DroppedPort taken) => FormattableString.Invariant(
        $"{address}{(address.Variable is null ? "" : $" in {address.Variable}")} leads to production's port {taken.Port.PublishedPort}, ")
        + FormattableString.Invariant($"because a preview publishes no port: use {taken.Service}:{taken.Port.TargetPort}");

    /// <summary>A container finds a service before a node or a route of the same name, so a name needs a domain.</summary>
    private static bool MayLeaveNetwork(string host) => host.AsSpan().ContainsAny('.', ':') && !IsLocal(host);

    private bool IsOfNode(string host) => IsGateway(host) || (MayLeaveNetwork(host) && isNode(host));
}
