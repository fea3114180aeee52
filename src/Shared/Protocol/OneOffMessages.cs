using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Protocol;

/// <summary>Body of <c>POST /orch/services/{id}/command</c>. The connection then becomes a <see cref="RelayChannel"/>.</summary>
public sealed record OneOffRequest
{
    /// <summary>Replaces the service's command. It is passed to the entrypoint, if there is one.</summary>
    public IReadOnlyList<string> Command { get; init => field = value ?? []; } = [];

    /// <summary>Null: the service's or its image's. Empty: none.</summary>
    public string? Entrypoint { get; init; }

    /// <summary>As <c>NAME=VALUE</c>. They add to the service's variables, or replace them.</summary>
    public IReadOnlyList<string>? Env { get; init; }

    /// <summary>Null: the service's.</summary>
    public string? User { get; init; }

    public bool Tty { get; init; }
    public bool OpenStdin { get; init; }

    /// <summary>Rows and columns; empty if they are not known.</summary>
    public IReadOnlyList<int> ConsoleSize { get; init => field = value ?? []; } = [];
}

/// <summary>All that a node needs for a one-off command. A manager sends it, and the node keeps it in memory only.</summary>
public sealed record OneOffOrder
{
    public const string Route = "/orch/node/command";

    /// <summary>The container's name, under which the cluster lets it join the service's networks.</summary>
    public required string Name { get; init; }

    public required OneOffRequest Request { get; init; }

    /// <summary>A task of the service that is in no state. It has the template, and the networks without addresses.</summary>
    public required TaskAssignment Assignment { get; init; }

    public IReadOnlyList<AssignedPayload> Secrets { get; init => field = value ?? []; } = [];
    public IReadOnlyList<AssignedPayload> Configs { get; init => field = value ?? []; } = [];
    public RegistryAuth? Login { get; init; }

    /// <summary>The volumes whose primary the node has to be.</summary>
    public IReadOnlyList<string> OwnedVolumes { get; init => field = value ?? []; } = [];

    /// <summary>Sentences for the user.</summary>
    public IReadOnlyList<string> Notices { get; init => field = value ?? []; } = [];

    /// <summary>Without its secrets.</summary>
    public override string ToString() => Name;
}

/// <summary>A manager's request for a TCP connection to a port inside a task's container.</summary>
public sealed record ForwardOrder(NodeId Node, string Container, int Port)
{
    public const string Route = "/orch/node/forward";
}
