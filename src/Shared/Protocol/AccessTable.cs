using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The cluster's rules about who may connect. All nodes get the same table.</summary>
public sealed record AccessTable
{
    public static AccessTable Empty { get; } = new();

    public IReadOnlyList<ServiceAccess> Services { get; init => field = value ?? []; } = [];

    /// <summary>The addresses of the services that have <c>allow</c>, and of those that one names.</summary>
    public IReadOnlyList<MemberAddress> Members { get; init => field = value ?? []; } = [];

    public IReadOnlyList<AddressesOfNode> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>The TCP ports of the proxy, which are open to previews.</summary>
    public IReadOnlyList<int> RoutePorts { get; init => field = value ?? []; } = [];

    /// <summary>The stacks whose containers must not reach a cloud's metadata service.</summary>
    public IReadOnlyList<string> ConfinedStacks { get; init => field = value ?? []; } = [];

    [JsonIgnore] public bool IsEmpty => Services.Count + Members.Count + Nodes.Count + RoutePorts.Count + ConfinedStacks.Count == 0;
}

/// <summary>A service that has <c>allow</c>, itself or on a port.</summary>
public sealed record ServiceAccess([property: JsonPropertyName("ID")] ServiceId Id, string Name)
{
    /// <summary>As in the spec. Empty: every task on its networks may connect.</summary>
    public IReadOnlyList<string> Allow { get; init => field = value ?? []; } = [];

    /// <summary>The services that <see cref="Allow"/> names, and the service itself.</summary>
    public IReadOnlyList<ServiceId> Clients { get; init => field = value ?? []; } = [];

    /// <summary>Also those of its previous spec: a rule must outlast its port.</summary>
    public IReadOnlyList<PortConfig> Ports { get; init => field = value ?? []; } = [];

    /// <summary>The nodes of its tasks, if it has a port in host mode.</summary>
    public IReadOnlyList<NodeId> Nodes { get; init => field = value ?? []; } = [];
}

/// <summary>An address of a task or a one-off command, from its allocation until its container is gone.</summary>
public sealed record MemberAddress(
    string Address, [property: JsonPropertyName("NetworkID")] NetworkId NetworkId,
    [property: JsonPropertyName("ServiceID")] ServiceId ServiceId);

/// <summary>The addresses of a node. The entry with an empty id has the floating addresses.</summary>
public sealed record AddressesOfNode([property: JsonPropertyName("ID")] NodeId Id, IReadOnlyList<string> Addresses)
{
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = Addresses ?? [];
}

/// <summary>The difference between two <see cref="AccessTable"/>s. An added entry replaces the one with its key.</summary>
public sealed record AccessChanges
{
    public AccessTable Removed { get; init => field = value ?? AccessTable.Empty; } = AccessTable.Empty;

    /// <summary>Its <see cref="AccessTable.RoutePorts"/> and <see cref="AccessTable.ConfinedStacks"/> are complete.</summary>
    public AccessTable Added { get; init => field = value ?? AccessTable.Empty; } = AccessTable.Empty;

    public AccessTable ApplyTo(AccessTable table) => Added with
    {
        Services = Apply(table.Services, Removed.Services, Added.Services, service => service.Id),
        Members = Apply(table.Members, Removed.Members, Added.Members, member => member),
        Nodes = Apply(table.Nodes, Removed.Nodes, Added.Nodes, node => node.Id),
    };

    private static IReadOnlyList<T> Apply<T, TKey>(IReadOnlyList<T> all, IReadOnlyList<T> less, IReadOnlyList<T> added, Func<T, TKey> key)
    {
        var replaced = less.Concat(added).Select(key).ToHashSet();
        return replaced.Count == 0 ? all : [.. all.Where(entry => !replaced.Contains(key(entry))), .. added];
    }
}
