using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.Certificates;
using Orchestrator.Manager.Deploys;
using Orchestrator.Manager.Disks.Dispatch;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.Dispatch.Capacity;
using Orchestrator.Manager.Encryption;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.Images;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Previews;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.Registry;
using Orchestrator.Manager.Roles;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Volumes.Csi;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager;

/// <summary>One manager with all of its parts: journal, Raft voter, state, and the loops that run while it leads.</summary>
public sealed partial class ManagerHost : IAsyncDisposable
{
    private readonly ManagerOptions options;
    private readonly ILogger log;
    private readonly IJournal journal;
    private readonly IPeerNetwork network;
    private readonly RaftNode raft;
    private readonly Cluster cluster;
    private readonly LoopWork work;
    private readonly Dispatcher dispatcher;
    private readonly ControlLoop control;
    private readonly ClusterVolumeLoop? clusterVolumes;
    private readonly ImageCopyLoop? images;
    private readonly DeliveryLoop deliveries;
    private readonly HeartbeatLoop heartbeat;
    private readonly LeaderLossLoop leaderLoss;
    private readonly LeaderLoops leaderLoops;
    private readonly RpcPeerNetwork? rpc;
    private readonly PeerDirectory peers;
    private readonly OutdatedManagers outdated;
    private readonly RaftManagers managers;
    private readonly GossipLoop? gossip;
    private readonly LeaderForwarder forwarding;
    private readonly Admission admission;
    private readonly JournalKeyRotation keys;
    private readonly PeerId self;
    private readonly CancellationTokenSource stopping = new();
    private readonly TaskCompletionSource failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task running = Task.CompletedTask;
    private bool disposed;

    /// <summary>Uses the journal that the options name.</summary>
    public ManagerHost(ManagerOptions options)
        : this(options, Journals.Open(JournalOf(options)), network: null)
    {
    }

