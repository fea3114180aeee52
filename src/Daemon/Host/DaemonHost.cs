using System.Globalization;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Api;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Builds;
using Orchestrator.Daemon.Conditions;
using Orchestrator.Daemon.Disks;
using Orchestrator.Daemon.Floating;
using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Metrics;
using Orchestrator.Daemon.Metrics.Otlp;
using Orchestrator.Daemon.Roles;
using Orchestrator.Daemon.Roots;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Settings;
using Orchestrator.Daemon.Tracing;
using Orchestrator.Daemon.Usage;
using Orchestrator.Daemon.Users;
using Orchestrator.Daemon.Volumes;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker;
using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Daemon.Host;

/// <summary>
/// <c>orch daemon</c>: the engine, the agent and, on a manager, the control plane, behind the API's sockets. The parts start in this order:
/// the API's sockets, worker (with the shim, and the removal of leftovers), cluster socket, manager, API. They stop in the reverse order.
/// </summary>
public sealed class DaemonHost
{
    private readonly DaemonStartup startup;
    private readonly LoadedSettings settings;
    private readonly DaemonOptions options;
    private readonly TimeProvider time;
    private readonly LogFilter filter;
    private readonly DaemonLoggers logs;
    private readonly ILogger log;
    private readonly StartedParts parts;
    private FloatingSupervisor? floating;
    private CancellationToken shutdown; // cancels the API's changes that are still in progress when its listeners have stopped

    private DaemonHost(DaemonStartup startup, LoadedSettings settings, TimeProvider time, LogFilter filter, DaemonLoggers logs)
    {
        this.startup = startup;
        this.settings = settings;
        options = settings.Options;
        this.filter = filter;
        this.time = time;
        this.logs = logs;
        log = logs.CreateLogger("Orchestrator.Cli.Daemon");
        parts = new(time, log);
    }

    /// <summary>
    /// Runs until SIGTERM, SIGINT or cancellation, and returns the process's exit code. A second signal ends the process at once.
    /// </summary>
    public static async Task<int> RunAsync(DaemonStartup startup, CancellationToken stop)
    {
        var loaded = startup.Load(TimeProvider.System.GetUtcNow());
        foreach (var problem in loaded.Problems)
            await Console.Error.WriteLineAsync(problem.ToString());
        if (!loaded.Problems.IsEmpty)
        {
            if (!startup.Validate)
                await Console.Error.WriteLineAsync("failed to start daemon: the settings are not valid"); // scripts match these words
            return 1;
        }

        if (startup.Validate)
        {
            foreach (var warning in loaded.Warnings)
                await Console.Error.WriteLineAsync($"warning: {warning}");
            await Console.Error.WriteLineAsync("configuration OK");
            return 0;
        }

        if (!Environment.IsPrivilegedProcess)
        {
            await Console.Error.WriteLineAsync("orch daemon creates namespaces, mounts and networks: run it as root");
            return 1;
        }

        // A turn, Apply and the dispatcher each hold a thread for tens of milliseconds in a large cluster, and requests must not wait for
        // them: the 99th percentile of small writes falls by a third. Threads are only made when they are needed.
        ThreadPool.SetMinThreads(Environment.ProcessorCount + 4, 1);
        OutboundProxies.Use(loaded.Options);
        var levels = new LogFilter(loaded.Options.Level);
        LogLineFormat format = loaded.Options.LogFormat == "json" ? LogLine.Json : LogLine.Text;
        var isJournal = LogLine.IsJournal(Environment.GetEnvironmentVariable("JOURNAL_STREAM"), new FileInfo("/proc/self/fd/2").LinkTarget);
        await using var output = new DetachedWriter(Console.Error);
        var console = new ConsoleLog(output, TimeProvider.System, isJournal ? LogLine.WithPriority(format) : format);
        using var factory = new DaemonLoggers(console.Factory(levels), new(TimeProvider.System));
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var signals = new StopSignals(ending);
        try
        {
            return await new DaemonHost(startup, loaded, TimeProvider.System, levels, factory).RunAsync(signals, ending.Token);
        }
        catch (Exception e) when (e is DaemonException or JournalException or ShimException or RuntimeException or NetworkException
            or ImageException or VolumeException
            or IOException or UnauthorizedAccessException or SocketException)
        {
            await Console.Error.WriteLineAsync($"orch daemon: {e.Message}");
            return 1;
        }
    }

