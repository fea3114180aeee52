using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager;

/// <summary>The way in which a manager's log is bootstrapped.</summary>
public enum BootstrapMode
{
    /// <summary>The cluster's first manager: it is the only voter.</summary>
    First,

    /// <summary>The log is empty, and a leader sends everything. Also used at every later start.</summary>
    Joining,

    /// <summary>The log has what the journal holds, and this manager is the only member.</summary>
    ForceNewCluster,
}

/// <summary>The settings of a manager.</summary>
public sealed record ManagerOptions
{
    public required NodeId NodeId { get; init; }

    /// <summary>
    /// The member number that was drawn for its journal. Null if the journal began before numbers were drawn: it is derived from the node's
    /// id.
    /// </summary>
    public ulong? Member { get; init; }

    /// <summary>The daemon's data root; the manager keeps its journal in <c>manager/</c> below it.</summary>
    public required string DataRoot { get; init; }

    /// <summary>The journal's server, <c>postgres://…</c> or <c>mysql://…</c>; null: SQLite below the data root.</summary>
    public string? Journal { get; init; }

    /// <summary>The operator's unlock key for a locked journal, 32 bytes.</summary>
    public byte[]? UnlockKey { get; init; }

    /// <summary>
    /// Makes renames in a directory durable (fsync of the directory). The daemon sets it, because the manager makes no system calls of its
    /// own.
    /// </summary>
    public Action<string> SyncDirectory { get; init; } = static _ => { };

    /// <summary>
    /// The bootstrap mode: the start of this manager's first log, or a restart of the cluster with this manager alone.
    /// </summary>
    public BootstrapMode Bootstrap { get; init; }

    /// <summary>The command that is a client of this node's daemon. The leader runs a DNS provider's image with it.</summary>
    public IReadOnlyList<string> OwnClient { get; init; } = [];

    /// <summary>Returns the present address at which other nodes reach this one, <c>host:port</c>.</summary>
    public Func<string> Address { get; init; } = static () => "";

    /// <summary>Returns a manager of the state with a newer address, if this node knows one.</summary>
    public Func<ManagerPeer, ManagerPeer> Locate { get; init; } = static peer => peer;

    /// <summary>Opens a connection to a manager; null if there are no others.</summary>
    public Func<ManagerPeer, RpcConnect>? Connect { get; init; }

    /// <summary>Whether this node's certificate is valid by its own clock.</summary>
    public Func<bool> HasValidCertificate { get; init; } = static () => true;

    /// <summary>This node's present conditions, which may not have reached a leader.</summary>
    public Func<IReadOnlyList<NodeCondition>> Conditions { get; init; } = static () => [];

    /// <summary>Gets this node a new certificate; called when the other managers no longer accept the present one.</summary>
    public Func<CancellationToken, Task> Renew { get; init; } = static _ => Task.CompletedTask;

    /// <summary>The managers that this node has stored, in addition to those in the state.</summary>
    public Func<IReadOnlyList<ManagerPeer>> StoredManagers { get; init; } = () => [];

    /// <summary>The release that runs here, which is shown to other managers.</summary>
    public string Release { get; init; } = "";

    /// <summary>
    /// Starts the gossip between managers. By default this is Akka.Cluster if <see cref="Connect"/> is set, else nothing.
    /// </summary>
    internal Func<Incarnation, IManagerGossip>? Gossip { get; init; }

    /// <summary>Calls the CSI plugins of this host while this manager leads; null: it has none (the simulation).</summary>
    public ICsiController? Csi { get; init; }

    /// <summary>Connects to the images of a node or of this one, by a kept channel if there is one. Null: no copies are made.</summary>
    public Func<ClusterState, NodeId, RpcChannel?, INodeImages>? Images { get; init; }

    /// <summary>Null: the nodes have no disks (the simulation).</summary>
    public INodeVolumes? NodeVolumes { get; init; }

    /// <inheritdoc cref="NodeVolumes"/>
    public MeasureVolume? MeasureVolume { get; init; }

    public LookUpDigest LookUpDigest { get; init; } = OutdatedFinder.LookUpNothingAsync;

    public required ILoggerFactory Logs { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Receives how long the journal's transactions take.</summary>
    internal Histogram Commits { get; init; } = new(Histogram.DiskBuckets);

    internal JournalOutage Outage { get; } = new();

    internal RandomFill Random { get; init; } = RandomNumberGenerator.Fill;

    /// <summary>Applies one command; by default as <see cref="CommandApplier.Step"/>.</summary>
    internal ApplyStep? Step { get; init; }

    /// <summary>See <see cref="ControlLoop.BeforeSleep"/>.</summary>
    internal Action<ClusterState, DateTimeOffset, DateTimeOffset?>? BeforeSleep { get; init; }

    public override string ToString() => $"manager {NodeId} in {DataRoot}";
}
