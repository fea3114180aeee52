using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Joining;
using Orchestrator.Daemon.Roles;
using Orchestrator.Daemon.Takeover;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// Changes this node's <see cref="NodeMembership"/>: it begins with init or join or is found on disk, and ends with leave. One change runs
/// at a time. Each one writes its files in an order that lets the next start finish or undo it after a crash.
/// </summary>
internal sealed class SwarmNode(SwarmParts parts, NodeMembership membership) : ISwarmNode, IAsyncDisposable
{
    /// <summary>
    /// The time that a caller waits until the node takes part. After that the join goes on in the background (moby's swarmConnectTimeout).
    /// </summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(20);

    private readonly ILogger log = parts.Log;
    private readonly NodeFiles files = new(parts.Options.DataRoot, parts.Options.Journal, parts.Log);
    private readonly AsyncLock changeLock = new();
    private readonly TaskCompletionSource failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RunningManager? Manager => membership.Manager;

    public string NoManagerReason => membership.UnavailableReason;

    public string? ExpiredCertificate => membership.Node?.ExpiredCertificate;

    public IReadOnlyList<NodeCondition> Conditions => parts.Worker.Conditions.Current;

    public ProblemSubject Subject => new(ProblemSubject.Node, membership.Self?.NodeId.Value ?? "", Environment.MachineName);

    public BackupReport? Backups => membership.Backups?.Invoke();

    /// <summary>Faults when a loop fails that the daemon cannot do without. Does not complete otherwise.</summary>
    internal Task Failed => failed.Task;

    private CloneGuard Clones => LazyInitializer.EnsureInitialized(ref field, () => new(parts, files, membership, changeLock));

    private ReplacedManager Replaced =>
        LazyInitializer.EnsureInitialized(ref field, () => new(parts, files, membership, changeLock, ResumeAsync));

    private ApiException AlreadyMember => new(
        503, membership.Damage ?? "This node is already part of a swarm. Use \"orch swarm leave\" (or \"docker swarm leave\") to leave this swarm and join another one.");

    public Task WaitForUserPortAsync(ulong index, CancellationToken stop) =>
        membership.Node?.UserPort?.WaitAsync(index, stop) ?? Task.CompletedTask;

    /// <summary>Continues the membership that is on disk, and finishes or undoes a change that a crash interrupted.</summary>
    internal async Task ResumeAsync(CancellationToken stop)
    {
        NodeIdentity identity;
        NodeCredentials? credentials;
        try
        {
            if (files.Identity.Read() is not { } found)
            {
                // Init and join write the identity last. Without it the other files belong to a node that never became a member.
                await parts.RemoveFrontendsAsync();
                files.Forget();
                return;
            }

            credentials = files.ReadCredentials();
            if (credentials is null && (found.Worker || found.Joined))
                throw new DaemonException($"the certificate of node {found.NodeId} is missing below {files.Identity.Directory}");
            identity = found;
            _ = new TakeoverFiles(files.Identity).ReadRecord(); // a manager that cannot ask its successors must not start
        }
        catch (DaemonException damage)
        {
            // The daemon goes on without the membership, because this host's containers need their engine.
            membership.Damage = $"This node's membership in its swarm cannot be read: {damage.Message}. Repair the file and start the daemon again, or forget the membership by \"orch swarm leave --force\" (or \"docker swarm leave --force\").";
            log.MembershipDamaged(damage.Message);
            return;
        }

        if (identity.Worker)
            files.DropJournal(); // left from a demotion that was interrupted
        else if (!files.HasJournal)
            identity = files.WithNewNumber(identity);
        var member = Begin(identity, credentials ?? await FirstCredentials.AddAsync(parts, files, identity, stop));
        try
        {
            member.Identity.FollowAddresses(); // before the cluster port opens, which may listen on one of them
            if (await Clones.TryEndAsync(member, stop) || await Replaced.TryEndAsync(member, stop))
                return;
            if (!identity.Worker)
                await member.Manager.ResumeAsync(stop);
            await member.OpenAsync(changeLock, failed, stop);
        }
        catch
        {
            await EndAsync(member);
            throw;
        }
    }

