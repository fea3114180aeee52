using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Settings;
using Orchestrator.Worker.Agent.Disks;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Stopping;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Agent.Volumes.Csi;
using Orchestrator.Worker.Engine.Containers.Usage;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Worker.Agent;

/// <summary>The settings of a node's agent.</summary>
internal sealed record AgentOptions
{
    public required NodeId Node { get; init; }
    public required NodeDescription Description { get; init; }
    /// <summary>
    /// Lists the address ranges that the host itself uses now, so that the managers avoid them. Null: it uses none (the simulation).
    /// </summary>
    public Func<Task<IReadOnlyList<UsedRange>>>? UsedRanges { get; init; }

    /// <summary>See <see cref="NodeDescription.HostAddresses"/>.</summary>
    public Func<Task<IReadOnlyList<string>>>? HostAddresses { get; init; }

    /// <summary>See <see cref="NodeDescription.FloatingAddresses"/>.</summary>
    public Func<IReadOnlyList<Shared.Model.Networking.NodeFloatingAddress>>? FloatingAddresses { get; init; }

    /// <summary>See <see cref="NodeDescription.NeedsVrrp2"/>.</summary>
    public Func<bool>? NeedsVrrp2 { get; init; }

    /// <summary>See <see cref="NodeDescription.DeniedPorts"/>.</summary>
    public Func<IReadOnlyList<Shared.Model.Networking.DeniedPorts>>? DeniedPorts { get; init; }

    /// <summary>The host's key for encrypted tunnels now. Null: that of the description (the simulation).</summary>
    public TunnelPublicKey? TunnelKey { get; init; }

    /// <summary>The host's part in the cluster's encryption now. Null: that of the description (the simulation).</summary>
    public WireGuardReport? WireGuard { get; init; }

    /// <summary>The MTU of the host's narrowest path to another node.</summary>
    public PathMtuReport? PathMtu { get; init; }

    /// <summary>The engine's labels now. Null: those of the description (the simulation).</summary>
    public Func<IReadOnlyDictionary<string, string>>? Labels { get; init; }

    /// <summary>
    /// Lists the drivers that this host has for volumes now, so that the managers place tasks where their driver is. Null: they do not
    /// change.
    /// </summary>
    public Func<Task<IReadOnlyList<string>>>? VolumeDrivers { get; init; }

    /// <summary>Says whether the host has the programs for shared folders now. Null: that does not change.</summary>
    public Func<Task<Func<NodeDescription, NodeDescription>>>? TryGlusterFs { get; init; }

    /// <summary>The node's owned volumes, and the way to other nodes for their copies. Null: it has none (the simulation).</summary>
    public (VolumeAgent Agent, VolumePeerConnect Connect)? Volumes { get; init; }

    /// <summary>The node's other volumes. Null: it has none (the simulation).</summary>
    public VolumeInventory? VolumeInventory { get; init; }

    /// <summary>Lists the CSI plugins that this host has now. Null: those of the description (the simulation).</summary>
    public Func<Task<IReadOnlyList<NodeCsiInfo>>>? CsiPlugins { get; init; }

    /// <summary>Lists the generic resources and CDI devices that this host has now. Null: those of the description.</summary>
    public Func<IReadOnlyList<GenericResource>>? GenericResources { get; init; }

    /// <summary>Null: the host mounts no cluster volumes (the simulation).</summary>
    public ClusterVolumeAgent? ClusterVolumes { get; init; }

    /// <summary>Null: the node serves no routes (most simulations).</summary>
    public IApiForwarding? Proxy { get; init; }

    /// <summary>Reads the counters of the running tasks that the predicate chooses. Null: the node sends no samples of tasks.</summary>
    public Func<Func<TaskId, bool>, IReadOnlyDictionary<TaskId, TaskCounters>>? TaskCounters { get; init; }

    /// <summary>Reads the host's free memory and disk space. Null: the node reports no capacity (most simulations).</summary>
    public Func<FreeResources>? FreeResources { get; init; }

    /// <summary>Null: the node has no disk (the simulation).</summary>
    public DiskQuotaExchange? DiskQuotas { get; init; }

    /// <summary>Null: the node keeps no history (the simulation).</summary>
    public Tasks.TaskIncidents? Incidents { get; init; }

    /// <summary>Gets the stored values of the tasks. Null: the log hides none (the simulation).</summary>
    public HostMask? LogMask { get; init; }

    /// <summary>Null: the node has no image store (the simulation).</summary>
    public Execution.ImageRepairLoop? ImageRepairs { get; init; }

    /// <summary>Null: the node makes no planned stop (most simulations).</summary>
    public StopSequence? Stop { get; init; }

    public string Address { get; init; } = "";

    /// <summary>Null: the node is never taken for a clone (most simulations).</summary>
    public BootRecord? Boot { get; init; }

    /// <summary>The host's conditions, which the agent reports and adds to. Null: it reports none (the simulation).</summary>
    public NodeConditions? Conditions { get; init; }

    /// <summary>The directory of the agent's task records; null: it keeps none (the simulation).</summary>
    public string? RecordsRoot { get; init; }

    /// <summary>Receives records that cannot be read; null: they go into a directory below <see cref="RecordsRoot"/>.</summary>
    public CorruptRecordStore? Unreadable { get; init; }

    public Backoff Retry { get; init; } = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(5) };

    /// <summary>
    /// The delay before a new session. It is short because the agent asks all managers at once, and a node without a session soon counts as
    /// down.
    /// </summary>
    public Backoff Reconnect { get; init; } = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(1) };

    /// <summary>Returns random numbers in [0, 1).</summary>
    public required Func<double> Jitter { get; init; }

    /// <summary>The maximum number of containers that are created or started at the same time.</summary>
    public int MaxParallel
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = 16;

    /// <summary>
    /// The maximum time between the end of new connections to a task and its stop signal, while the connected clients have all their
    /// responses: one of them may be about to send another request. Only for the backends of ports, routes and virtual addresses.
    /// </summary>
    public TimeSpan IdleDrainTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// As <see cref="IdleDrainTimeout"/>, while a client waits for a response. A client that never gets one delays an update by this much
    /// for each task.
    /// </summary>
    public TimeSpan BusyDrainTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromSeconds(5);

    /// <summary>The minimum drain time, even if no client is connected: a connection may be on its way.</summary>
    public TimeSpan MinDrainDelay
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// As <see cref="MinDrainDelay"/>, for a task whose address clients get from a look-up of its service's name: they connect a moment
    /// later.
    /// </summary>
    public TimeSpan DnsDrainDelay
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The maximum time for which a started task without a health check gets no traffic while its program neither listens nor uses any CPU.
    /// If no program ever listens on a published port, this delays an update for each task.
    /// It is also the maximum time that a task waits for a further port after its program has opened one.
    /// </summary>
    public TimeSpan IdleListenTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// As <see cref="IdleListenTimeout"/>, for a program that keeps using CPU: large programs load their code for a minute, and longer on a
    /// busy host.
    /// </summary>
    public TimeSpan BusyListenTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMinutes(2);

    /// <summary>The time after which a program that has to listen fails its update. An idle one may be waiting for a database.</summary>
    public TimeSpan MustListenTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = LongWaits.FromSeconds(300);
}