    /// <param name="network">By default gRPC, to the managers that the options reach.</param>
    /// <param name="voter">Its number, its peers and the limits of its log; by default as the options say.</param>
    internal ManagerHost(ManagerOptions options, IJournal journal, IPeerNetwork? network, RaftNodeOptions? voter = null)
    {
        this.options = options;
        this.journal = journal;
        var ids = new IdSource(options.Random);
        voter ??= new()
        {
            Self = NumberOf(options),
            Voters = options.Bootstrap == BootstrapMode.Joining ? [] : [NumberOf(options)],
            ForceNewCluster = options.Bootstrap == BootstrapMode.ForceNewCluster,
        };
        self = voter.Self;
        log = options.Logs.CreateLogger("Orchestrator.Manager.Roles");
        cluster = new(options.Random.Number(), options.Logs.CreateLogger<Cluster>(), options.Step)
        {
            AuditLog = options.Logs.CreateLogger(LogFilter.AuditCategory),
        };
        work = new("manager", options.Time, log);
        GossipCalls = new(node => peers!.ChannelOptions(node));
        peers = new(() => cluster.Current, options.StoredManagers, options.Connect, options.Time) { Locate = options.Locate };
        outdated = new(() => cluster.Current);
        this.network = network
            ?? (rpc = new RpcPeerNetwork(
                peers.ChannelOptions, options.Time, options.Logs.CreateLogger<RpcPeerNetwork>(), () => options.Random.Fraction())
        {
            Address = options.Address,
            Heard = new PeerStreams(peers, outdated, log).Accept,
            IsIgnored = outdated.IsVoteOfOne,
        });
        raft = new(
            voter, new(journal, this.network, cluster, options.Time, options.Logs.CreateLogger<RaftNode>()),
            bound => (int)(options.Random.Number() % (ulong)Math.Max(1, bound)));
        keys = new(journal, raft, cluster, options.UnlockKey, options.Time);
        if (options.Gossip is not null || options.Connect is not null)
            gossip = new(options.NodeId, cluster, () => managers!.View, options.Gossip ?? StartGossip,
                new(options.Time, options.Logs.CreateLogger<GossipLoop>()) { Jitter = () => options.Random.Fraction() });
        managers = new(options.NodeId, new(self.Value), cluster, raft) { Statuses = MemberStatuses, Conditions = options.Conditions };
        cluster.SetReleaseSource(MemberStatuses);
        forwarding = new(cluster, self, raft, new ControlLink(peers.Control), options.Time)
        {
            ReachesMajority = () => managers.View.ReachesMajority, RefuseLeader = outdated.Refuse,
        };
        var leader = new ControlCaller(() => [.. peers.All.OrderBy(IsAway)], peers.Control, options.Time);
        admission = new(() => new() { NodeId = options.NodeId, Member = self.Value, Address = options.Address() }, cluster, managers,
            leader, new(options.Time, log)) { Renew = RenewAsync };
        LeadershipTransfer = new(options.NodeId, managers, leader, options.Time, log) { Announce = () => gossip?.Leave() };
        Certificates = new CertificateService(cluster, options.Time, options.Logs.CreateLogger<CertificateService>());
        Registry = new RegistryCatalog(cluster, options.Time);
        Stopping = stopping.Token;
        cluster.ProposeThrough(raft);
        cluster.ForwardThrough(forwarding);
        cluster.GuardBy((state, command) => command is UpdateNode or LeaveNode ? RolePlan.Refuse(state, managers.View, command) : null);
        LeaderContext For<T>() => new(cluster, options.Time, options.Logs.CreateLogger<T>());
        var canaries = new CanaryMonitor(For<Dispatcher>());
        var (requests, measurements) = (new RequestMonitor(For<Dispatcher>()), new MeasurementLoop(For<Dispatcher>()));
        var autoscale = new AutoscaleLoop(For<Dispatcher>(), () => dispatcher!.Sessions.Period);
        var dispatching = new DispatcherOptions(LeaderAddress, ids, () => options.Random.Fraction())
        {
            ListReachableManagers = () => managers.View.ListReachable(), ListSilentManagers = () => managers.View.ListSilent(),
            HasValidCertificate = options.HasValidCertificate,
        };
        dispatcher = new(cluster, dispatching, options.Time, For<Dispatcher>().Log);
        dispatcher.HeartbeatReceived += canaries.Add;
        dispatcher.HeartbeatReceived += requests.Add;
        dispatcher.HeartbeatReceived += autoscale.Add;
        dispatcher.HeartbeatReceived += measurements.Add;
        var stackDisks = new StackDiskLoop(For<Dispatcher>());
        dispatcher.HeartbeatReceived += stackDisks.Add;
        control = new(For<ControlLoop>(), ids) { BeforeSleep = options.BeforeSleep };
        clusterVolumes = options.Csi is { } csi ? new(For<ClusterVolumeLoop>(), csi) : null;
        images = options.Images is { } open ? new(For<ImageCopyLoop>(), node => open(cluster.Current, node, peers.Channel(node))) : null;
        var webhooks = new WebhookSender(options.Time) { FindSecret = name => cluster.Current.SecretData(name) };
        deliveries = new(For<AlertLoop>(), webhooks);
        heartbeat = new(For<AlertLoop>(), webhooks);
        Finder = new(() => cluster.Current, () => managers.View, options.Time);
        leaderLoss = new(Finder, () => managers.View, webhooks, options.Time, For<AlertLoop>().Log)
        {
            Announced = new(JournalDirectory(options.DataRoot), For<AlertLoop>().Log),
        };
        var acme = AcmeServices.Create(options.OwnClient, options.Time);
        leaderLoops = new(
            raft,
            [
                ("control plane", control.RunAsync), ("dispatcher", dispatcher.RunAsync), ("autoscaling", autoscale.RunAsync),
                ("canaries", canaries.RunAsync), ("deploys", new DeployLoop(For<DeployLoop>(), Finder, ids).RunAsync),
                ("failing requests", requests.RunAsync), ("measurements", measurements.RunAsync), ("disk quotas", stackDisks.RunAsync),
                ("verdicts of releases", new ReleaseLoop(For<DeployLoop>(), Finder, requests.Errors).RunAsync),
                ("expiry of previews", new ExpiryLoop(For<DeployLoop>(), options.NodeVolumes).RunAsync),
                ("cluster volumes", stop => clusterVolumes?.RunAsync(stop) ?? IdleAsync(stop)),
                ("copies of images", stop => images?.RunAsync(stop) ?? IdleAsync(stop)),
                ("parts of commands", stop => cluster.DiscardAbandonedPartsAsync(options.Time, stop)),
                ("alerts", new AlertLoop(For<AlertLoop>(), Finder).RunAsync), ("notifications", deliveries.RunAsync),
                ("heartbeat", heartbeat.RunAsync), ("check of images", new ImageCheckLoop(For<AlertLoop>(), options.LookUpDigest).RunAsync),
                ("encryption between nodes", new WireGuardLoop(For<WireGuardLoop>()).RunAsync),
                ("rebalancing", new RebalanceLoop(For<RebalanceLoop>(), ids).RunAsync),
                ("roles", new RoleLoop(new(cluster, options.Time, log), managers).RunAsync),
                ("abandoned upgrades", new AbandonedUpgradeLoop(For<AbandonedUpgradeLoop>()).RunAsync),
                ("certificates of routes", new CertificateLoop(For<CertificateLoop>(), acme, dispatcher.ConfirmProxiesAsync).RunAsync),
                ("address records", new AddressRecordLoop(For<AddressRecordLoop>(), options.OwnClient).RunAsync),
                ("rotation of the CA", new RotationLoop(For<RotationLoop>(), options.Random).RunAsync),
            ],
            options.Time, For<LeaderLoops>().Log) { TermLog = For<LeaderLoops>().Log };
    }

