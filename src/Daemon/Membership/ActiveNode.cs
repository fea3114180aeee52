using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Builds;
using Orchestrator.Daemon.Discovery;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Registry;
using Orchestrator.Daemon.Roles;
using Orchestrator.Daemon.Takeover;
using Orchestrator.Daemon.Users;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// The parts that run while this node is a member of a cluster. <see cref="SwarmNode"/> creates, changes and ends this object.
/// </summary>
internal sealed class ActiveNode : IAsyncDisposable
{
    /// <summary>The time for which a leaving node tries to inform the managers.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(10);

    private readonly SwarmParts parts;
    private readonly ILogger log;
    private readonly LoopSupervisor loops;
    private readonly CertificateRenewal renewal;
    private readonly RoleReconciler roles;
    private readonly RemoteCatalog catalog;
    private readonly ManagerCertificates authority;
    private readonly ManagerDiscovery discovery;
    private readonly RemovedNodes removed = new();
    private readonly CancellationTokenSource leaving = new();
    private volatile TaskCompletionSource heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool ready;
    private (ClusterListener Port, string Address)? listener;
    private Task watching = Task.CompletedTask;

    internal ActiveNode(SwarmParts parts, NodeFiles files, NodeIdentity identity, NodeCredentials credentials)
    {
        this.parts = parts;
        log = parts.Log;
        loops = new(parts.Time, log, SwarmParts.Jitter);
        Identity = new(files.Identity, identity);
        Boot = HostBoot.Open(files, Identity, parts.Options.ExecRoot);
        Credentials = new(credentials);
        Engines = new(new(Credentials, parts.Time), leaving.Token);
        Managers = new(Identity, Credentials, parts.Local, OnAssignments, parts.Time)
        {
            OnSessionEnd = parts.Floating.EndSession, OnDisowned = parts.Floating.Revoke,
        };
        Manager = new(parts, Identity, Managers, Engines, stop => renewal!.RenewAsync(stop))
        {
            HasValidCertificate = () => Credentials.Current.IsValidAt(parts.Time.GetUtcNow()),
            Started = host =>
            {
                if (ready)
                    Follow(host);
            },
        };
        StateCopy = new(new(files.Identity), Identity, Managers);
        Successors = new(parts, new(files.Identity), Identity, Manager, Managers) { Credentials = Credentials };
        authority = new(Manager, Managers);
        renewal = new(Credentials, files.Credentials, authority, new(parts.Time, log) { Jitter = SwarmParts.Jitter });
        catalog = new(Manager, Managers);
        Registry = new(parts, Credentials, catalog);
        discovery = new(Identity, Credentials, Managers, Manager, parts);
        roles = new(files, Identity, Manager, renewal, new(parts.Time, log) { Jitter = SwarmParts.Jitter });
    }

    internal IdentityHolder Identity { get; }

    internal CredentialHolder Credentials { get; }

    internal BootRecord Boot { get; }

    /// <summary>Called when the leader has refused this host as a clone. It must not wait for this member's end.</summary>
    internal required Action<ActiveNode> Refused { get; init; }

    /// <summary>Called with the worker that has taken over from this manager. It must not wait for this member's end.</summary>
    internal required Action<ActiveNode, ManagerPeer> Replaced { get; init; }

    internal StateCopyStore StateCopy { get; }

    internal SuccessorLoop Successors { get; }

    /// <summary>The client for other nodes' containers.</summary>
    internal RemoteEngineClient Engines { get; }

    /// <summary>The connections to the cluster's managers.</summary>
    internal ManagerLinks Managers { get; }

    /// <summary>The manager on this node.</summary>
    internal LocalManager Manager { get; }

    /// <summary>The cluster's registry on this node.</summary>
    internal NodeRegistry Registry { get; }

    /// <summary>The scheduled backups of the swarm; null until this node has been a manager.</summary>
    internal SwarmBackupLoop? Backups { get; private set; }

