using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Runtime.Network;

/// <summary>The operation names of the shim's DNS service.</summary>
public static class DnsOperations
{
    public const string ServiceName = "names";

    /// <summary>Its files are the resolvers' UDP sockets from before the shim's upgrade.</summary>
    public const string Inherit = "inherit";
}

/// <summary>A request to the shim to run a DNS resolver for a container.</summary>
public sealed record DnsListen
{
    public required string SandboxId { get; init; }

    public required string NetnsPath { get; init; }

    /// <summary>The port on 127.0.0.11 to which the container's queries for port 53 are redirected.</summary>
    public required int Port { get; init; }

    /// <summary>The networks whose names the container may see.</summary>
    public required ImmutableArray<string> Networks { get; init; }

    /// <summary>The resolvers for all other names, as the container reaches them; empty: the host's.</summary>
    public ImmutableArray<IPAddress> Upstreams { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>
    /// Whether queries may be sent from the host. False if the container is on internal networks only: a query could leak data from them.
    /// </summary>
    public bool Forward { get; init; } = true;
}

/// <summary>
/// The port on which the resolver listens. It differs from the requested one if a process of the container has taken that port since.
/// </summary>
public sealed record DnsListening(int Port);

/// <summary>A request to the shim to stop a container's DNS resolver.</summary>
public sealed record DnsForget(string SandboxId);

/// <summary>All names of all networks on this host.</summary>
public sealed record DnsTable(ImmutableArray<DnsNetwork> Networks)
{
    public static DnsTable Empty { get; } = new([]);

    /// <summary>The number by which <see cref="DnsChanges"/> name this table; 0: no changes follow it.</summary>
    public ulong Version { get; init; }
}

/// <summary>The difference between two tables. A shim that does not have the first one refuses it.</summary>
public sealed record DnsChanges(ulong From, ulong To)
{
    /// <summary>All networks that remain. A view has all of its names, another network those that are new or may have changed.</summary>
    public required ImmutableArray<DnsNetwork> Networks { get; init; }
}

/// <summary>The part of a <c>DnsTable</c> that holds the names of one network.</summary>
public sealed record DnsNetwork(string Id, ImmutableArray<DnsName> Names)
{
    /// <summary>The name with which <c>NAME.NETWORK</c> asks this network alone; empty: it cannot be asked so.</summary>
    public string Name { get => field ?? ""; init; } = "";

    /// <summary>It has only the names that some containers see differently, and takes no part in reverse queries.</summary>
    public bool IsView { get; init; }

    /// <summary>The addresses of its names are not rotated.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>In <see cref="DnsChanges"/>: the names that are gone.</summary>
    public ImmutableArray<string> Removed { get => field.IsDefault ? [] : field; init; } = [];
}

/// <summary>A name on one network, with the addresses that the embedded DNS server returns for it.</summary>
public sealed record DnsName(string Name, ImmutableArray<IPAddress> Addresses)
{
    /// <summary>The addresses of IPv6.</summary>
    public ImmutableArray<IPAddress>? Addresses6 { get; init; }
}

/// <summary>The complete state, for a shim that may have restarted. Listeners that are missing here end.</summary>
public sealed record DnsSync(ImmutableArray<DnsListen> Listeners, DnsTable Table);