    public ICluster Cluster => cluster;

    public ProblemFinder Finder { get; }

    public IDispatcher Dispatcher => dispatcher;

    /// <summary>Completes when the swarm's settings or its nodes may differ from those of the given state.</summary>
    public Task MembersChangedAsync(ClusterState seen, CancellationToken stop) => cluster.NewerThanAsync(seen, StateParts.Members, stop);

    /// <summary>Signals if the settings, nodes or secrets differ from <paramref name="seen"/> before the result is disposed.</summary>
    public IDisposable WakeOnSettings(ClusterState seen, Wakeup wakeup) =>
        cluster.WakeOnChange(seen, StateParts.Members | StateParts.Secrets, wakeup);

    /// <summary>Runs a loop of the daemon in each term in which this manager leads.</summary>
    public Task WhileLeadingAsync(string name, Func<CancellationToken, Task> run, CancellationToken stop) =>
        new LeaderLoops(raft, [(name, run)], options.Time, log).RunAsync(stop);

    /// <summary>The members of the Raft group.</summary>
    public IManagers Managers => managers;

    /// <summary>Receives Raft's messages from other managers; null if another network is used.</summary>
    public RpcPeerNetwork? Peers => rpc;

    /// <summary>Receives the other managers' gossip calls.</summary>
    public GossipCalls GossipCalls { get; }

    /// <summary>The cluster's CA, which every manager serves.</summary>
    public ICertificates Certificates { get; }

    /// <summary>The names in the cluster's registry, which every manager serves.</summary>
    public IRegistryCatalog Registry { get; }

    /// <summary>Hands over this manager's work before it leaves or stops.</summary>
    public LeadershipTransfer LeadershipTransfer { get; }

    /// <summary>The unlock key that is needed to start this manager again; null if its journal is not locked.</summary>
    public byte[]? UnlockKey => cluster.Current.Security?.UnlockKey ?? options.UnlockKey;

    /// <summary>Cancelled when this manager is stopped.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Returns the reason why a caller with a valid certificate is refused; null if it is not.</summary>
    public string? Refuse(PeerIdentity peer, RpcAccess access) => RevocationCheck.Refuse(cluster.Current, peer, access);

    /// <summary>The control service for one caller.</summary>
    public IControl ControlFor(NodeId caller) =>
        new ControlService(cluster, managers, caller, options.Time, options.Logs.CreateLogger("Orchestrator.Manager.Roles"));

