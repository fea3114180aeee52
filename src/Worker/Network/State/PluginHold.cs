using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.State;

/// <summary>
/// An allocation that plugins hold for this host: a network, or a container's endpoint on one. It is written before the plugins are asked
/// for more, so that after a crash they can be asked to release it.
/// </summary>
internal sealed record PluginHold
{
    /// <summary>The network's ID or the endpoint's, which the plugins know.</summary>
    public required string Id { get; init; }

    public required string NetworkId { get; init; }

    /// <summary>The network's name, for messages.</summary>
    public required string Network { get; init; }

    /// <summary>The plugin that connects containers; null: a bridge of orch's own.</summary>
    public string? Driver { get; init; }

    /// <summary>The plugin that gives addresses; null: orch itself.</summary>
    public string? AddressDriver { get; init; }

    /// <summary>The address driver's name for the set of ranges to which the network's belong.</summary>
    public string Space { get => field ?? ""; init; } = "";

    /// <summary>The user's options for the address driver.</summary>
    public IReadOnlyDictionary<string, string>? AddressOptions { get; init; }

    /// <summary>A network's ranges from the address driver.</summary>
    public ImmutableArray<HeldPool> Pools { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Addresses from the address driver: a network's gateways and reserved ones, or the endpoint's own.</summary>
    public ImmutableArray<HeldAddress> Addresses { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The driver has been asked to publish the ports of the endpoint's container.</summary>
    public bool Publishes { get; init; }

    internal bool IsNetwork => Id == NetworkId;
}

/// <summary>A subnet that an IPAM plugin has allocated, recorded so that the daemon can release it.</summary>
/// <param name="Id">The address driver's name for it.</param>
internal sealed record HeldPool(string Id, IPNetwork Prefix)
{
    /// <summary>The part from which containers get their addresses; null: all of it.</summary>
    public string? Range { get; init; }
}

/// <summary>An address that an IPAM plugin has allocated from a pool, recorded so that the daemon can release it.</summary>
internal sealed record HeldAddress(string Pool, IPAddress Address);