    private async Task<int> RunAsync(StopSignals signals, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        foreach (var warning in settings.Warnings)
            log.SettingWithoutEffect(warning);
        try
        {
            var membership = new NodeMembership();
            logs.Mask.FindClusterMask = () => membership.FindMask(user: null);
            var (failed, worker) = await StartAsync(membership, stop);
            var reload = new SettingsReload(startup, settings, changed => Use(changed, worker), log) { Conditions = worker.Conditions };
            signals.OnReload(() => Reload(reload));
            log.Ready(Release.Version, time.GetElapsedTime(began).TotalMilliseconds,
                string.Join(", ", [.. options.SocketPaths.Select(p => $"unix://{p}"), .. options.TcpEndpoints.Select(e => $"tcp://{e}")]));
            Notify("READY=1");
            StartWatchdog();
            await Task.WhenAny(failed, signals.ShutdownRequested, Task.Delay(Timeout.InfiniteTimeSpan, time, stop));
            var shutsDown = signals.ShutdownRequested.IsCompleted;
            if (shutsDown)
                await floating!.WithdrawAsync();
            if (membership.Node is not null && !failed.IsCompleted)
                await (shutsDown ? NodeShutdown.RunAsync(worker, Notify, new(time, log), stop) : worker.Stop.PrepareDaemonStopAsync());
            Notify("STOPPING=1");
            if (failed is { IsFaulted: true, Exception: { } failure })
            {
                log.PartFailed(failure.GetBaseException());
                return 1;
            }

            if (shutsDown)
                return NodeShutdown.ExitCode;
            log.Stopping(signals.Reason);
            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            log.Stopping($"{signals.Reason} while starting");
            return 0;
        }
        finally
        {
            await parts.StopAsync();
            log.Stopped();
        }
    }

    private string ClusterSocket => Path.Combine(options.ExecRoot, RootLayout.ClusterSocketName);

    private void Reload(SettingsReload reload)
    {
        // systemd waits for the second notification, and compares the first one's time with that of its signal.
        Notify(string.Create(CultureInfo.InvariantCulture,
            $"RELOADING=1\nMONOTONIC_USEC={time.GetElapsedTime(0, time.GetTimestamp()).TotalMicroseconds:F0}"));
        reload.Run(time.GetUtcNow());
        Notify("READY=1");
    }

    private void Use(DaemonOptions changed, WorkerHost worker)
    {
        filter.Change(changed.Level);
        worker.Use(changed.Engine);
        worker.Events.Publish(SettingsReload.Event(worker.Id, Environment.MachineName, worker.Settings));
    }

    /// <summary>Returns the worker, and a task that faults when a part of the daemon cannot go on.</summary>
    private async Task<(Task Failed, WorkerHost Worker)> StartAsync(NodeMembership membership, CancellationToken stop)
    {
        await ClaimRootsAsync(stop);
        var listeners = new DaemonListeners(options, settings.Tls, parts, time, logs);
        var sockets = listeners.OpenApiSockets(log);

        var worker = await WorkerHost.StartAsync(WorkerOptionsFactory.Create(options, time), logs, stop);
        parts.Add("worker", worker.DisposeAsync);
        var proxy = new ProxySupervisor(
            new(options, options.SelfCommand, worker.InstanceGroup, time), worker.ProxyPorts, worker.Conditions,
            new(time, logs.CreateLogger<ProxySupervisor>()));
        parts.Add("proxy", proxy.DisposeAsync);
        proxy.Resume();
        var supervisor = new FloatingSupervisor(options, worker, proxy, new(time, logs.CreateLogger<FloatingSupervisor>()));
        parts.Add("floating address", floating = supervisor);

        var channel = new RpcChannel(new RpcChannelOptions { Connect = RpcConnects.Unix(ClusterSocket), Time = time });
        parts.Add("cluster channel", channel);
        worker.Volumes.OnlyCopies = new OnlyCopyClient(membership).CheckVolumesAsync;
        var monitor = new ConditionMonitor(worker.Conditions, membership, worker.OwnedVolumes, logs.Failures, options.DataRoot);
        var changes = new CancellationTokenSource(); // not disposed, because calls may outlive the listeners
        shutdown = changes.Token;
        var (node, router, users, report) = Map(worker, proxy, membership, monitor, DispatcherRpc.Client(channel));
        await listeners.ListenClusterAsync(ClusterSocket, membership, stop);
        parts.Add("cluster node", node.DisposeAsync);
        parts.Add("changes in progress", async () => await changes.CancelAsync());
        await node.ResumeAsync(stop);
        await PolicyRestarts.WaitAsync(worker.Containers, time, stop);
        var api = new MultiplexApi(users.ServeTrustedAsync, () => membership.Manager, logs);
        await listeners.ListenApiAsync(api.ServeAsync, sockets, worker.Conditions, stop);
        await listeners.ListenMetricsAsync(router, stop);
        StartBackups(membership);
        StartExport(report, worker.Conditions);
        StartLoop("clean-up", new CleanupLoop(worker, options.DataRoot, new ClusterImageSource(membership, log).AskAsync, time, log).RunAsync);
        DiskWriterLoops.Start(StartLoop, worker, options.DataRoot, time, log);
        StartLoop("conditions", token => monitor.RunAsync(time, log, token));
        foreach (var disk in DiskProbe.List(options.DataRoot))
            StartLoop($"disk of {disk.Folder}", DiskMonitor.For(disk, worker, new(time, log)).RunAsync);
        parts.Add("leadership", node.TransferLeadershipAsync);
        return (Task.WhenAny(worker.Failed, node.Failed).Unwrap(), worker);
    }

