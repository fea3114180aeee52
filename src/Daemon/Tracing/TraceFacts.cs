using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <param name="Id">Null: this host, on which no manager runs.</param>
internal sealed record TraceNode(NodeId? Id, string Name);

/// <summary>The place where a connection begins.</summary>
/// <param name="Container">A container's id; null: the host itself.</param>
/// <param name="Description">For example <c>task web.1 on host2</c>.</param>
internal sealed record TraceSource(TraceNode Node, string? Container, string Description);

internal enum NamedKind
{
    Service,
    Container,

    /// <summary>A task or a container by a reference that only the commands know, such as <c>web.1</c>.</summary>
    Reference,
    Node,
}

/// <summary>An object that the destination's name may mean.</summary>
internal sealed record NamedObject(NamedKind Kind, string Name)
{
    internal IReadOnlyList<ProbedNetwork> Networks { get; init; } = [];

    /// <summary>A node's address.</summary>
    internal string? Address { get; init; }

    internal IReadOnlyList<int> PublishedPorts { get; init; } = [];

    internal bool IsRunning { get; init; } = true;
}

/// <summary>The owner of an address, as the managers know it.</summary>
/// <param name="Name">Null: the node itself.</param>
internal sealed record TracedHolder(TraceNode Node, string? Name);

/// <summary>The observations of a connection to one address.</summary>
internal sealed record TraceLeg(string FromNode, ProbeFlow Flow, SentFlow Sent)
{
    /// <summary>Null: the sender is a host.</summary>
    internal ProbedContainer? Sender { get; init; }

    /// <summary>Null: no node is known to have the address.</summary>
    internal TracedHolder? Holder { get; init; }

    /// <summary>Null: the receiver was not examined.</summary>
    internal ReceivedFlow? Received { get; init; }

    /// <summary>The reason why a known receiver, or the backends, were not examined.</summary>
    internal string? Problem { get; init; }

    /// <summary>The tunnel from the receiver's host to the sender's.</summary>
    internal PeerResult? Back { get; init; }

    /// <summary>The service with the virtual address.</summary>
    internal string? Service { get; init; }

    /// <summary>The connections to the backends of <see cref="Balancer"/>, in its order.</summary>
    internal IReadOnlyList<TraceLeg> Backends { get; init; } = [];

    internal ProbedBalancer? Balancer => Sent.VirtualAddress ?? Received?.PublishedPort;

    internal string ToNode => Holder?.Node.Name ?? FromNode;
}

/// <summary>Everything that the hosts have observed for one trace.</summary>
internal sealed record TraceFacts(TraceSource Source, TraceTarget Target)
{
    /// <summary>The reason why the source's node was not examined.</summary>
    internal string? Problem { get; init; }

    internal ProbedContainer? Container { get; init; }

    /// <summary>Null: the destination is an address.</summary>
    internal NameLookup? Lookup { get; init; }

    internal NamedObject? Named { get; init; }

    /// <summary>The trace was asked of a manager, so <see cref="Named"/> covers the cluster.</summary>
    internal bool KnowsCluster { get; init; }

    /// <summary>One for each address that is followed.</summary>
    internal IReadOnlyList<TraceLeg> Legs { get; init; } = [];
}