    public async Task<NodeId> InitAsync(SwarmInitRequest request, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (membership.Damage is not null)
            throw AlreadyMember;
        if (membership.Node is { } former)
            return request.ForceNewCluster ? await ForceNewClusterAsync(former, request, stop) : throw AlreadyMember;
        var now = parts.Time.GetUtcNow();
        request = request with { AdvertiseAddr = Advertised(request.AdvertiseAddr) };
        var plan = SwarmInitPlan.Make(
            request, IdText.Cluster(RandomNumberGenerator.GetBytes(17)), await DescribeHostAsync(),
            [.. parts.Options.DefaultAddressPools.Select(AddressPoolParser.Parse).OfType<AddressRange>()], now);
        Probe(plan.Endpoints.Listen);
        var security = BootstrapCertificate.NewSecurity(now) with
        {
            UnlockKey = request.AutoLockManagers ? RandomNumberGenerator.GetBytes(32) : null,
        };
        await BootstrapAsync(plan, security, async member =>
        {
            await member.Manager.StartAsync(unlockKey: null, stop);
            var outcome = await member.Manager.Host!.InitAsync(
                new InitSwarm(plan.Swarm, plan.FirstNode) { At = now, Security = security }, stop);
            if (outcome.Refusal is { } refusal)
                throw ClusterAccess.Refused(refusal);
        }, stop);
        return plan.Identity.NodeId;
    }

    private string Advertised(string? requested) =>
        ClusterEndpoints.ChooseAdvertised(requested, parts.Options.DefaultAdvertiseAddress, NodeAddresses.Read());

    private async Task<BootstrapHost> DescribeHostAsync() => new(
        new(IdText.Cluster(RandomNumberGenerator.GetBytes(17))), await parts.Worker.DescribeAsync(), NodeAddresses.Read(),
        NodeFiles.DrawNumber());

    public async Task<SwarmRestoreReply> RestoreAsync(SwarmRestoreRequest request, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (membership.Node is not null || membership.Damage is not null)
            throw AlreadyMember;
        var (header, backup) = await BackupFile.ReadAsync(request.Backup, new(request.Passphrase, request.Key), stop);
        request = request with { AdvertiseAddr = Advertised(request.AdvertiseAddr) };
        var plan = SwarmRestorePlan.Make(request, backup, await DescribeHostAsync());
        Probe(plan.Endpoints.Listen);
        var state = RestorePlan.Make(backup, plan.FirstNode, parts.Time.GetUtcNow());
        var unlockKey = state.Security!.UnlockKey;
        await BootstrapAsync(plan, state.Security, async member =>
        {
            await member.Manager.CreateJournalAsync(state, plan.Identity.Member, unlockKey, stop);
            await member.Manager.StartAsync(unlockKey, stop);
        }, stop);
        return SwarmRestorePlan.Reply(header, backup, plan.FirstNode);
    }

    public async Task<TakeoverReply> TakeOverAsync(TakeoverRequest request, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        return await new TakeoverSteps(parts, files, membership, ResumeAsync)
            .RunAsync(request, member => ForceNewClusterAsync(member, new(), stop), stop);
    }

