using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Access;

/// <summary>Names the rule that refuses a traced connection, as the tables of <see cref="AccessFilter"/> decide it.</summary>
/// <param name="counts">The packets that each rule has refused on this host.</param>
internal sealed class AccessVerdictPlan(AccessInputs host, IReadOnlyList<(AccessRule Rule, long Packets)> counts)
{
    /// <summary>For a container of this host. A virtual address is judged by its backends.</summary>
    /// <param name="isLocal">The destination is an address of this host.</param>
    internal ProbeFault? AsSender(SandboxFile sender, IPAddress source, ProbeFlow flow, bool isLocal)
    {
        var destination = IPAddress.Parse(flow.Address);
        var isMetadata = host.MetadataAddresses.Contains(destination) && flow.Port != BridgeAccessRules.DnsPort;
        var isClosedMetadata = isMetadata && host.Policy.ClosesMetadata(sender.Request);
        if (isClosedMetadata)
        {
            return Refuse(AccessRule.Metadata, $"{destination} is a cloud's metadata service, which is closed to deployers and previews",
                "give each deployer of the stack the grant with \"orch user update NAME --grant-add metadata\"");
        }

        if (host.Policy.FindRefusing(source, destination) is { } service)
            return Refuse(service);
        var isNeighbourOfPreview = sender.Request.IsPreview && host.ListNeighboursOfPreviews().Contains(destination);
        var isItself = destination.Equals(source);
        if (isNeighbourOfPreview && !isItself)
            return Refuse(AccessRule.Preview, "a preview reaches no other container on this network", "use a network of the stack");
        if (isLocal && host.HasOnlyInternalNetworks(sender))
        {
            return Refuse(AccessRule.Internal, $"{destination} is the node, which a container with only internal networks does not reach",
                "connect the container to a network that is not internal, too");
        }

        var isNode = isLocal || host.Policy.NodeAddresses.Contains(destination);
        var hasPort = flow.Protocol != ProbeFlow.Icmp;
        return isNode && hasPort ? ToNode(sender, source, flow, isLocal) : null;
    }

    /// <summary>For a frame from another container on the receiver's network.</summary>
    internal ProbeFault? AtContainer(IPAddress source, IPAddress destination) =>
        host.Policy.FindRefusing(source, destination) is { } service ? Refuse(service) : null;

    /// <summary>For a client on another machine.</summary>
    internal ProbeFault? AtHost(IPAddress source, ProbeFlow flow)
    {
        var called = ListCalledPorts(flow).Where(port => port.IsHere).Select(port => port.Rule);
        return called.FirstOrDefault(port => !host.Policy.Admits(port, source)) is { } closed
            ? Refuse(closed.Rule, $"{Describe(closed)}, and not {source}", $"add {source} to the port's \"x-orch.allow\", and deploy")
            : null;
    }

    /// <summary>For a container's connection to a port of a node.</summary>
    private ProbeFault? ToNode(SandboxFile sender, IPAddress source, ProbeFlow flow, bool isLocal)
    {
        var (destination, ports) = (IPAddress.Parse(flow.Address), ListCalledPorts(flow));
        var isRoute = flow.Protocol == "tcp" && host.Policy.Table.RoutePorts.Contains(flow.Port);
        var isNamedByService = ports.Exists(port => host.Policy.IsClient(source, port.Rule.Service));
        var isOpenToPreview = isRoute || isNamedByService;
        if (sender.Request.IsPreview && !isOpenToPreview)
        {
            return Refuse(AccessRule.Preview, $"{destination} is a node, where a preview reaches only routes",
                "use the preview's own service by its name. If another stack publishes the port, give that service \"x-orch.allow\" "
                + "with the preview, as in \"pr-*\", and with all its other clients");
        }

        var atDestination = ports.Where(port => isLocal ? port.IsHere : host.Policy.AddressesOf(port.Rule).Contains(destination));
        if (atDestination.Select(port => port.Rule).FirstOrDefault(port => !host.Policy.AdmitsContainer(port, source)) is not { } closed)
            return null;
        if (closed.IsPrivate)
            return Refuse(closed.Service, closed.Rule);
        var byName = sender.Request.IsPreview ? "" : $"connect to {closed.Service.Name} by its name on a shared network, or ";
        return Refuse(closed.Rule, $"{Describe(closed)}, and no containers", $"{byName}add \"private\" to the port's \"x-orch.allow\"");
    }

    private List<(PortRule Rule, bool IsHere)> ListCalledPorts(ProbeFlow flow) => host.ListPorts().FindAll(port => IsFor(port.Rule, flow));

    private static bool IsFor(PortRule port, ProbeFlow flow)
    {
        var hasNumber = (port.Config.Protocol, port.Port) == (flow.Protocol, flow.Port);
        var hasAddress = port.HostIp is null || port.HostIp.Equals(IPAddress.Parse(flow.Address));
        return hasNumber && hasAddress;
    }

    private static string Describe(PortRule port) =>
        $"the \"allow\" of port {port.Rule.Name} of service {port.Service.Name} admits only {List(port.Config.Allow)}";

    private static string List(IReadOnlyList<string> entries) =>
        entries.Count <= 8 ? string.Join(", ", entries) : $"{string.Join(", ", entries.Take(8))} and {entries.Count - 8} more";

    private ProbeFault Refuse(ServiceAccess service, AccessRule? counted = null) => Refuse(
        counted ?? AccessRule.From(service), $"the \"allow\" of service {service.Name} admits only {List(service.Allow)}",
        $"add the source's service to \"x-orch.allow\" of {service.Name}, and deploy its stack");

    private ProbeFault Refuse(AccessRule rule, string text, string fix)
    {
        var packets = counts.Where(count => (count.Rule.Service, count.Rule.Name) == (rule.Service, rule.Name)).Sum(count => count.Packets);
        return new(TraceHopKind.Rule, FormattableString.Invariant($"{text} (packets refused on this node: {packets})"), fix);
    }
}
