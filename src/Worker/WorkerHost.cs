using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Disks;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.OneOffs;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.AppArmor;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Engine.ManagedPlugins;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Eviction;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.SharedFolders;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker;

/// <summary>Composes the engine and the agent of one host.</summary>
public sealed partial class WorkerHost : IAsyncDisposable
{
    private readonly WorkerHostOptions options;
    private readonly ILoggerFactory logs;
    private readonly HostNetworks networks;
    private readonly LoopSupervisor loops;
    private readonly IAsyncDisposable? shimLink;
    private readonly string agentRoot;
    private readonly EndpointEpoch epoch;
    private readonly AttachedContainers attached;
    private readonly PullBackoff pulls;
    private readonly PluginHost plugins;
    private readonly HostClusterVolumes clusterVolumes;
    private volatile EngineSettings settings;
    private bool watched; // used by the exit loop only

    private WorkerHost(
        WorkerHostOptions options, ILoggerFactory logs, OpenedResources opened, IRuntime runtime, IAsyncDisposable? shimLink)
    {
        var (networks, plugins, images, builds, pulls, events, shim, conditions) = opened;
        this.options = options;
        settings = options.Settings;
        this.logs = logs;
        this.networks = networks;
        this.plugins = plugins;
        this.pulls = pulls;
        this.shimLink = shimLink;
        Conditions = conditions;
        Images = images;
        Builds = builds;
        Events = events;
        Unreadable = new CorruptRecordStore(CorruptRecordStore.FolderOf(options.DataRoot), logs.CreateLogger<CorruptRecordStore>());
        agentRoot = Path.Combine(options.DataRoot, "agent");
        epoch = new EndpointEpoch(agentRoot);
        Reserve = OpenReserve(options);
        Volumes = new VolumeStore(new VolumeStoreOptions
        {
            Root = Path.Combine(options.DataRoot, "volumes"), Time = options.Time, Log = logs.CreateLogger<VolumeStore>(),
            OnEvent = e => events.Publish("volume", e.Action, e.Name, e.Attributes), Plugins = plugins,
            Space = images.Content.Space, Reserve = Reserve,
        });
        attached = new AttachedContainers(() => Containers!.Snapshots(), options.Time, logs.CreateLogger<AttachedContainers>())
        {
            Conditions = conditions,
        };
        AppArmor = AppArmorHost.Open(conditions);
        Cdi = new(options.CdiDirectories, conditions);
        LogArchive = new(Path.Combine(agentRoot, "logs"), logs.CreateLogger<ContainerHost>());
        Folders = new(Volumes, images.Files, () => Containers!.Snapshots(), options.Time, logs.CreateLogger<ContainerHost>())
        {
            Conditions = conditions, Directories = () => Containers!.Directories,
        };
        var services = options.Wrap(new ContainerServices
        {
            Cdi = Cdi, LogArchive = LogArchive,
            AppArmor = AppArmor,
            Volumes = Volumes,
            Runtime = runtime,
            Networks = networks,
            Cluster = attached,
            Images = images,
            FileImages = images.Files, Folders = Folders, SharedFolders = new(new(options.ExecRoot), options.Time),
            Events = events,
            Facts = HostReader.Read(InstanceGroup) with
            {
                Remap = options.Remap, DefaultLog = options.DefaultLog, DefaultUlimits = options.DefaultUlimits,
                Defaults = options.Defaults,
            },
            CurrentDefaults = () => settings.ContainerDefaults,
            UserNamespace = remap => UserNamespaces.Ensure(Path.Combine(options.ExecRoot, "userns"), remap.Uids, remap.Gids),
            Root = Path.Combine(options.DataRoot, "containers"),
            MemoryRoot = Path.Combine(options.ExecRoot, "files"),
            DockerSocket = new(options.ApiSockets is [var first, ..] ? first : null),
            Unreadable = Unreadable,
            Conditions = conditions,
            Metrics = new(options.Time),
            Time = options.Time,
            Log = logs.CreateLogger<ContainerHost>(),
        });
        Containers = new ContainerHost(services);
        var suspension = OpenSuspension(options, new(shim));
        var freezer = new FreezerShimClient(shim) { Suspension = suspension };
        SharedFolders = new(this, options, services, networks);
        OwnedVolumes = new VolumeAgent(new(
            Volumes, new ContainerAccess(Containers), freezer, conditions, Path.Combine(agentRoot, "volumes"),
            new(options.DataRoot, options.Time), BootTimer.Now, options.Time, logs.CreateLogger<VolumeAgent>()) { Folders = Folders },
            SharedFolders.Host);
        Plugins = new InstalledPlugins(services, Path.Combine(options.DataRoot, "plugins"), options.ExecRoot, PluginUserAsync);
        plugins.Managed = Plugins.FindLocation;
        plugins.ManagedNames = Plugins.ListHttpPlugins;
        clusterVolumes = new(options, Containers, services, Plugins);
        Stop = new(new(OwnedVolumes, suspension, BootTimer.Now), new(options.Time, logs.CreateLogger<NodeAgent>()));
        Id = EngineId.LoadOrCreate(options.DataRoot);
        BuildRunner = new GuardedBuildRunner(
            new BuildStepRunner(services, Path.Combine(options.ExecRoot, "build")), runtime, images.Content.Space, options.Time);
        TaskLogs = new HostTaskLogs(Containers, LogArchive, events);
        ArchivedLogs = new HostArchivedLogs(LogArchive, Containers.Snapshots, services.Root);
        loops = new LoopSupervisor(options.Time, logs.CreateLogger<LoopSupervisor>(), Jitter)
        {
            Backoff = new Backoff { First = TimeSpan.FromMilliseconds(20), Max = TimeSpan.FromSeconds(2) },
        };
    }