    /// <remarks>
    /// In this order: a manager creates the node and signs its certificate; certificate; identity; then the agent and, with a manager's
    /// token, the manager start. A crash before the identity is written leaves nothing here, and in the cluster a node that never reported,
    /// which an operator removes. On a worker that has lost its managers, the request only names their new addresses.
    /// </remarks>
    public async Task JoinAsync(SwarmJoinRequest request, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (await Replaced.TryRejoinAsync(request, JoinTimeout, stop))
            return;
        if (membership.Node is { } present && WorkerReconnect.IsRequested(present, request))
        {
            await WorkerReconnect.ReconnectAsync(present, request, JoinTimeout, parts.Time, stop);
            return;
        }

        if (membership.Node is not null || membership.Damage is not null)
            throw AlreadyMember;
        request = request with { AdvertiseAddr = Advertised(request.AdvertiseAddr) };
        var source = SwarmJoinPlan.ReadRemotes(request, out _) is [var first, ..]
            ? await ClusterEndpoints.FindSourceAddressAsync(first.Address, parts.Time, stop)
            : null;
        var plan = SwarmJoinPlan.Make(request, NodeAddresses.Read(), _ => source);
        Probe(plan.Endpoints.Listen);
        var joined = await FirstCredentials.RequestAsync(parts, plan, JoinTimeout, stop);
        var identity = plan.Identity(joined, NodeFiles.DrawNumber());
        var member = Begin(identity, joined.Credentials);
        try
        {
            files.Credentials.Write(joined.Credentials);
            files.Identity.Write(identity);
            await member.OpenAsync(changeLock, failed, stop);
            if (!identity.Worker)
            {
                await member.DemandReachableAsync(stop);
                await member.Manager.StartAsync(unlockKey: null, stop);
            }
        }
        catch
        {
            await member.LeaveAsync();
            await EndAsync(member);
            await parts.RemoveFrontendsAsync();
            files.Forget();
            throw;
        }

        using var deadline = new Deadline(JoinTimeout, parts.Time, stop);
        try
        {
            await member.JoinedAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new ApiException(
                503, "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the \"orch info\" (or \"docker info\") command to see the current swarm status of your node.");
        }
    }

    public async Task UnlockAsync(string key, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (membership.Node is not { Ready: true } member)
            throw new ApiException(409, "This node is not part of a swarm.");
        if (!member.Manager.Locked)
            throw new ApiException(409, "swarm is not locked");
        if (UnlockKeyText.Parse(key) is not { } bytes)
            throw new ApiException(400, "swarm could not be unlocked: invalid key: expected SWMKEY-1- and 43 letters, as \"orch swarm unlock-key\" prints it on a manager that is not locked");
        try
        {
            await member.Manager.StartAsync(bytes, stop);
        }
        catch (JournalLockedException wrong)
        {
            throw new ApiException(400, $"swarm could not be unlocked: invalid key provided ({wrong.Message})", inner: wrong);
        }
    }

    /// <remarks>
    /// After the handover: the agent stops, because its next message would say that the node is there; the managers are informed; the
    /// manager stops; the proxy and the tasks' containers are removed; identity; the other files. Once the identity is deleted, a start
    /// finishes the rest.
    /// </remarks>
    public async Task LeaveAsync(bool force, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (membership.Damage is { } damage)
        {
            if (!force)
                throw new ApiException(503, damage);
            await Clones.ForgetAsync();
            Replaced.Forget();
            await parts.RemoveFrontendsAsync();
            await parts.Worker.RemoveTasksAsync(CancellationToken.None);
            await parts.Worker.Images.ForgetRegistryAsync();
            files.Forget();
            membership.Damage = null;
            return;
        }

        var member = membership.Node ?? throw new ApiException(503, "This node is not part of a swarm.");
        if (!force)
            await LeaveHandover.AwaitDemotionAsync(member, parts.Time, stop);
        var identity = member.Identity.Current;
        if (!force && member.Manager.Outage is not null)
            throw new ApiException(503, $"{NoManagerReason} Use the \"--force\" option to leave the swarm anyway.");
        if (!force && !identity.Worker)
            throw new ApiException(503, LeavePlan.Refusal(identity.NodeId, member.Manager.Locked, member.Manager.Host?.Managers.View));
        if (!force)
            await new OnlyCopyClient(membership).CheckLeaveAsync(parts.Worker.Volumes.UsedByServices, stop);

        await LeaveHandover.RunAsync(member, parts.Worker.Stop, parts.Floating, force, stop);

        // The caller can no longer cancel: a node that has left only half would be worse than one that has left or stayed.
        await member.LeaveAsync();
        await EndAsync(member);
        await parts.RemoveFrontendsAsync();
        await parts.Worker.RemoveTasksAsync(CancellationToken.None);
        await parts.Worker.Images.ForgetRegistryAsync();
        files.Forget();
        log.Left(identity.NodeId.Value);
    }

