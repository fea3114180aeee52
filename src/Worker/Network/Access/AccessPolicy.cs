using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Access;

/// <summary>A rule that refuses packets, and counts them in a chain of its own.</summary>
/// <param name="Service">Empty for a rule of the host.</param>
/// <param name="Name"><c>allow</c>, a port such as <c>5432/tcp</c>, or the name of a rule of the host.</param>
internal sealed record AccessRule(string Service, string Name, string Chain)
{
    internal static AccessRule Forged { get; } = new("", "forged", "refuse-forged");

    internal static AccessRule Preview { get; } = new("", "preview", "refuse-preview");

    internal static AccessRule Internal { get; } = new("", "internal", "refuse-internal");

    internal static AccessRule Metadata { get; } = new("", "metadata", "refuse-metadata");

    internal static AccessRule From(ServiceAccess service) => new(service.Name, "allow", $"to-{service.Name}-{service.Id}");
}

/// <summary>A <see cref="MemberAddress"/>, read.</summary>
internal readonly record struct Member(IPAddress Address, string Network, ServiceId Service);

/// <summary>The <c>allow</c> of a published port.</summary>
/// <param name="HostIp">Null: every address of a node.</param>
internal sealed record PortRule(ServiceAccess Service, PortConfig Config, IPAddress? HostIp)
{
    internal PortProtocol Protocol => Config.Protocol == "udp" ? PortProtocol.Udp : PortProtocol.Tcp;

    internal int Port => Config.PublishedPort;

    internal bool IsHostMode => Config.PublishMode == "host";

    /// <summary>A database's default must not admit the containers that its service refuses.</summary>
    internal bool AdmitsAllContainers =>
        Config.Allow.Count == 0 || AllowedClients.AdmitsAll(Config.Allow) || (IsPrivate && Service.Allow.Count == 0);

    /// <summary>It admits the service's clients, and the nodes: these may have public addresses, from which containers connect.</summary>
    internal bool IsPrivate => Config.Allow.Contains(AllowedClients.Private);

    internal AccessRule Rule { get; } = new(
        Service.Name, $"{(HostIp is null ? "" : $"{HostIp}:")}{Config.PublishedPort}/{Config.Protocol}",
        $"{Config.PublishMode}-{Config.Protocol}-{Config.PublishedPort}-{HostIp}-{Service.Id}".Replace(':', '.'));
}

/// <summary>An <see cref="AccessTable"/> with its addresses read and indexed. Packet rules and traces both follow it.</summary>
internal sealed class AccessPolicy
{
    private readonly Dictionary<ServiceId, ServiceAccess> closed;
    private readonly Dictionary<IPAddress, ServiceId> owners = [];
    private readonly HashSet<string> confinedStacks;
    private readonly Dictionary<NodeId, ImmutableArray<IPAddress>> nodes;

    internal AccessPolicy(AccessTable table)
    {
        Table = table;
        confinedStacks = [.. table.ConfinedStacks];
        closed = table.Services.Where(service => service.Allow.Count > 0).ToDictionary(service => service.Id);
        nodes = table.Nodes.ToDictionary(node => node.Id, node => Read(node.Addresses));
        NodeAddresses = [.. nodes.Values.SelectMany(addresses => addresses)];
        Members = [.. from one in table.Members from at in Read([one.Address]) select new Member(at, one.NetworkId.Value, one.ServiceId)];
        foreach (var (address, _, service) in Members)
            owners[address] = service;
        Ports = [.. from one in table.Services from port in one.Ports select new PortRule(one, port, Read([port.HostIp]).FirstOrDefault())];
    }

    internal static AccessPolicy Empty { get; } = new(AccessTable.Empty);

    internal AccessTable Table { get; }

    internal ImmutableArray<Member> Members { get; }

    /// <summary>Of all nodes, with the floating addresses.</summary>
    internal HashSet<IPAddress> NodeAddresses { get; }

    /// <summary>Also the ports without <c>allow</c> of services that have one.</summary>
    internal ImmutableArray<PortRule> Ports { get; }

    /// <summary>The service with <c>allow</c> that has the address; null if it is open.</summary>
    internal ServiceAccess? FindClosed(IPAddress address) => owners.TryGetValue(address, out var service) ? FindClosed(service) : null;

    internal ServiceAccess? FindClosed(ServiceId service) => closed.GetValueOrDefault(service);

    /// <summary>The service that refuses a connection between two containers on one network; null if it is admitted.</summary>
    internal ServiceAccess? FindRefusing(IPAddress source, IPAddress destination) =>
        FindClosed(destination) is { } service && !IsClient(source, service) ? service : null;

    internal bool ClosesMetadata(SandboxRequest container) =>
        container.ClosesMetadata || (container.Stack is { } stack && confinedStacks.Contains(stack));

    internal bool IsClient(IPAddress address, ServiceAccess service) =>
        owners.TryGetValue(address, out var owner) && service.Clients.Contains(owner);

    /// <summary>The addresses at which the port is published.</summary>
    internal IEnumerable<IPAddress> AddressesOf(PortRule port) => port.HostIp is { } only ? [only]
        : port.IsHostMode ? port.Service.Nodes.Append(new("")).SelectMany(node => nodes.GetValueOrDefault(node, []))
        : NodeAddresses;

    internal bool AdmitsContainer(PortRule port, IPAddress source) =>
        port.AdmitsAllContainers || (port.IsPrivate && IsClient(source, port.Service));

    /// <summary>For a client that is not a container of the asked host.</summary>
    internal bool Admits(PortRule port, IPAddress client) => port.Config.Allow.Count == 0
        || (port.IsPrivate && NodeAddresses.Contains(client))
        || AllowedClients.ListRanges(port.Config.Allow).Any(r => r.Contains(client));

    /// <summary>Whether some service has lost a right that it has in the earlier policy.</summary>
    internal bool Revokes(AccessPolicy earlier) =>
        closed.Values.Any(now => earlier.closed.GetValueOrDefault(now.Id) is not { } before || before.Clients.Except(now.Clients).Any());

    /// <summary>Skips invalid addresses, so that one of them does not cost the whole table: they come from many nodes.</summary>
    private static ImmutableArray<IPAddress> Read(IEnumerable<string?> texts) =>
        [.. texts.Select(text => AddressText.TryRead(text, out var address) ? address : null).OfType<IPAddress>()];
}
