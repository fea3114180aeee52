using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// Request of <c>POST /orch/network/probe</c>: the observations and attempts that a trace or a check needs from one host.
/// </summary>
public sealed record NetworkProbe
{
    public const string Route = "/orch/network/probe";

    /// <summary>For each list of a request.</summary>
    public const int MaxItems = 32;

    /// <summary>The container in which names are looked up and connections begin; null: the host itself.</summary>
    public string? Container { get; init; }

    /// <summary>A name to look up.</summary>
    public string? Name { get; init; }

    /// <summary>Connections to observe as their sender, and to attempt.</summary>
    public IReadOnlyList<ProbeFlow> Outgoing { get; init => field = value ?? []; } = [];

    /// <summary>Connections to observe as their receiver.</summary>
    public IReadOnlyList<ProbeFlow> Incoming { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ProbePeer> Peers { get; init => field = value ?? []; } = [];

    /// <summary>Whether the text can be asked of a DNS server.</summary>
    public static bool IsName(string text) => text.Length <= 253 && (text.EndsWith('.') ? text[..^1] : text).Split('.')
        .All(label => label.Length is > 0 and <= 63 && label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'));

    public IEnumerable<Problem> Problems()
    {
        if (Name is not null && !IsName(Name))
            yield return new(nameof(Name), "expected a host name");
        if (Outgoing.Count > MaxItems || !Outgoing.All(IsValid))
            yield return new(nameof(Outgoing), $"expected at most {MaxItems} flows, each with an address, a port and a protocol");
        if (Incoming.Count > MaxItems || !Incoming.All(IsValid))
            yield return new(nameof(Incoming), $"expected at most {MaxItems} flows, each with an address, a port and a protocol");
        if (Peers.Count > MaxItems || !Peers.All(IsValid))
            yield return new(nameof(Peers), $"expected at most {MaxItems} peers, each with a number, an address with a port, or both");
    }

    private static bool IsValid(ProbeFlow? flow) =>
        flow is { Protocol: "tcp" or "udp", Port: > 0 and <= ushort.MaxValue } or { Protocol: ProbeFlow.Icmp, Port: 0 }
        && AddressText.TryRead(flow.Address, out _) && (flow.Source is null || AddressText.TryRead(flow.Source, out _));

    private static bool IsValid(ProbePeer? peer) => peer is not null && (peer.Number is null || AddressText.TryRead(peer.Number, out _))
        && (peer.ClusterAddress is null || AddressText.TryReadEndPoint(peer.ClusterAddress, out _));
}

/// <summary>A connection.</summary>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c>, or <see cref="Icmp"/> with the port 0.</param>
public sealed record ProbeFlow(string Address, int Port, string Protocol)
{
    public const string Icmp = "icmp";

    /// <summary>The sender's address as the receiver sees it.</summary>
    public string? Source { get; init; }

    /// <summary>The address is the receiving host's own, although behind NAT none of its links has it.</summary>
    public bool IsToHost { get; init; }
}

/// <summary>Another node, whose tunnel is probed if it has a number, and whose cluster port if it has an address.</summary>
public sealed record ProbePeer(string? Number, string? ClusterAddress = null);

/// <summary>The response to a <see cref="NetworkProbe"/>. Its lists have the order of the request's.</summary>
public sealed record NetworkProbeResult
{
    /// <summary>The host's number; null: it has no tunnels.</summary>
    public string? Number { get; init; }

    /// <summary>The numbers of some of the hosts to which it has tunnels.</summary>
    public IReadOnlyList<string> SomePeers { get; init => field = value ?? []; } = [];

    public ProbedContainer? Container { get; init; }
    public NameLookup? Lookup { get; init; }
    public IReadOnlyList<SentFlow> Outgoing { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ReceivedFlow> Incoming { get; init => field = value ?? []; } = [];
    public IReadOnlyList<PeerResult> Peers { get; init => field = value ?? []; } = [];
}

public sealed record ProbedContainer(string Id, string Name)
{
    /// <summary>The name of the service of which it is a task.</summary>
    public string? Service { get; init; }

    public bool IsPreview { get; init; }
    public bool UsesHostNetwork { get; init; }
    public IReadOnlyList<ProbedNetwork> Networks { get; init => field = value ?? []; } = [];
}

public sealed record ProbedNetwork(string Id, string Name)
{
    public bool IsInternal { get; init; }

    /// <summary>Its containers cannot reach each other.</summary>
    public bool IsIsolated { get; init; }

    public bool IsIngress { get; init; }

    public bool IsEncrypted { get; init; }

    /// <summary>The data of TCP connections leave the tunnel out.</summary>
    public bool IsRouted { get; init; }

    /// <summary>Its links belong to a plugin or to macvlan, so other machines can be on it.</summary>
    public bool IsExternal { get; init; }

    public bool IsMacvlan { get; init; }

    /// <summary>A container's addresses on it.</summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];
}

[JsonNames]
public enum LookupOutcome
{
    [JsonStringEnumMemberName("no-response")] NoResponse,
    [JsonStringEnumMemberName("found")] Found,

    /// <summary>The name exists and has no address.</summary>
    [JsonStringEnumMemberName("no-address")] NoAddress,
    [JsonStringEnumMemberName("not-found")] NotFound,

    /// <summary>The resolver responds, but does not know the name and gets no response from its upstream servers.</summary>
    [JsonStringEnumMemberName("upstream-failed")] UpstreamFailed,
}

/// <param name="Source">The file or the server that was asked last.</param>
public sealed record NameLookup(LookupOutcome Outcome, string Source)
{
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];
}

/// <summary>A state of the kernel that would stop a connection.</summary>
public sealed record ProbeFault(TraceHopKind Kind, string Text, string Fix);

/// <summary>A connection as its sender's host sees it.</summary>
public sealed record SentFlow
{
    /// <summary>Null: the sender has no route.</summary>
    public ProbedRoute? Route { get; init; }

    /// <summary>The sender's address after this host's masquerading.</summary>
    public string? Source { get; init; }

    /// <summary>This host or one of its containers has the destination address.</summary>
    public bool IsOnHost { get; init; }

    public ProbedBalancer? VirtualAddress { get; init; }

    /// <summary>The tunnel to the host that has the address; null: the address is behind no tunnel.</summary>
    public PeerResult? Tunnel { get; init; }

    public IReadOnlyList<ProbeFault> Faults { get; init => field = value ?? []; } = [];
    public ConnectionAttempt Attempt { get => field ?? new(AttemptOutcome.TimedOut); init; }
    public bool RepliesToPing { get; init; }

    /// <summary>The size of the largest ping that got a reply; null: not measured.</summary>
    public int? MaxPacket { get; init; }
}

public sealed record ProbedRoute(string Link, int Mtu)
{
    public const string Loopback = "lo";

    public string? Source { get; init; }
    public string? Gateway { get; init; }

    /// <summary>The network of a container's interface.</summary>
    public ProbedNetwork? Network { get; init; }
}

/// <summary>A virtual address or a published port.</summary>
/// <param name="Count">The number of backends, of which the list has the first.</param>
public sealed record ProbedBalancer(int Count)
{
    public const int MaxBackends = 8;

    /// <summary>The service or the container that publishes the port.</summary>
    public string? Owner { get; init; }

    public IReadOnlyList<ProbedBackend> Backends { get; init => field = value ?? []; } = [];
}

public sealed record ProbedBackend(string Address, int Port, bool IsEjected);

/// <summary>A connection as its receiver's host sees it.</summary>
public sealed record ReceivedFlow
{
    /// <summary>The container that has the address.</summary>
    public ProbedContainer? Container { get; init; }

    /// <summary>The container's network with the address.</summary>
    public ProbedNetwork? Network { get; init; }

    /// <summary>A link opens the port to the sender, although the network separates its containers.</summary>
    public bool IsLinked { get; init; }

    public bool IsHost { get; init; }
    public ProbedBalancer? PublishedPort { get; init; }

    /// <summary>Some of the host's published ports, as text.</summary>
    public IReadOnlyList<string> OtherPorts { get; init => field = value ?? []; } = [];

    /// <summary>The listening sockets on the connection's port, and some others.</summary>
    public IReadOnlyList<ProbedSocket> Sockets { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ProbeFault> Faults { get; init => field = value ?? []; } = [];
}

public sealed record ProbedSocket(string Protocol, string Address, int Port, bool IsIpv6Only = false);

[JsonNames]
public enum AttemptOutcome
{
    [JsonStringEnumMemberName("timed-out")] TimedOut,

    /// <summary>The handshake has ended, or a reply has arrived.</summary>
    [JsonStringEnumMemberName("connected")] Connected,
    [JsonStringEnumMemberName("refused")] Refused,

    /// <summary>The handshake has ended, but the next segment was not acknowledged.</summary>
    [JsonStringEnumMemberName("stalled")] Stalled,

    /// <summary>Another error.</summary>
    [JsonStringEnumMemberName("unreachable")] Unreachable,
}

public sealed record ConnectionAttempt(AttemptOutcome Outcome, double Milliseconds = 0, string? Error = null);

/// <summary>The path from a host to another node.</summary>
public sealed record PeerResult
{
    /// <summary>The other node's data address; null: the host has no tunnel to that node.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The way of the packets as a phrase, such as <c>inside WireGuard</c>; null: plain VXLAN.</summary>
    public string? Transport { get; init; }

    /// <summary>The UDP ports that have to be open between the two, as text.</summary>
    public string? Ports { get; init; }

    /// <summary>Null: no probe got a reply.</summary>
    public double? RoundTripMilliseconds { get; init; }

    /// <summary>The size of the largest packet that the host sends into this tunnel.</summary>
    public int Mtu { get; init; }

    /// <summary>The size of the largest probe that got a reply.</summary>
    public int MaxPacket { get; init; }

    public ConnectionAttempt? ClusterPort { get; init; }

    /// <summary>The faults of this host that concern the tunnel's packets, in either direction.</summary>
    public IReadOnlyList<ProbeFault> Faults { get; init => field = value ?? []; } = [];

    /// <summary>The rule of this host's firewall that drops the other node's connections to the cluster port.</summary>
    public ProbeFault? ClusterPortFault { get; init; }
}
