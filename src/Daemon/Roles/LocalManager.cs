using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roots;
using Orchestrator.Daemon.Settings;
using Orchestrator.Linux;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images;

namespace Orchestrator.Daemon.Roles;

/// <summary>
/// The manager that runs on a member, if the node is one. Started and stopped by one change at a time, and read by everybody.
/// </summary>
/// <param name="engines">Reaches the nodes, whose logs, images and volumes the manager uses.</param>
/// <param name="renew">Gets this node a new certificate.</param>
internal sealed class LocalManager(
    SwarmParts parts, IdentityHolder identity, ManagerLinks managers, RemoteEngineClient engines, Func<CancellationToken, Task> renew)
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger log = parts.Log;
    private readonly NodeLinks nodes = engines.Links;
    private readonly NodeVolumeClient volumes = new(engines, parts.Time);
    private readonly DiskProbe journalDisk =
        DiskProbe.List(parts.Options.DataRoot).First(disk => disk.Uses.Contains(DiskUses.Journal, StringComparison.Ordinal));
    private volatile ManagerHost? host;
    private volatile RunningManager? running;

    /// <inheritdoc cref="ManagerOptions.HasValidCertificate"/>
    internal required Func<bool> HasValidCertificate { get; init; }

    /// <summary>This node's images, which its agent and every manager use.</summary>
    internal NodeImages Images => field ??= new(
        parts.Worker.Images, () => managers.ImageSources,
        (image, stop) => new ImageLocator(this, managers).FindAsync(new(image, identity.Current.NodeId), stop));
    private volatile bool locked;
    private volatile string? outage;
    private volatile string? damage;

    /// <summary>The unlock key of a suspended manager: the operator need not enter it again.</summary>
    private byte[]? keptKey;

    /// <summary>Receives each manager that has started.</summary>
    internal required Action<ManagerHost> Started { get; init; }

    /// <summary>Null while no manager runs here.</summary>
    internal ManagerHost? Host => host;

    /// <summary>The parts of the manager that the API uses; null while none runs here.</summary>
    internal RunningManager? Running => host is { LostServer: null } && outage is null ? running : null;

    /// <summary>Whether this node is a manager whose journal needs the unlock key.</summary>
    internal bool Locked => locked;

    /// <summary>
    /// The manager is not started again before the daemon is. Only that start gives a manager whose journal was removed a new member
    /// number, without which it could vote twice in a term.
    /// </summary>
    internal bool IsDamaged => damage is not null;

    /// <summary>The reason why the manager is suspended until its journal's server or disk is back; null if it is not.</summary>
    internal string? Outage => host?.LostServer ?? outage;

    /// <summary>The reason why this node's manager does not run, with the remedy; null if it runs, or if the node is a worker.</summary>
    internal string? UnavailableReason => this switch
    {
        { locked: true } => "Swarm is encrypted and needs to be unlocked before it can be used. "
            + "Please use \"orch swarm unlock\" (or \"docker swarm unlock\") to unlock it.",
        { damage: { } found } => $"This manager has stopped until its daemon is restarted: {found}. Containers keep running.",
        { Outage: { } reason } => $"This manager is paused, and restarts automatically: {reason}. Containers keep running.",
        _ => null,
    };

    /// <summary>Reports to gRPC's standard tools whether a manager runs here.</summary>
    internal GrpcHealth Health { get; } = new();

    /// <summary>
    /// Like <see cref="StartAsync"/> without a key, but a journal that is locked, or whose server is unreachable, is only logged: the node
    /// is a member without its manager then. Replaces a manager that has lost its server or its disk.
    /// </summary>
    internal async Task ResumeAsync(CancellationToken stop)
    {
        if (host is { } former && Outage is { } lost)
        {
            keptKey = former.UnlockKey;
            Suspend(lost);
            Use(null);
            await former.DisposeAsync();
        }

        if (outage is not null && await TrySuspendForDiskAsync(stop))
            return;
        try
        {
            await StartAsync(keptKey, stop);
        }
        catch (JournalLockedException e)
        {
            (locked, outage) = (true, null);
            log.ManagerLocked(e.Message);
        }
        // The daemon goes on as a worker, so that the other managers hear of the damage.
        catch (JournalException e) when (e.IsDamage && outage is null && identity.Current.KnowsOtherManagers())
        {
            damage = e.Message;
            log.JournalDamaged(e.Message);
        }
        // A server that comes back may still hold the former session's lock, or have other rows: the operator has to read that, too.
        catch (JournalException e) when (outage is not null || JournalUnavailableException.In(e) is not null)
        {
            Suspend((JournalUnavailableException.In(e) ?? e).Message);
        }
    }

    /// <summary>
    /// Suspends the manager if its journal's disk takes no writes. The daemon then goes on as a worker and reports the disk, whereas a new
    /// daemon could not start on it.
    /// </summary>
    internal async Task<bool> TrySuspendForDiskAsync(CancellationToken stop)
    {
        var fault = await journalDisk.CheckAsync(writes: true).WaitAsync(stop);
        if (fault is not null)
            Suspend(fault);
        return fault is not null;
    }

    private void Suspend(string reason)
    {
        if (reason != outage)
            log.ManagerSuspended(reason);
        outage = reason;
    }

    /// <summary>Starts the manager as this node's identity says. Also finishes <c>--force-new-cluster</c>, if that was begun.</summary>
    /// <exception cref="JournalLockedException">The journal needs an unlock key, or another one.</exception>
    internal async Task StartAsync(byte[]? unlockKey, CancellationToken stop)
    {
        var own = identity.Current;
        var manager = new ManagerHost(Options(unlockKey));
        try
        {
            await manager.StartAsync(stop);
        }
        catch
        {
            await manager.DisposeAsync();
            throw;
        }

        var taskLogs = new ClusterTaskLogs(own.NodeId, parts.Worker, nodes, manager.Cluster);
        running = new(own.NodeId, manager.Cluster, taskLogs, taskLogs)
        {
            Managers = manager.Managers,
            Problems = manager.Finder,
            OwnClient = parts.Options.OwnClient,
            SpaceGuard = CreateSpaceGuard(parts.Options),
            JournalProblem = () => manager.JournalProblem,
            AwaitImageCopies = (services, token) => manager.AwaitImageCopiesAsync(services, Images, token),
            PullImages = manager.PullImagesAsync,
            FindLostImages = manager.FindLostImagesAsync,
            NodeVolumes = volumes,
        };
        Use(manager);
        (locked, outage, damage, keptKey) = (false, null, null, null);
        Started(manager);
        if (own.ForceNewCluster)
            await FinishForceNewClusterAsync(manager, stop);
    }

    /// <summary>Creates the journal with the state of a backup. The next start of the manager continues from it.</summary>
    /// <param name="member">The manager's number, which a worker's identity does not have yet.</param>
    /// <param name="unlockKey">Protects the journal's keys; null: auto-lock is off.</param>
    internal Task CreateJournalAsync(ClusterState state, ulong? member, byte[]? unlockKey, CancellationToken stop) =>
        RestoredJournal.CreateAsync(Options(unlockKey) with { Member = member }, state, stop);

    /// <summary>Stops the manager, if one runs here. Its journal stays.</summary>
    internal async Task StopAsync()
    {
        (locked, outage, keptKey) = (false, null, null);
        if (host is not { } former)
            return;
        Use(null);
        await former.DisposeAsync();
    }

    /// <summary>Waits for the agent's first session, so that a client that looks right after init sees the node as ready.</summary>
    internal async Task WaitForNodeReadyAsync(CancellationToken stop)
    {
        var cluster = host!.Cluster;
        using var deadline = new Deadline(ReadyTimeout, parts.Time, stop);
        try
        {
            var changes = cluster.WatchAsync(deadline.Token);
            if (IsReady(cluster.Current))
                return;
            await foreach (var change in changes)
            {
                if (IsReady(change.State))
                    return;
            }
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            // The cluster exists all the same, and "node ls" shows the node's state.
        }

        // Until the node has registered with a new address, the leader names the former one to joining nodes.
        bool IsReady(ClusterState state) =>
            state.Nodes.TryGetValue(identity.Current.NodeId, out var node) && node.Status.State == NodeState.Ready
            && node.ClusterAddr == identity.Current.ClusterAddr && node.ManagerStatus?.Addr == node.ClusterAddr;
    }

    private ManagerOptions Options(byte[]? unlockKey)
    {
        var own = identity.Current;
        return new()
        {
            NodeId = own.NodeId,
            Member = own.Member,
            DataRoot = parts.Options.DataRoot,
            Journal = parts.Options.Journal,
            SyncDirectory = FileOps.SyncDirectory,
            UnlockKey = unlockKey,
            Bootstrap = own.ForceNewCluster ? BootstrapMode.ForceNewCluster : own.Joined ? BootstrapMode.Joining : BootstrapMode.First,
            Address = () => identity.Current.ClusterAddr,
            Locate = managers.Locate,
            OwnClient = parts.Options.OwnClient,
            Connect = peer => managers.Connect(peer),
            Renew = renew,
            HasValidCertificate = HasValidCertificate,
            Conditions = () => parts.Worker.Conditions.Current,
            StoredManagers = () => managers.Known,
            Release = Release.Version,
            Csi = parts.Worker.CsiController,
            Images = (state, node, kept) => node == own.NodeId ? Images : NodeImagesRpc.Client(() => nodes.Open(() => state, node), kept),
            NodeVolumes = volumes,
            MeasureVolume = volumes.MeasureAsync,
            LookUpDigest = parts.Worker.Images.LookUpDigestAsync,
            Logs = parts.Logs,
            Time = parts.Time,
        };
    }

    private async Task FinishForceNewClusterAsync(ManagerHost host, CancellationToken stop)
    {
        var own = identity.Current;
        var outcome = await host.ForceNewClusterAsync(
            new ForceNewCluster(own.NodeId, own.ClusterAddr, own.Member) { At = parts.Time.GetUtcNow() }, stop);
        if (outcome.Refusal is { } refusal)
            throw ClusterAccess.Refused(refusal);
        await new LoopWork("beginning anew", parts.Time, log).UntilDoneAsync("recording that the cluster has begun anew", () =>
        {
            identity.ClearForceNewCluster();
            return Task.CompletedTask;
        }, stop);
        log.NewClusterForced(own.NodeId.Value, own.ClusterId);
    }

    private void Use(ManagerHost? host)
    {
        this.host = host;
        Health.SetManagerStatus(host is not null);
    }

    /// <summary>Null if the journal is on a server.</summary>
    private static JournalSpaceGuard? CreateSpaceGuard(DaemonOptions options) => options.Journal is not null ? null : new(
        ManagerHost.JournalDirectory(options.DataRoot),
        () => new DriveInfo(options.DataRoot).AvailableFreeSpace, () => new DriveInfo(options.DataRoot).TotalFreeSpace);
}
