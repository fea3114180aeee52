using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A container on one of the cluster's networks that does not belong to a task: a user attached it by hand.</summary>
public sealed record AttachedContainer
{
    [JsonPropertyName("ContainerID")] public required string ContainerId { get; init; }

    [JsonPropertyName("NetworkID")] public required NetworkId NetworkId { get; init; }

    /// <summary>The container's name.</summary>
    public required string Name { get; init; }

    /// <summary>Every name by which other containers on the network find this one, its own name included.</summary>
    public IReadOnlyList<string> Aliases { get; init => field = value ?? []; } = [];

    /// <summary>Plain IPv4: the container's address, or the one that it asks for. Empty: it has none yet and accepts any.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>The same for IPv6; null: it accepts any, or its network has no IPv6.</summary>
    public string? Address6 { get; init; }

    /// <summary>Whether the container has these addresses, or asks for no others.</summary>
    public bool Accepts(AttachedAddress given) =>
        (Address.Length == 0 || Address == given.Address) && (Address6 is null || Address6 == given.Address6);

    /// <summary>Whether both are the same container with the same names. Addresses are not compared.</summary>
    public bool IsKnownAs(AttachedContainer other) =>
        ContainerId == other.ContainerId && NetworkId == other.NetworkId && Name == other.Name && Aliases.SequenceEqual(other.Aliases);
}

/// <summary>
/// The complete list of a node's containers that are attached by hand. The cluster frees the addresses of the node's containers that are
/// missing from it.
/// </summary>
public sealed record AttachRequest
{
    public required NodeId NodeId { get; init; }
    public required string SessionId { get; init; }
    public IReadOnlyList<AttachedContainer> Containers { get; init => field = value ?? []; } = [];
}

/// <summary>The dispatcher's reply to a node's <c>AttachRequest</c>, with the addresses of the node's attached containers.</summary>
public sealed record AttachReply
{
    /// <summary>
    /// The session's latest message at the time of this reply. Once the node has that message, it knows the containers' networks and their
    /// other members.
    /// </summary>
    public ulong Sequence { get; init; }

    /// <summary>In the order of the request.</summary>
    public IReadOnlyList<AttachedAddress> Addresses { get; init => field = value ?? []; } = [];
}

/// <summary>The response to a container's request for an address.</summary>
public sealed record AttachedAddress
{
    /// <summary>Plain IPv4; empty if there is a problem, or if the network has no IPv4.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>Plain IPv6; null if there is a problem, or if the network has no IPv6.</summary>
    public string? Address6 { get; init; }

    /// <summary>The reason why the container has no address.</summary>
    public string? Problem { get; init; }

    /// <summary>The addresses that it has, IPv4 first.</summary>
    public IReadOnlyList<string> ToList() => [.. new[] { Address, Address6 }.OfType<string>().Where(address => address.Length > 0)];
}

/// <summary>Asks for a network to which a container is to be attached by hand.</summary>
public sealed record FindNetworkRequest
{
    public required NodeId NodeId { get; init; }
    public required string SessionId { get; init; }

    /// <summary>The network's name, its id, or the beginning of its id.</summary>
    public required string Reference { get; init; }
}

/// <summary>The dispatcher's reply to a node that looks up a cluster network for a standalone container.</summary>
public sealed record FindNetworkReply
{
    /// <summary>Null: the cluster has no such network.</summary>
    public Network? Network { get; init; }

    /// <summary>The reason why no container may be attached to the network.</summary>
    public string? Problem { get; init; }
}
