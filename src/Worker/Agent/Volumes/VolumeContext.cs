using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The state that the loop of one owned volume shares with its jobs and with the calls of other nodes. Thread-safe.</summary>
internal sealed class VolumeContext(string name, VolumeServices services)
{
    private readonly Lock guard = new();
    private volatile IReadOnlyList<StandbyStatus> found = [];
    private volatile VolumeRole? newest;
    private volatile VolumeRole? stored;
    private long version;

    internal string Name => name;

    internal VolumeServices Services => services;

    internal VolumeStateFile State { get; } = new(services.StateRoot, name, services.Store.Reserve);

    internal OwnedVolumeFolder Folder { get; } = services.Store.OwnedFolderOf(name);

    internal VolumeContainers Containers => new(this);

    internal CopyConfirmer Confirmer => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    /// <summary>Signalled whenever <see cref="Version"/> has grown.</summary>
    internal AsyncSignal Changed { get; } = new();

    internal long Version => Interlocked.Read(ref version);

    /// <summary>The leader's last word; null: the node has no role. It forbids at once.</summary>
    internal VolumeRole? Newest
    {
        get => newest;
        set
        {
            lock (guard)
            {
                found = value?.HasEpochOf(newest) == true ? [.. found.Where(copy => value.Record.Standbys.Contains(copy.Node))] : [];
                newest = value;
            }

            Wake();
        }
    }

    /// <summary>The last record that is on the disk. Only this one allows: the node must still obey it after a crash.</summary>
    internal VolumeRole? Stored
    {
        get => stored;
        set
        {
            stored = value;
            Wake();
        }
    }

    /// <summary>The epoch that was active on this node when the daemon started; 0: none.</summary>
    internal ulong RecoveredEpoch { get; set; }

    /// <summary>Set when the node's tasks have stopped for its shutdown: the standbys get a copy at once.</summary>
    internal DateTimeOffset? LastCopyAfter { get; set; }

    /// <summary>Set while a backup reads the volume in place. A container gets the volume only after this has completed.</summary>
    internal Func<Task>? BeforeMount
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>A standby has refused this data for the sake of its own copy.</summary>
    internal void AddFound(StandbyStatus copy)
    {
        lock (guard)
            found = [.. found.Where(other => other.Node != copy.Node), copy];
        Wake();
    }

    /// <inheritdoc cref="AncestryPlan.FindNewer"/>
    /// <param name="owner">Read after the role: a copy is noted beside the data before the leader can know of it.</param>
    internal List<StandbyStatus> FindNewer(VolumeRole? role, VolumeOwner? owner) =>
        AncestryPlan.FindNewer(role, owner, State.Current, found);

    /// <summary>Makes the volume's loop plan and report again.</summary>
    internal void Wake()
    {
        Interlocked.Increment(ref version);
        Changed.NotifyAll();
    }
}
