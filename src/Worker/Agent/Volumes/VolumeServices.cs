using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Client;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.SharedFolders;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Backups;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The dependencies that the loops of a node's owned volumes share.</summary>
/// <param name="StateRoot">The folder of the <see cref="VolumeStateFile"/>s.</param>
/// <param name="BootTime">The clock of leases, which the shim reads too.</param>
internal sealed record VolumeServices(
    VolumeStore Store, IContainerAccess Containers, FreezerShimClient Freezer, NodeConditions Conditions, string StateRoot,
    ResticHost Restic, Func<TimeSpan> BootTime, TimeProvider Time, ILogger Log)
{
    internal LoopWork Work { get; } = new("volumes", Time, Log);

    internal VolumeReporter Reporter { get; } = new(Time);

    internal VolumeGroups Groups { get; } = new(Time);

    internal IdleConfirmations Confirmations { get; } = new(Time);

    internal BackupGroups Backups => LazyInitializer.EnsureInitialized(ref field, () => new(Groups, Time));

    internal VolumeWriters Writers => LazyInitializer.EnsureInitialized(ref field, () => new(Admissions));

    internal GroupCommits Commits => LazyInitializer.EnsureInitialized(ref field, () => new(Engine));

    internal ICopyEngine Engine { get; init; } = new CopyEngine(Time);

    /// <summary>Null: the node neither gives volumes a project's files, nor looks for writes.</summary>
    internal FolderVolumes? Folders { get; init; }

    /// <summary>Null: the node neither serves nor mounts shared folders. The volume agent sets it.</summary>
    internal SharedFolderAgent? Shares { get; set; }

    internal WriteTracker Tracker { get; } = new(Time);

    /// <summary>By the names of the volumes that this node copies.</summary>
    internal ConcurrentDictionary<string, Histogram> Freezes { get; } = new(StringComparer.Ordinal);

    internal LeaderLease Leader { get; } = new();

    /// <summary>Set before the volumes' loops run, because it belongs to the node's membership in a cluster.</summary>
    internal RepositoryLock? RepositoryLock { get; set; }

    /// <inheritdoc cref="RepositoryLock"/>
    internal VolumePeerConnect? Connect { get; set; }

    /// <summary>The node is in a planned stop.</summary>
    internal bool IsStopping { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>No leader has stored that stop, so the standbys of the node's volumes have to keep it.</summary>
    internal bool IsStopUnheard { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Signalled when a task may be able to start.</summary>
    internal AsyncSignal Admissions { get; } = new();
}

/// <summary>The lease that the leader has granted to this node for all its volumes. Thread-safe.</summary>
internal sealed class LeaderLease
{
    private volatile LeaseGrant? current;

    internal AsyncSignal Changed { get; } = new();

    internal LeaseGrant? Current => current;

    internal void Set(LeaseGrant grant)
    {
        if (grant.Duration <= TimeSpan.Zero || grant.Until <= current?.Until)
            return;
        current = grant;
        Changed.NotifyAll();
    }
}

/// <summary>A promise that no standby takes a volume over for a time.</summary>
/// <param name="AskedAt">The boot time at which the request was sent.</param>
internal sealed record LeaseGrant(TimeSpan AskedAt, TimeSpan Duration)
{
    /// <summary>A tenth is left for the difference between two clocks' rates, and for the freeze itself.</summary>
    internal TimeSpan Until => AskedAt + (Duration * 0.9);
}