    public EngineEvents Events { get; }
    public ContainerHost Containers { get; }
    public ImageStore Images { get; }
    public BuildService Builds { get; }
    public VolumeStore Volumes { get; }

    public FolderVolumes Folders { get; }
    public VolumeAgent OwnedVolumes { get; }
    public SharedFolderAccess SharedFolders { get; }
    public InstalledPlugins Plugins { get; }
    public ICsiController CsiController => new CsiController(clusterVolumes.Plugins);
    public INetworks Networks => networks;
    public NetworkProbeRunner NetworkProbes => new(Containers, networks.Prober);
    public PortConnector Ports => new(Containers, networks.Prober, options.Time);

    /// <summary>Null until the agent has started.</summary>
    public OneOffRunner? OneOffs { get; private set; }

    public IBuildRunner BuildRunner { get; }
    public AppArmorHost AppArmor { get; }
    public CdiRegistry Cdi { get; }

    /// <summary>The proxy's ports on this host.</summary>
    public ProxyPortAccess ProxyPorts => new(networks);
    public ClusterPortAccess ClusterPort => new(networks);
    internal FolderHolds FolderHolds => LazyInitializer.EnsureInitialized(ref field, () => new(OwnedVolumes, options.Time));
    public FloatingAddressAccess Floating => field ??= new(networks);

    /// <summary>The cgroup of the shim, the proxy and all containers.</summary>
    public string InstanceGroup => HostReader.CgroupRoot(options.CgroupParent, InstanceId.FromDataRoot(options.DataRoot));

    /// <summary>The faults of this host that its operator has to see.</summary>
    public NodeConditions Conditions { get; }

    /// <summary>Receives records of this data root that cannot be read.</summary>
    public CorruptRecordStore Unreadable { get; }

    public ITaskLogs TaskLogs { get; }
    public IArchivedLogs ArchivedLogs { get; }
    public TaskLogArchive LogArchive { get; }

    /// <summary>The engine's ID, as <c>info</c> shows it.</summary>
    public string Id { get; }

    /// <summary>The settings in force.</summary>
    public EngineSettings Settings => settings;