    internal RaftNode Raft => raft;

    /// <summary>Problems that the operator should look into.</summary>
    public IEnumerable<(string Subject, string Message)> Problems()
    {
        if (cluster.Faults is > 0 and var faults)
            yield return ("log", string.Create(CultureInfo.InvariantCulture, $"{faults} entries of the swarm's log could not be applied since this manager started: see the manager's log for the reasons"));
        foreach (var problem in control.Problems)
            yield return ("control plane", problem);
        foreach (var problem in (clusterVolumes?.Problems() ?? []).Concat(images?.Problems() ?? []))
            yield return problem;
        if (gossip?.Failure is { } reason)
            yield return ("gossip", $"this manager cannot see which other managers are there. The swarm works without that, and it is tried again: {reason}");
        if (TaskAdmission.DescribeExcess(cluster.Current) is { } excess)
            yield return ("tasks", excess);
        if (JournalProblem is { } outage)
            yield return ("journal", outage);
    }

    /// <summary>The receivers of alerts that do not take this manager's notifications, by id.</summary>
    public IEnumerable<(string Subject, string Message)> FailingReceivers => deliveries.Failures.Concat(heartbeat.Failures);

    /// <summary>Grows each time that another manager proves that this one has gone back in time.</summary>
    public int Regressions => raft.Status.Regressions;

    /// <summary>The reason why writes wait for the journal's server or for disk space; null: they do not.</summary>
    public string? JournalProblem => options.Outage.Reason;

    public TaskFailures Failures { get; } = new();

    /// <summary>Writes the metrics of this manager and of the cluster's state.</summary>
    public void WriteMetrics(MetricList to)
    {
        ManagerMetrics.ClusterAndProblems(to, cluster.Current, Failures, Finder, options.Time.GetUtcNow());
        ManagerMetrics.Raft(to, raft, options.Commits, cluster);
        ManagerMetrics.Dispatcher(to, dispatcher.Sessions);
    }

    /// <summary>The managers that this one knows, with their addresses.</summary>
    public IReadOnlyList<ManagerPeer> ListManagers() => peers.All;

    /// <summary>The addresses of the other managers.</summary>
    internal PeerDirectory PeerDirectory => peers;

    /// <summary>Fails when the manager cannot go on. Otherwise it never completes.</summary>
    public Task Failed => failed.Task;

    /// <summary>
    /// The reason why the manager has failed, if its journal's server is the cause. A new manager can start when the server is back.
    /// </summary>
    public string? LostServer => JournalUnavailableException.In(failed.Task.Exception)?.Message;

