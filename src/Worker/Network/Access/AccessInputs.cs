using System.Collections.Immutable;
using System.Net;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Access;

/// <summary>A container's link to one of the host's bridges.</summary>
/// <param name="Name">The host's end.</param>
internal sealed record ContainerLink(string Name, SandboxFile Container, EndpointInfo Endpoint)
{
    /// <summary>Those of all its links: a container with several networks may reply through another link than it was asked on.</summary>
    internal IEnumerable<IPAddress> OwnAddresses => Container.Sandbox.Endpoints.SelectMany(one => one.Addresses.Concat(one.LinkLocal));
}

/// <summary>Everything on a host that its access rules depend on.</summary>
/// <param name="Published">The ports that the host publishes for services in ingress mode.</param>
internal sealed record AccessInputs(
    LinkNames Names, AccessPolicy Policy, IReadOnlyCollection<SandboxFile> Containers, ImmutableArray<PublishedPort> Published)
{
    /// <summary>The networks of the cluster. On any other, a preview may meet the containers of other stacks.</summary>
    internal required IReadOnlySet<string> ClusterNetworks { get; init; }

    /// <summary>The cluster's internal networks. Those of this host alone reach their gateway, as in Docker.</summary>
    internal required IReadOnlySet<string> InternalNetworks { get; init; }

    /// <summary>The address on which the host publishes the ports that name none; null: all of its addresses.</summary>
    internal IPAddress? DefaultAddress { get; init; }

    internal ImmutableArray<IPAddress> MetadataAddresses { get; init; } = [];

    internal List<ContainerLink> Links => field ??=
    [
        .. from file in Containers
           from endpoint in file.Sandbox.Endpoints
           where endpoint is { HostLink: null, IsMacvlan: false }
           select new ContainerLink(Names.Veth(file.Request.Id, endpoint.Index), file, endpoint),
    ];

    /// <summary>Such a container has no route to a node, but its networks' gateways are addresses of this host.</summary>
    internal bool HasOnlyInternalNetworks(SandboxFile container) =>
        container.Sandbox.Endpoints is [_, ..] endpoints && endpoints.All(endpoint => InternalNetworks.Contains(endpoint.NetworkId));

    /// <summary>The containers that share a network of this host alone with a preview, such as <c>bridge</c> during its build.</summary>
    internal IEnumerable<IPAddress> ListNeighboursOfPreviews()
    {
        var shared = Links.Where(link => link.Container.Request.IsPreview).Select(link => link.Endpoint.NetworkId).ToHashSet();
        shared.ExceptWith(ClusterNetworks);
        return Links.Where(link => shared.Contains(link.Endpoint.NetworkId)).SelectMany(link => link.Endpoint.Addresses);
    }

    /// <summary>
    /// The ports whose rules the host needs, and whether it publishes each itself. A port that another program has taken is not
    /// published, and that program's clients are left alone.
    /// </summary>
    internal List<(PortRule Rule, bool IsHere)> ListPorts()
    {
        if (Policy.Ports.IsEmpty)
            return [];
        var published = Published.Select(port => ((string?)port.ServiceId, false, port.Protocol, port.Port, port.HostIp)).Concat(
            from file in Containers
            from port in file.Sandbox.Ports
            select (file.Request.Service, true, port.Protocol, port.HostPort, port.HostIp)).ToHashSet();
        return
        [
            .. from rule in Policy.Ports
               let address = rule.HostIp ?? DefaultAddress
               let isHere = published.Contains((rule.Service.Id.Value, rule.IsHostMode, rule.Protocol, rule.Port, address))
               where isHere || rule.IsHostMode
               select (rule, isHere),
        ];
    }
}