    private async Task ClaimRootsAsync(CancellationToken stop)
    {
        var roots = new InstanceRoots(options.DataRoot, options.ExecRoot);
        if (await DataRootMounts.WaitAsync(roots.Data, log.WaitsForMount, time, stop) && roots.Check() is [var problem, ..])
            throw new DaemonException(problem.ToString());
        var held = roots.Claim();
        parts.Add("lock", held);
        parts.Add("watch of the data root", DataRootMounts.Watch(held, roots.Data, new(time, log)).DisposeAsync);
    }

    private void StartBackups(NodeMembership membership)
    {
        if (BackupOptions.From(options) is not { } wanted)
            return;
        var backups = new BackupLoop(wanted, () => membership.Manager, time, log);
        membership.Backups = () => backups.Report;
        StartLoop("backups", backups.RunAsync);
    }

    private void StartExport(DaemonReport report, NodeConditions conditions)
    {
        if (settings.Otlp is not { } wanted)
            return;
        var http = ExportLoop.Client(wanted);
        parts.Add("client of the metrics collector", http);
        var export = new ExportLoop(wanted, new ExportSource(report, wanted, time).ReadAsync, http, time, log) { Conditions = conditions };
        StartLoop("metrics export", export.RunAsync);
    }

    private void StartLoop(string name, Func<CancellationToken, Task> run)
    {
        var loops = new LoopSupervisor(time, log, SwarmParts.Jitter);
        loops.Start(name, run, LoopFailurePolicy.Restart);
        parts.Add(name, loops.DisposeAsync);
    }