    internal RecordReserve Reserve { get; }

    /// <summary>Faults when a loop that owns state has failed. Does not complete otherwise.</summary>
    public Task Failed => loops.Failed;

    /// <summary>The names of the plugins that are drivers of networks and answer now.</summary>
    public async Task<IReadOnlyList<string>> NetworkPluginsAsync(CancellationToken stop) =>
        [.. (await plugins.ListAsync(Network.Drivers.NetworkPluginClient.Kind, stop)).Select(plugin => plugin.Name)];

    /// <summary>Puts new settings into effect. Transfers that have begun go on with the former ones.</summary>
    public void Use(EngineSettings next)
    {
        settings = next;
        Images.Registries.Use(next.Registries);
        Builds.Trimming.Wake();
    }

    /// <summary>The description of this host that its agent sends to the managers.</summary>
    public async Task<NodeDescription> DescribeAsync() => NodeFacts.WithVolumeDrivers(
        NodeFacts.WithGenericResources(
            (await SharedFolders.TryGlusterFsAsync())(
                NodeFacts.Describe(options.EngineVersion, settings.LabelValues, MachineFacts.Read().Memory)),
            settings.Offered(Cdi)),
        await VolumeDriversAsync()) with
    {
        UsedRanges = await UsedRangesAsync(), HostAddresses = await networks.ListOwnAddressesAsync(),
        TunnelKey = await networks.TunnelKeyAsync(),
        WireGuard = networks.WireGuard.Status, IsBehindNat = networks.WireGuard.IsBehindNat,
        CsiInfo = await clusterVolumes.Plugins.DescribeAsync(),
    };

    /// <inheritdoc cref="AttachedContainers.Enter"/>
    public void EnterCluster(IDispatcher dispatcher, NodeId node) => attached.Enter(dispatcher, node);

    /// <inheritdoc cref="AttachedContainers.Leave"/>
    public void LeaveCluster() => attached.Leave();

    /// <summary>Runs the node's agent until cancelled; the containers keep running. Returns if the host is a refused clone.</summary>
    public async Task RunAgentAsync(
        IDispatcher dispatcher, BootRecord boot, NodeImages images, VolumePeerConnect peers, IApiForwarding proxy, CancellationToken stop)
    {
        var log = logs.CreateLogger<NodeAgent>();
        var taskImages = CreateTaskImages(log, images.PullAsync);
        Images.Files.Fetch = (image, ends) => images.PullAsync(image, RegistryAuth.Anonymous, ends);
        OneOffs = new(new(Containers, taskImages, Volumes, OwnedVolumes, attached), new(options.Time, log));
        var agent = new NodeAgent(
            dispatcher, Executor(log, taskImages),
            new AgentOptions
            {
                Node = boot.Node, Boot = boot,
                Description = await DescribeAsync() with { PublishAddress = options.Defaults.HostAddress?.ToString() },
                PathMtu = networks.PathMtu,
                UsedRanges = UsedRangesAsync, HostAddresses = networks.ListOwnAddressesAsync,
                TunnelKey = networks.TunnelKey,
                WireGuard = networks.WireGuard, DeniedPorts = () => networks.Firewall.DeniedPorts,
                Labels = () => settings.LabelValues, FloatingAddresses = () => Floating.Reported, NeedsVrrp2 = () => Floating.NeedsVrrp2,
                GenericResources = () => settings.Offered(Cdi),
                VolumeDrivers = VolumeDriversAsync, TryGlusterFs = SharedFolders.TryGlusterFsAsync,
                Volumes = (OwnedVolumes, peers), VolumeInventory = new(Volumes, Containers, options.Time),
                CsiPlugins = clusterVolumes.Plugins.DescribeAsync,
                ClusterVolumes = clusterVolumes.CreateAgent(new(options.Time, log) { Jitter = Jitter }),
                Proxy = proxy,
                Stop = Stop, DiskQuotas = DiskQuotas,
                TaskCounters = Containers.Usage.ReadTaskCounters, Incidents = Incidents, FreeResources = ReadFreeResources,
                RecordsRoot = Path.Combine(agentRoot, "tasks"),
                Unreadable = Unreadable, LogMask = (logs as DaemonLoggers)?.Mask,
                Conditions = Conditions, ImageRepairs = new(images.Repair, Conditions, options.Time),
                Jitter = Jitter,
            },
            attached, new(options.Time, log));
        await agent.RunAsync(stop);
    }

