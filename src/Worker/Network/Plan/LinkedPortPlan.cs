using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A container's interface at one end of a link.</summary>
internal readonly record struct LinkEnd(string Sandbox, string Interface, IPAddress Address);

/// <summary>A port that one container may reach on a bridge that separates its containers.</summary>
internal readonly record struct LinkedPort(string Bridge, LinkEnd Client, LinkEnd Server, ContainerPort Port);

/// <summary>Finds the ports that links open between the running containers of networks with <c>enable_icc=false</c>.</summary>
internal static class LinkedPortPlan
{
    internal static ImmutableArray<LinkedPort> Build(
        IReadOnlyDictionary<string, SandboxFile> sandboxes, IReadOnlyDictionary<string, NetworkState> networks) =>
    [
        .. from client in sandboxes.Values
           from target in client.Request.LinkTargets
           where sandboxes.ContainsKey(target.Id)
           from network in networks.Values
           where network.Network.Name == target.Network && network.Network.Bridge.Isolated
           from source in EndsOn(network, client)
           from destination in EndsOn(network, sandboxes[target.Id])
           from port in target.Ports
           select new LinkedPort(network.Bridge, source, destination, port),
    ];

    private static IEnumerable<LinkEnd> EndsOn(NetworkState network, SandboxFile container) =>
        container.Sandbox.Endpoints.Where(endpoint => endpoint.NetworkId == network.Network.Id && endpoint.Address is not null)
            .Select(endpoint => new LinkEnd(container.Request.Id, endpoint.InterfaceName, endpoint.Address!));
}