    /// <summary>
    /// Restores the state, and starts the voter and the loops. If this manager is the only voter, it leads when this completes, unless its
    /// journal accepts no writes. With others an election may take a while, or there may be no majority.
    /// </summary>
    /// <exception cref="JournalException">The journal is damaged or in use; the message says what to do.</exception>
    public async Task StartAsync(CancellationToken stop)
    {
        running = RunAsync(await raft.RestoreAsync(stop));
        if (raft.Members.Voters is not [var only] || only != self)
            return;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, stopping.Token);
        // The election is a write. The operator needs the daemon's API to learn why it waits, and to free disk space.
        await Task.WhenAny(raft.WaitUntilLeaderAsync(either.Token), running, options.Outage.Began);
        either.Token.ThrowIfCancellationRequested();
        either.Cancel();
        if (failed.Task.IsFaulted)
            await failed.Task;
    }

    /// <summary>Completes when this manager has a vote and has received the cluster's state.</summary>
    public async Task AdmittedAsync(CancellationToken stop)
    {
        await foreach (var _ in raft.WatchMembersAsync(stop))
        {
            if (managers.View.Find(options.NodeId) is { Votes: true })
                break;
        }

        while (cluster.Current is { Swarm: null } empty)
            await cluster.NewerThanAsync(empty.Index, stop);
    }

    /// <summary>After <c>--force-new-cluster</c>: records that the other managers are no longer managers.</summary>
    public Task<Outcome> ForceNewClusterAsync(ForceNewCluster command, CancellationToken stop) => cluster.ProposeAsync(command, stop);

    /// <summary>Creates the cluster: writes its first entry, with this node as the first.</summary>
    public Task<Outcome> InitAsync(InitSwarm command, CancellationToken stop) => cluster.ProposeAsync(command, stop);

    internal async Task StopAsync()
    {
        if (!stopping.IsCancellationRequested)
            stopping.Cancel();
        journal.GiveUp(); // Raft ends only after its writes
        await running;
    }

    public async ValueTask DisposeAsync()
    {
        if (disposed)
            return;
        disposed = true;
        await StopAsync();
        await network.DisposeAsync();
        peers.Dispose();
        forwarding.Dispose();
        await journal.DisposeAsync();
        stopping.Dispose();
    }

    private async Task RenewAsync(CancellationToken stop)
    {
        await options.Renew(stop);
        peers.Reconnect();
        rpc?.Reconnect();
    }

    /// <summary>Stands for a loop that this manager does not have: no loop completes by itself.</summary>
    private Task IdleAsync(CancellationToken stop) => Task.Delay(Timeout.InfiniteTimeSpan, options.Time, stop);

    /// <summary>
    /// Only a failure of Raft ends the manager: its journal can't be written, or its memory no longer matches the journal. Every other loop
    /// is started again from the state.
    /// </summary>
    private async Task RunAsync(RestoredVoter voter)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping.Token);
        (string Name, Task Run)[] loops =
        [
            ("raft", raft.RunAsync(voter, ending.Token)), Again("leader's loops", leaderLoops.RunAsync),
            Again("forwarding", forwarding.RunAsync), Again("peers", new PeerAddressLoop(cluster, peer => rpc?.Moved(peer)).RunAsync),
            Again("key rotation", keys.RotateAsync), Again("key protection", keys.ProtectAsync),
            Again("admission", options.Connect is null ? IdleAsync : admission.RunAsync),
            Again("gossip", gossip is null ? IdleAsync : gossip.RunAsync), Again("loss of the leader", leaderLoss.RunAsync),
            Again("sizes of diverged copies", stop => options.MeasureVolume is { } measure
                ? Finder.DivergedCopies.RunAsync(cluster, measure, options.Time, stop)
                : IdleAsync(stop)),
        ];
        (string Name, Task Run) Again(string name, Func<CancellationToken, Task> run) =>
            (name, work.UntilDoneAsync(name, () => run(ending.Token), ending.Token));

        await Task.WhenAny(loops.Select(l => l.Run));
        if (!stopping.IsCancellationRequested && loops.FirstOrDefault(l => l.Run.IsFaulted).Run?.Exception is { } failure)
            failed.TrySetException(failure.InnerExceptions);
        ending.Cancel(); // no loop goes on without the others
        await ShutdownWatchdog.WatchAsync(
                Task.WhenAll(loops.Select(l => l.Run)),
                () => $"manager: {string.Join(", ", loops.Where(l => !l.Run.IsCompleted).Select(l => l.Name))}", options.Time, log)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private AkkaGossip StartGossip(Incarnation incarnation) =>
        new(incarnation, options.Release, GossipCalls, options.Time, options.Logs.CreateLogger<GossipLoop>());

    private ImmutableArray<MemberStatus> MemberStatuses() => gossip?.MemberStatuses ?? MemberStatus.None;

    /// <summary>Managers that are unreachable or leaving are asked last.</summary>
    private bool IsAway(ManagerPeer peer) => MemberStatuses().Any(s => s.Node == peer.NodeId && s.State != MemberState.Reachable);

    /// <summary>The leader's address; null if it is not known here.</summary>
    private string? LeaderAddress() => raft.Current.Leader is { } leads ? peers.Find(leads)?.Address : null;

    private static PeerId NumberOf(ManagerOptions options) => new(MemberNumber.For(options.NodeId, options.Member).Value);
}