    /// <summary>Null until this node has been a manager.</summary>
    internal UserPort? UserPort { get; private set; }

    /// <summary>See <see cref="Shared.Model.Engine.SwarmInfo.Encryption"/>.</summary>
    internal string? Encryption { get; private set; }

    /// <summary>True once the cluster port is open, until the member ends.</summary>
    internal bool Ready => ready;

    /// <summary>The reason why tunnels cannot end at this node's address; null: they can.</summary>
    internal string? AddressProblem => BoundAddressPlan.Problem(Identity.Current);

    /// <summary>The reason why the node's certificate cannot be renewed; null: it can, or it need not be.</summary>
    internal string? RenewalProblem => renewal.Problem;

    /// <inheritdoc cref="CertificateRenewal.TimeProblem"/>
    internal string? CertificateTimeProblem => renewal.TimeProblem;

    /// <summary>The explanation and the remedy if the node's certificate has expired; else null.</summary>
    internal string? ExpiredCertificate => renewal.Expired;

    /// <summary>Gets a new certificate if the present one has expired.</summary>
    /// <exception cref="RpcException">No manager issued one.</exception>
    internal Task RenewIfExpiredAsync(CancellationToken stop) => renewal.Expired is null ? Task.CompletedTask : renewal.RenewAsync(stop);

