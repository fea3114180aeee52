using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Runtime.Network;

/// <summary>The operation names of the shim's service that reserves ports.</summary>
public static class PortOperations
{
    public const string ServiceName = "ports";
}

/// <summary>A request to the shim to reserve ports of the host: all of them or none.</summary>
/// <param name="Owner">A container's id, or <c>services</c>.</param>
public sealed record PortHold(string Owner, ImmutableArray<HeldPort> Ports);

/// <summary>A port of the host; 0 asks for any free port.</summary>
public sealed record HeldPort(PortProtocol Protocol, IPAddress? HostIp, int Port);

/// <summary>The reserved ports, including the chosen numbers, or the ports that are already taken.</summary>
public sealed record PortHeld(ImmutableArray<HeldPort> Ports, ImmutableArray<HeldPort> Taken);

/// <summary>Releases ports of the owner; without a list, all of them.</summary>
public sealed record PortRelease(string Owner, ImmutableArray<HeldPort>? Ports);

/// <summary>The complete state, for a shim that may have restarted.</summary>
public sealed record PortSync(ImmutableArray<PortHold> Holds)
{
    public ImmutableArray<RelayedPort> Relays { get => field.IsDefault ? [] : field; init; } = [];
}

/// <summary>One destination of a reserved port that the shim relays. A port with several has an entry for each.</summary>
/// <param name="From">The port, with the address of the socket that gets its clients.</param>
public sealed record RelayedPort(HeldPort From, IPAddress Address, int Port);

/// <summary>All relays, in place of the former ones.</summary>
public sealed record RelayedPorts(ImmutableArray<RelayedPort> Relays);

/// <summary>A transport that ports are published for.</summary>
public enum PortProtocol
{
    Tcp = 6,
    Udp = 17,

    /// <summary>Part of the API, but refused with an error.</summary>
    Sctp = 132,
}
