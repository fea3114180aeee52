using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Disks;
using Orchestrator.Runtime.Client;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Liveness;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Stopping;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A worker with the real agent, volume runners, leases and store on a folder.</summary>
internal sealed class SimulatedNode : IContainerAccess
{
    internal static readonly string[] Volumes = ["data", "log"];

    private readonly LivenessLab lab;
    private readonly VolumePeerConnect connect;
    private readonly ILogger log;
    private readonly LivingDisks living;
    private readonly FakeHost host;
    private readonly Dictionary<string, string[]> mounts = [];
    private CancellationTokenSource ends = new();
    private SimulatedShim shim;
    private Daemon daemon = null!;
    private DateTimeOffset bootedAt;

    /// <param name="address">Null: that of its number.</param>
    internal SimulatedNode(
        LivenessLab lab, int number, string root, LivingDisks living, VolumePeerConnect connect, ILogger log, string? address = null)
    {
        (Address, bootedAt, this.living) = (address ?? $"10.0.0.{number}", lab.Now, living);
        (this.lab, Number, Disk, this.connect, this.log) = (lab, number, root, connect, log);
        (host, shim) = (lab.Join(number), new(lab.Time));
        (host.Mounting, host.Disk) = (MountAsync, Device.UntilAwakeAsync);
        host.OnEnd = task => _ = ReleaseAsync(task.Value);
        Start();
    }

    internal int Number { get; }

    internal NodeId Id => LivenessLab.Id(Number);

    internal string Disk { get; }

    internal FailingDisk Device { get; } = new();

    internal string Address { get; set; }

    /// <summary>The leader has refused this host as a clone.</summary>
    internal bool IsRefused => daemon.AgentRun.IsCompletedSuccessfully;

    /// <summary>The daemon has noticed that the node has gone back in time.</summary>
    internal bool WentBack => daemon.Agent.Services.Conditions.Current.Any(condition => condition.Type == ConditionTypes.NodeWentBack);

    internal bool HasDaemon => !ends.IsCancellationRequested;

    /// <summary>It never starts again.</summary>
    internal bool IsDead { get; private set; }

    internal int Writers => host.Running.Count(task => !shim.IsFrozen(task.Value));

    internal bool IsFrozen => Writers < host.Running.Count;

    /// <summary>The volumes that the daemon shows as frozen.</summary>
    internal List<string> FrozenVolumes => [.. Volumes.Where(volume => daemon.Store.IsAnyFrozen([volume]))];

    private string SuspensionFile => $"{Disk}.unfenced";

    internal string DataOf(string volume) => daemon.Store.MountpointOf(volume);

    /// <summary>Null: the node has no standby copy of the volume.</summary>
    internal string? ReplicaOf(string volume) =>
        daemon.Agent.Runners.FirstOrDefault(runner => runner.Context.Name == volume)?.Context.Folder.OpenedCopy
            is { Mark: not null } copy ? copy.Folder.Data : null;

    internal bool Writes(string volume) => host.Running.Any(task => mounts[task.Value].Contains(volume) && !shim.IsFrozen(task.Value));

    internal int CountFreezes(string volume) => shim.Freezes.Count(container => mounts[container].Contains(volume));

    internal Task RemoveVolumeAsync(string name) => daemon.Store.RemoveUnusedAsync(new RemovalOrder(name), CancellationToken.None);

    internal async Task ServeAsync(NodeId caller, Stream stream)
    {
        await using (stream)
            await daemon.Agent.ServeAsync(caller, stream, ends.Token);
    }