    /// <summary>Opens the cluster port, and starts the agent and the other loops.</summary>
    /// <param name="changeLock">Taken by each change of the node's role.</param>
    /// <param name="failed">Receives the failure of a loop that the daemon cannot do without.</param>
    internal async Task OpenAsync(AsyncLock changeLock, TaskCompletionSource failed, CancellationToken stop)
    {
        var own = Identity.FollowAddresses();
        var services = new ClusterPortServices(parts, Manager, Managers, Registry, removed);
        DialBackRpc.Map(services.Rpc, (node, token) => DialBack.ConnectsAsync(Manager.Host, Engines.Links, node, token));
        StateCopy.Map(services.Rpc);
        DiscoveryRpc.Map(services.Rpc, discovery.Search.Respond);
        await UseAddressAsync(services, stop);
        parts.Worker.Images.UseNodes(Managers.ToNode);
        await parts.Floating.InspectAsync(stop);
        parts.Worker.EnterCluster(Managers.Dispatcher, Boot.Node);
        loops.Start("agent", RunAgentAsync, LoopFailurePolicy.Restart);
        loops.Start("dial-back", CreateDialBack().RunAsync, LoopFailurePolicy.Restart);
        var addresses = new AddressWatch(Identity, new(parts.Time, log));
        loops.Start("addresses", token => addresses.RunAsync(own, ends => MoveAsync(services, ends), token), LoopFailurePolicy.Restart);
        loops.Start("manager search", discovery.Search.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("link query", discovery.Link.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("successors", WatchSuccessorsAsync, LoopFailurePolicy.Restart);
        loops.Start("certificate", renewal.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("registry", Registry.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("floating address", parts.Floating.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("roles", token => FollowRoleAsync(changeLock, token), LoopFailurePolicy.Restart);
        if (Manager.Host is { } manager)
            Follow(manager);
        ready = true;
        watching = WatchAsync(failed);
        log.IsMember(own.NodeId.Value, own.Worker ? "worker" : "manager", own.ClusterId, own.ClusterAddr);
    }

    /// <summary>Refuses to become a manager behind NAT: the leader could never send it the log. The cluster port must be open.</summary>
    internal async Task DemandReachableAsync(CancellationToken stop)
    {
        if (await CreateDialBack().CheckAsync(stop) == true)
        {
            throw new ApiException(400, $"this host is behind NAT, and the managers cannot connect to it at {Identity.Current.ClusterAddr}: "
                + "join it as a worker, or forward the cluster's ports to it and give the public address with --advertise-addr");
        }
    }

    /// <summary>Waits until the agent has a session and, on a manager, until it votes.</summary>
    internal async Task JoinedAsync(CancellationToken stop)
    {
        await heard.Task.WaitAsync(stop);
        if (Manager.Host is { } manager)
            await manager.AdmittedAsync(stop);
    }

    /// <summary>Gives the agent its managers' addresses, and waits until one of them has accepted its session.</summary>
    internal async Task FindManagersAsync(IReadOnlyList<ManagerPeer> managers, CancellationToken stop)
    {
        var next = heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Managers.Dispatcher.SetManagers(managers);
        await next.Task.WaitAsync(stop);
    }

    /// <summary>Stops the agent and the other loops.</summary>
    internal Task StopLoopsAsync() => loops.StopAsync();

    /// <summary>Informs the other managers that this node leaves. If none of them can be reached, that is only logged.</summary>
    internal async Task LeaveAsync()
    {
        if (Managers.Others.Count == 0)
            return;
        if (Boot.HasMoved)
        {
            log.LeaveNotReported("no leader has accepted this host's new address, so the node may still run elsewhere");
            return;
        }

        try
        {
            if (Manager.Host is { } manager)
            {
                await manager.LeadershipTransfer.LeaveAsync(LeaveTimeout, CancellationToken.None);
            }
            else
            {
                await Managers.Control.CallAsync(
                    (control, stop) =>
                        control.LeaveAsync(new() { NodeId = Identity.Current.NodeId }, stop), LeaveTimeout, CancellationToken.None);
            }
        }
        catch (RpcException unheard)
        {
            log.LeaveNotReported(unheard.Detail);
        }
    }

    /// <summary>Stops everything. The tasks' containers keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        ready = false;
        await leaving.CancelAsync();
        await loops.DisposeAsync();
        parts.Worker.LeaveCluster();
        parts.Worker.Images.UseNodes(null);
        stopped.TrySetResult();
        await watching;
        if (this.listener is { } listener)
            await ShutdownWatchdog.WatchAsync(listener.Port.DisposeAsync().AsTask(), () => "the cluster port", parts.Time, log);
        if (Manager.Host is { } manager)
            await ShutdownWatchdog.WatchAsync(manager.DisposeAsync().AsTask(), () => "the manager", parts.Time, log);
        catalog.Dispose();
        authority.Dispose();
        Managers.Dispose();
        leaving.Dispose();
    }

    /// <summary>Opens the cluster port, or opens it again if it listens on an address that has changed.</summary>
    private async Task UseAddressAsync(ClusterPortServices services, CancellationToken stop)
    {
        var own = Identity.Current;
        if (ClusterEndpoints.Parse(own.ListenAddr) is not IPEndPoint listen)
            throw new DaemonException($"this node's stored listen address '{own.ListenAddr}' is not a valid address");
        if (listener is { } former && former.Address != own.ListenAddr)
        {
            listener = null;
            await former.Port.DisposeAsync();
        }

        listener ??= (await ClusterListener.StartAsync(listen, Credentials, services, parts.Time, parts.Logs, stop), own.ListenAddr);
        parts.Worker.ClusterPort.Use(own.Address, own.BoundAddr, listen.Port);
        parts.Worker.SharedFolders.UseNode(Credentials, listen);
        discovery.ListenIfMoved();
    }

    /// <summary>The host has got another address while the daemon runs. A clone may get its first lease only then.</summary>
    private async Task MoveAsync(ClusterPortServices services, CancellationToken stop)
    {
        await UseAddressAsync(services, stop);
        Managers.EndOutdatedSession();
        Managers.SearchDue.Set();
        if (await RefusedClone.FindsOriginalAtFormerAddressAsync(this, parts.Time, stop))
            Refused(this);
    }

    private async Task RunAgentAsync(CancellationToken stop)
    {
        await parts.Worker.RunAgentAsync(
            Managers.Dispatcher, Boot, Manager.Images, Managers.ToVolumePeerAsync, parts.RouteProxy, stop);
        Refused(this);
        await Task.Delay(Timeout.InfiniteTimeSpan, parts.Time, stop);
    }

    private async Task WatchSuccessorsAsync(CancellationToken stop)
    {
        Replaced(this, await Successors.RunAsync(stop));
        await Task.Delay(Timeout.InfiniteTimeSpan, parts.Time, stop);
    }

    /// <summary>Takes the node's part of a session's message: root certificates, removed nodes, role and managers.</summary>
    private void OnAssignments(Assignments message)
    {
        if (message.TrustedRoots is { } roots)
            renewal.SetRoots(roots);
        if (message.Registry is { } registry)
            Registry.SetTable(registry);
        if (message.Overlay is { } overlay)
            Encryption = WireGuardProgress.Describe(overlay.WireGuard?.Status);
        removed.Apply(message);
        parts.Floating.Observe(message);
        roles.Observe(message);
        if (discovery.Observe(message))
            roles.Wake(); // its loop stores them
        heard.TrySetResult();
    }

    private async Task FollowRoleAsync(AsyncLock changeLock, CancellationToken stop)
    {
        for (; ; await roles.WaitAsync(stop))
        {
            using var heldLock = await changeLock.AcquireAsync(stop);
            Identity.KeepManagers(Managers.Known);
            await roles.StepAsync(stop);
            StateCopy.DeleteUnusable();
            Identity.KeepPeers(discovery.Peers);
        }
    }

    /// <summary>
    /// Publishes the cluster's events on this host, serves users, builds watched branches, and watches for the manager's failure, for as
    /// long as the manager runs.
    /// </summary>
    private void Follow(ManagerHost manager)
    {
        void WithManager(string name, Func<CancellationToken, Task> run) => loops.Start(name, async stop =>
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, manager.Stopping);
            try
            {
                await run(either.Token);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                // The manager has stopped, and the node goes on.
            }
        }, LoopFailurePolicy.Restart);

        // The member number is new for each journal, so it tells this admission from those of the node's earlier times as a manager.
        var own = Identity.Current;
        bool IsAdmitted(ClusterState state) =>
            !own.Joined || (state.Nodes.GetValueOrDefault(own.NodeId)?.ManagerStatus is { } status && status.Member == own.Member);

        Successors.Wake();
        WithManager("cluster events",
            stop => ClusterEvents.RunAsync(manager.Cluster, IsAdmitted, manager.Failures, parts.Worker.Events.Publish, stop));
        var images = new SwarmImages(parts.Worker.Images, Manager.Images, Registry);
        var repository = new SwarmRepository(parts.Worker.OwnedVolumes.Restic, images, parts.Time) { IsScheduled = true };
        var backups = Backups = new(manager, repository, new(manager.Dispatcher, own.NodeId, parts.Time), parts.Worker.Conditions);
        WithManager("swarm backups",
            stop => manager.WhileLeadingAsync("swarm backups", term => backups.RunAsync(parts.Time, log, term), stop));
        UserPort = new(manager, Identity, parts);
        WithManager("users' port", UserPort.RunAsync);
        WithManager("watched branches", WatchedBuild.Loop(manager, parts).RunAsync);
        WithManager("failed disk", stop => manager.LeadershipTransfer.FollowDiskAsync(parts.Worker.Conditions, manager.Cluster, stop));
        loops.Start("manager", async stop =>
        {
            try
            {
                await manager.Failed.WaitAsync(stop);
            }
            catch (JournalException)
            {
                if (manager.LostServer is null && !await Manager.TrySuspendForDiskAsync(stop))
                    throw;
                roles.Wake(); // its loop starts another manager when the server or the disk is back
            }
        }, LoopFailurePolicy.FailHost);
    }

    private async Task WatchAsync(TaskCompletionSource failed)
    {
        var ended = await Task.WhenAny(loops.Failed, stopped.Task);
        if (ended.Exception is { } failure)
            failed.TrySetException(failure.InnerExceptions);
    }

    private DialBack CreateDialBack() => new(Identity, Managers, parts.Worker.ClusterPort.SetBehindNat, parts.Time);
}
