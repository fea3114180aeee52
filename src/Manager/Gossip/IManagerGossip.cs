using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Gossip membership and failure detection between managers: with Akka.Cluster between hosts, and in virtual time in the simulation.
/// </summary>
/// <remarks>It only reports. Raft decides which managers are members, and only <see cref="Down"/> removes one here.</remarks>
internal interface IManagerGossip : IAsyncDisposable
{
    /// <summary>All managers that are known here, including this one after it has joined.</summary>
    ImmutableArray<IncarnationStatus> Incarnations { get; }

    /// <summary>Completes with the reason when this incarnation has ended by itself.</summary>
    Task<string> Ended { get; }

    /// <summary>Asks a manager to let this one join its gossip cluster, unless this one has joined one.</summary>
    Task<JoinResult> JoinAsync(NodeId through, CancellationToken stop);

    /// <summary>Starts a gossip cluster that others can join.</summary>
    void Bootstrap();

    /// <summary>Marks an incarnation as down for all managers.</summary>
    void Down(Incarnation incarnation);

    /// <summary>Notifies the others that this manager is leaving.</summary>
    void Leave();
}

/// <summary>The result of asking a manager to join its gossip cluster.</summary>
internal enum JoinResult
{
    /// <summary>The manager did not respond, or is in no gossip cluster itself.</summary>
    None,

    /// <summary>It is in another gossip cluster than this manager, or this one is in none.</summary>
    Other,

    /// <summary>Both are in one gossip cluster, and each knows the other's incarnation.</summary>
    Same,
}

/// <summary>
/// One run of a manager's gossip member, from its start to its end. Each has its own name, so that a manager that is back is recognized at
/// once, even while others are away.
/// </summary>
/// <param name="Node">The node that its certificate names.</param>
/// <param name="Began">Milliseconds of Unix time, by the manager's own clock.</param>
internal readonly record struct Incarnation(NodeId Node, long Began)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Node}.{Began}");

    internal static Incarnation? Parse(string? name)
    {
        var dot = name?.LastIndexOf('.') ?? -1;
        return dot > 0 && long.TryParse(name.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var began)
            ? new(new(name![..dot]), began)
            : null;
    }
}

/// <summary>The status of an incarnation, as gossip reports it.</summary>
/// <param name="Reachable">False if some manager can no longer reach it.</param>
/// <param name="Leaving">It has announced that it is leaving.</param>
/// <param name="Since">When this was first seen.</param>
/// <param name="Release">The release that it reports.</param>
internal sealed record IncarnationStatus(Incarnation Incarnation, bool Reachable, bool Leaving, DateTimeOffset Since, string Release);