    /// <summary>The first step of the daemon's stop, while everything still answers: hands leadership to another manager.</summary>
    internal async ValueTask TransferLeadershipAsync()
    {
        if (membership.Node?.Manager.Host is { } manager)
            await manager.LeadershipTransfer.BeforeStopAsync(TimeSpan.FromSeconds(1));
    }

    /// <summary>Stops agent and manager. The tasks' containers keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        await Clones.DisposeAsync();
        await Replaced.DisposeAsync();
        if (membership.Node is { } member)
            await EndAsync(member);
    }

    /// <summary>Makes this node the only one that manages a cluster, which is new or comes from a backup.</summary>
    /// <param name="begin">Creates the journal and starts the manager.</param>
    /// <remarks>
    /// In this order: certificate; journal with the cluster's first state; identity. A start that finds no identity removes the rest.
    /// </remarks>
    private async Task BootstrapAsync(SwarmInitPlan plan, ClusterSecurity security, Func<ActiveNode, Task> begin, CancellationToken stop)
    {
        var identity = plan.Identity;
        var member = Begin(
            identity, BootstrapCertificate.Issue(security, identity, plan.Swarm.Spec.CaConfig.NodeCertExpiry, parts.Time.GetUtcNow()));
        try
        {
            files.Credentials.Write(member.Credentials.Current);
            await begin(member);
            files.Identity.Write(identity);
            await member.OpenAsync(changeLock, failed, stop);
        }
        catch
        {
            await EndAsync(member);
            files.Forget();
            throw;
        }

        log.Manages(identity.NodeId.Value, identity.ClusterId);
        await member.Manager.WaitForNodeReadyAsync(stop);
    }

    /// <summary>
    /// Recovers a cluster that has lost its majority: Raft goes on with this manager alone, on everything in its journal. The intent is
    /// written to the identity before anything changes, so that a start after a crash finishes it.
    /// </summary>
    private async Task<NodeId> ForceNewClusterAsync(ActiveNode member, SwarmInitRequest request, CancellationToken stop)
    {
        if (member.Manager.UnavailableReason is { } reason)
            throw new ApiException(503, reason);
        var own = member.Identity.Current;
        if (own.Worker || member.Manager.Host is not { } former)
            throw new ApiException(503, "This node is a worker. Only a manager has the state with which a new cluster can begin.");
        var identity = ForceNewClusterPlan.Make(own, request, NodeAddresses.Read());
        member.Identity.Change(identity);
        member.Managers.Dispatcher.SetManagers(identity.Managers);

        // The caller can no longer cancel. Tasks on this node and the others keep running.
        var key = former.UnlockKey;
        await member.Manager.StopAsync();
        await member.Manager.StartAsync(key, CancellationToken.None);
        await member.RenewIfExpiredAsync(CancellationToken.None); // other nodes can join only a manager with a valid certificate
        await member.Manager.WaitForNodeReadyAsync(stop);
        return identity.NodeId;
    }

    private ActiveNode Begin(NodeIdentity identity, NodeCredentials credentials) =>
        membership.Node = new(parts, files, identity, credentials) { Refused = Clones.Refuse, Replaced = Replaced.End };

    /// <summary>Ends the member in this process. Its files stay.</summary>
    private async Task EndAsync(ActiveNode member)
    {
        await member.DisposeAsync();
        if (ReferenceEquals(membership.Node, member))
            membership.Node = null;
    }

    /// <summary>Makes a port that cannot be opened the caller's error, because the caller can name another one.</summary>
    private static void Probe(IPEndPoint listen)
    {
        try
        {
            ClusterListener.Probe(listen);
        }
        catch (DaemonException cannot)
        {
            throw new ApiException(400, cannot.Message, inner: cannot);
        }
    }
}