    /// <summary>
    /// Leaves the cluster: removes every task's container and the cluster's networks and ports from this host. A step that fails is logged
    /// and the next one still runs, because a node that has only half left is worse than a leftover.
    /// </summary>
    public async Task RemoveTasksAsync(CancellationToken stop)
    {
        var log = logs.CreateLogger<NodeAgent>();
        var executor = Executor(log, CreateTaskImages(log, (image, _, _) => throw ImageException.NotFound(image))); // it starts no task
        var work = new LoopWork("leaving the cluster", options.Time, log);
        ClusterPort.SetBehindNat(false);
        DiskQuotas.Use([]);
        (string Operation, Func<Task> Do)[] steps =
        [
            ("removing published ports and service names", async () =>
            {
                var next = await VersionInForceAsync(stop) + 1;
                epoch.MoveTo(next);
                await networks.ApplyServicesAsync(new ServiceTable { Version = next }, stop);
            }),
            ("ending one-off commands", () => EndOneOffsAsync(stop)),
            ("removing tasks", () => executor.RemoveStraysAsync(new HashSet<TaskId>(), stop)),
            ("releasing owned volumes", () => OwnedVolumes.LeaveAsync(stop)),
            ("unmounting cluster volumes", () => clusterVolumes.UnmountAllAsync(stop)),
            ("disconnecting containers from the cluster's networks", () => Containers.LeaveClusterAsync(stop)),
            ("removing the tunnels to other nodes", () => networks.ApplyTunnelsAsync(TunnelTable.None, stop)),
            ("removing the rules about who may connect", () => networks.ApplyAccessAsync(AccessTable.Empty, stop)),
            ("forgetting networks", () => executor.EnsureNetworksAsync([], stop)),
            ("removing networks", () => executor.PruneNetworksAsync(stop)),
            ("deleting the logs of tasks", () => Task.Run(() => LogArchive.Remove(LogArchive.ListServices()), stop)),
            ("forgetting which images were deployed", () => Task.Run(Images.Content.Deployed.Clear, stop)),
            ("deleting task records", () =>
            {
                var records = Path.Combine(agentRoot, "tasks");
                if (Directory.Exists(records))
                    FileTree.Delete(records);
                return Task.CompletedTask;
            }),
        ];
        foreach (var (operation, step) in steps)
            await work.TryAsync(operation, step, stop);
    }

    /// <summary>Kills and removes the containers of one-off commands, and refuses new commands until the agent starts again.</summary>
    public Task EndOneOffsAsync(CancellationToken stop)
    {
        OneOffs?.Close();
        return OneOffRunner.RemoveAllAsync(Containers, new("one-off commands", options.Time, logs.CreateLogger<NodeAgent>()), stop);
    }