    /// <summary>
    /// Puts the Engine API together. Other nodes see the engine's own routes only; the API of this host also passes calls on to the nodes
    /// that run the tasks.
    /// </summary>
    /// <param name="local">The dispatcher of this process's own manager.</param>
    private (SwarmNode Node, ApiRouter Router, UserAuthenticator Users, DaemonReport Report) Map(
        WorkerHost worker, ProxySupervisor proxy, NodeMembership membership, ConditionMonitor monitor, IDispatcher local)
    {
        var recorder = new CallRecorder(
            () => membership.Manager?.Cluster, () => logs.Mask.Current, logs.CreateLogger(LogFilter.AuditCategory), time);
        StartLoop("audit trail", recorder.RunAsync);
        var audit = HostAudit.Create(recorder, membership, worker.Containers, logs, time);
        var router = new ApiRouter(Release.Version, time, logs.CreateLogger<ApiRouter>()) { Shutdown = shutdown, Audit = audit };
        router.Mask = user => membership.FindMask(user) ?? logs.Mask.Current;
        var networks = new HostNetworkList(worker.Networks, worker.Containers, options.DataRoot, worker.Unreadable, time)
        {
            Events = worker.Events,
            Defaults = options.DefaultNetwork.NetworkDefaults,
        };
        ClusterVolumeApi? clusterVolumes = null; // needs the node, which needs the engine's routes
        EngineApi.Map(router, new EngineDependencies
        {
            Containers = worker.Containers,
            Images = worker.Images,
            Builds = worker.Builds,
            Volumes = worker.Volumes,
            ClusterVolumes = () => clusterVolumes,
            Networks = networks,
            Plugins = worker.Plugins,
            Events = worker.Events,
            BuildRunner = worker.BuildRunner,
            Cdi = worker.Cdi,
            LogArchive = worker.LogArchive,
            Swarm = membership.Info,
            Warnings = monitor.Warnings,
            ServiceImages = stop => new ClusterImageSource(membership, log).ListKeptAsync(worker.Images, stop),
            Id = worker.Id,
            NetworkPlugins = worker.NetworkPluginsAsync,
            DataRoot = options.DataRoot,
            ExecRoot = options.ExecRoot,
            Version = Release.Version,
            Settings = () => worker.Settings,
            LogDriver = options.LogDriver,
            Remapped = options.UsernsRemap is not null,
            SeccompProfile = options.Containers.SeccompProfile,
            AppArmor = worker.AppArmor,
            Time = time,
            Logs = logs,
        });
        new SnapshotApi(membership, worker.OwnedVolumes.Restic).Map(router);
        new SwarmSnapshotApi(membership, worker.OwnedVolumes.Restic, worker.Images, time).Map(router);
        new ProxyApi(proxy, time).Map(router);
        StackPathApi.MapNode(router, new(worker.Folders, worker.Volumes, options.DataRoot));
        new NetworkTraceApi(membership, worker.NetworkProbes, time).Map(router);
        var usage = new UsageParts(worker, proxy, membership, options.DataRoot, new(time, log)).Start(router, StartLoop);
        var entries = new NodeEntryApi(worker, time);
        entries.Map(router);
        ImageLookupApi.MapNode(router, worker.Images);
        var probes = new FloatingProbeApi(() => membership.Engines, time);
        probes.MapNode(router);
        var users = new UserAuthenticator(membership.RequireCluster, router.DispatchAsync, audit, time, log)
        {
            ListImageNames = worker.Images.ListNames,
        };
        var node = new SwarmNode(
            new()
            {
                Worker = worker,
                Local = local,
                ApiForwardingServer = new ApiForwardingServer(router, new SharedImages(worker.Images), time, log),
                RouteProxy = proxy, Floating = floating!,
                ServeUser = new DashboardDispatcher(membership.RequireCluster, startup.Dashboard, options.OwnSocketPath, time, logs)
                {
                    Oidc = new(membership.RequireCluster, () => membership.Manager?.Self ?? default, audit, time),
                }.Before(users.ServeUserAsync),
                Options = options,
                Time = time,
                Logs = logs,
            },
            membership);
        var paths = new StackPathApi(node, () => membership.Engines, worker.Images.Files, time);
        var host = new ClusterApiHost(networks, worker.Images.PinAsync)
        {
            AskNodes = paths.AskNodesAsync, LookUpDigest = worker.Images.LookUpDigestAsync, ProbeFloatingAddress = probes.AskNodesAsync,
            ListSnapshots = new SnapshotApi(membership, worker.OwnedVolumes.Restic).ListOnNodeAsync,
            Branches = new BranchForm(worker.Builds, options.OwnClient, time).Reader,
        };
        ClusterApi.Map(router, node, host, time, logs);
        (clusterVolumes = new(node, time)).Map(router);
        var forwarder = new ApiForwarder(node, () => membership.Engines, worker.Containers, time, log);
        forwarder.Wrap(router);
        new VolumeCopyApi(node, () => membership.Engines, forwarder, clusterVolumes, time).Wrap(router);
        new ContainerGuard(node).Wrap(router);
        new ServiceEntryApi(node, () => membership.Engines, entries, time).Map(router);
        new StorageApi(node, () => membership.Engines, time).Map(router);
        new VolumeRemovalApi(node, () => membership.Engines, worker.Volumes, clusterVolumes, time).Map(router);
        paths.Map(router);
        new ImageLookupApi(node, () => membership.Engines, worker.Images, time).Map(router);
        new ClusterPruneApi(node, () => membership.Engines, time).Map(router);
        new RouteTrafficApi(node, () => membership.Engines, time).Map(router);
        new RegistryNodesApi(membership, time).Map(router);
        var report = new DaemonReport(worker, proxy, membership, router.Requests, usage.Write);
        new MonitoringRoutes(report, membership).Map(router);
        return (node, router, users, report);
    }

    private void StartWatchdog()
    {
        if (ServiceWatchdog.ReadInterval() is not { } interval)
            return;
        var ending = new CancellationTokenSource();
        var loop = ServiceWatchdog.RunAsync(
            interval, limit => ServiceWatchdog.AskAsync(ClusterSocket, limit), () => Notify("WATCHDOG=1"), time, log, ending.Token);
        parts.Add("watchdog", async () =>
        {
            await ending.CancelAsync();
            await loop;
            ending.Dispose();
        });
    }

    private void Notify(string state)
    {
        try
        {
            SystemdNotifier.Send(state, Environment.GetEnvironmentVariable("NOTIFY_SOCKET"));
        }
        catch (SocketException e)
        {
            log.NoticeFailed(e.Message);
        }
    }
}