    internal void Start() => lab.Act(() =>
    {
        Assert.False(IsDead, "a dead node starts");
        living.Add(Disk);
        var store = new VolumeStore(new()
        {
            Root = $"{Disk}/volumes", Time = lab.Time, Log = NullLogger<VolumeStore>.Instance,
            Scheduler = TaskScheduler.FromCurrentSynchronizationContext(),
        });
        store.Recover([.. host.Running.Select(task => new RecoveredVolumeUser(task.Value, Running: true, mounts[task.Value]))]);
        var suspension = new LeaseSuspension(SuspensionFile, lease => new FreezerShimClient(shim).SetLeaseAsync(lease, default));
        var conditions = new NodeConditions(lab.Time);
        var agent = new VolumeAgent(new(
            store, this, new(shim) { Suspension = suspension }, conditions, $"{Disk}/state", new(Disk, lab.Time), shim.BootTime,
            lab.Time, log) { Engine = new SimulatedCopyEngine(lab.Time, Device) });
        agent.Recover(new($"{Disk}/corrupt", log));
        var stop = new StopSequence(new(agent, suspension, shim.BootTime), new(lab.Time, log));
        Directory.CreateDirectory(Disk);
        ends = new();
        var token = ends.Token;
        var monitor = new DiskMonitor(new(Id.Value, $"{DiskUses.DataRoot},{DiskUses.Volumes}"), conditions, new(lab.Time, log))
        {
            Check = _ => Device.CheckAsync(token), IsAwaited = () => false, OnStall = () => null,
            CanRead = () => Device.CanReadAsync(token), WhileFrozen = agent.SendLastCopiesAsync,
        };
        var running = lab.AgentOf(Number, host, plain => plain with
        {
            Address = $"{Address}:2377", Volumes = (agent, connect), Stop = stop, RecordsRoot = $"{Disk}/tasks", Conditions = conditions,
            Boot = new(Id, $"{Disk}/generation", $"{bootedAt.Ticks}", () => Address),
        }).RunAsync(ends.Token);
        daemon = new(store, agent, stop, running, Task.WhenAll(running, monitor.RunAsync(token)));
    });

    /// <summary>The containers and the shim stay.</summary>
    internal void KillDaemon()
    {
        lab.Act(() =>
        {
            living.Remove(Disk);
            ends.Cancel();
        });
        lab.Until(_ => daemon.Running.IsCompleted, TimeSpan.FromSeconds(1), "the agent has ended");
    }

    internal void StopDaemon()
    {
        lab.Complete(daemon.Stop.PrepareDaemonStopAsync);
        KillDaemon();
    }

    internal void PowerOff()
    {
        KillDaemon();
        lab.Act(() => host.Running.ToList().ForEach(task => host.Exit(task, 137)));
        lab.Act(Device.Repair);
        File.Delete(SuspensionFile);
        (shim, bootedAt) = (new(lab.Time), lab.Now);
    }

    internal void Die()
    {
        PowerOff();
        Directory.Delete(Disk, recursive: true);
        IsDead = true;
    }

    internal void ShutDown()
    {
        lab.Complete(PrepareShutdownAsync);
        PowerOff();
    }

    /// <summary>The power may go when this has ended.</summary>
    internal async Task PrepareShutdownAsync()
    {
        await daemon.Stop.HandOverForShutdownAsync(default);
        await daemon.Stop.StopTasksAsync(default);
        Assert.True(host.Running.Count == 0 || !Device.Works, "a task has outlasted the shutdown");
    }

    public ContainerSnapshot? TryFind(string id) => null;

    public Task<ExecResult> ExecAsync(string id, IReadOnlyList<string> command, Func<Stream, Task>? readOutput, CancellationToken stop) =>
        throw new NotSupportedException();

    public async Task KillAsync(string id, CancellationToken stop)
    {
        await Device.UntilAwakeAsync(stop);
        if (host.Running.Contains(new(id)))
            host.Exit(new(id), 137);
    }

    private Task ReleaseAsync(string container) => daemon.Store.ReleaseAsync(mounts.GetValueOrDefault(container, []), container);

    private async Task MountAsync(TaskAssignment task)
    {
        try
        {
            foreach (var name in mounts[task.Task.Id.Value] = [.. VolumeWriters.MountedBy(task).Select(mount => mount.Name)])
            {
                await daemon.Store.HoldAsync(new() { Name = name }, task.Task.Id.Value, default);
                await daemon.Store.MountAsync(name, task.Task.Id.Value, new($"/{name}", ReadOnly: false), fill: null);
            }
        }
        catch (VolumeException)
        {
            await ReleaseAsync(task.Task.Id.Value);
            throw;
        }
    }

    private sealed record Daemon(VolumeStore Store, VolumeAgent Agent, StopSequence Stop, Task AgentRun, Task Running);
}