    /// <summary>Stops the loops. Containers and the shim keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        await loops.DisposeAsync();
        await Containers.DisposeAsync();
        await networks.DisposeAsync();
        plugins.Dispose();
        clusterVolumes.Dispose();
        if (shimLink is not null)
            await shimLink.DisposeAsync();
    }

    private Task<IReadOnlyList<string>> VolumeDriversAsync() => Volumes.DriversAsync(CancellationToken.None);

    private Task<string?> PluginUserAsync(string plugin) => PluginUsers.FindAsync(plugin, Plugins, clusterVolumes, Volumes, networks);

    private async Task<IReadOnlyList<UsedRange>> UsedRangesAsync() =>
        [.. (await networks.ListUsedRangesAsync()).Select(range => range.Describe())];

    private TaskImages CreateTaskImages(ILogger log, Func<string, RegistryAuth, CancellationToken, Task> pull) =>
        new(new(Images.Has, (pullRequest, stop) => pull(pullRequest.Image, pullRequest.Credentials, stop)), pulls, log)
        {
            Tags = new(Images.Registries.IsPulledTag, Images.Registries.RefreshAsync, log),
        };

    private ContainerTaskExecutor Executor(ILogger log, TaskImages images) => new(Containers, networks, images, epoch, log)
    {
        NodeHostname = Environment.MachineName, ClusterVolumes = clusterVolumes.Mounts, Reserve = Reserve, DiskQuotas = DiskQuotas,
        DescribeKill = SharedFolders.DescribeKill,
        Configure = network => HostNetworkList.Configure(network, options.DataRoot, Unreadable),
    };

    private async Task<ulong> VersionInForceAsync(CancellationToken stop) =>
        (await networks.ApplyServicesAsync(new ServiceTable { Version = 0 }, stop)).Version;

    private async Task RecoverAsync(CancellationToken stop)
    {
        var scratch = Path.Combine(options.ExecRoot, "build");
        var running = await Containers.RecoverAsync(stop);
        await new LoopWork("start", options.Time, logs.CreateLogger<WorkerHost>()).TryAsync(
            "linking the containers' layers for cAdvisor", () => Task.Run(() => DockerLayerIds.LinkMounts(options.DataRoot), stop), stop);
        OwnedVolumes.Recover(Unreadable);
        var sockets = new SocketMounts(Containers, options.ApiSockets, Conditions, logs.CreateLogger<WorkerHost>());
        if (sockets.ReplaceAll() is { IsEmpty: false } lost)
            loops.Start("lost sockets", token => sockets.ClearConditionsAsync(lost, options.Time, token), LoopFailurePolicy.Restart);
        await Images.ReleaseAllButAsync(Containers.Snapshots().Select(c => c.Id).ToHashSet(StringComparer.Ordinal), stop);
        if (Directory.Exists(scratch))
            FileTree.Delete(scratch);
        var report = await networks.RecoverAsync(running, stop);
        foreach (var failure in report.Failed)
            logs.CreateLogger<WorkerHost>().NotRecovered(failure);
        if (epoch.TryRead() is null)
            epoch.MoveTo(await VersionInForceAsync(stop) + 1);
        Conditions.Set(ConditionTypes.SettingsNotApplied, "default network", await DefaultNetwork.EnsureAsync(networks, options, stop));
        await Plugins.RecoverAsync(); // before the containers, which may need their volumes
        loops.Start("container exits", WatchAsync, LoopFailurePolicy.Restart);
        loops.Start("managed plugins", Plugins.WatchAsync, LoopFailurePolicy.Restart);
        loops.Start("host network", networks.WatchAsync, LoopFailurePolicy.Restart);
        loops.Start("host firewall", networks.Firewall.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("out of memory", Containers.WatchOutOfMemoryAsync, LoopFailurePolicy.Restart);
        loops.Start("eviction", new EvictionLoop(this, options.Time, logs.CreateLogger<WorkerHost>()).RunAsync, LoopFailurePolicy.Restart);
        var cache = new BuildCacheCleanup(this, options.Time, logs.CreateLogger<WorkerHost>());
        loops.Start("build cache", cache.RunAsync, LoopFailurePolicy.Restart);
        loops.Start("idle memory", token =>
            IdleMemoryTrimmer.RunForDaemonAsync(options.Time, token), LoopFailurePolicy.Restart);
        await Containers.ResumeAsync();
        await EndOneOffsAsync(stop); // their clients were connected to the last daemon
    }

    internal static double Jitter() => RandomNumberGenerator.GetInt32(1 << 20) / (double)(1 << 20);
}
