using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>
/// A manager and three <see cref="SimulatedNode"/>s with a database that appends each write to its two volumes. Every write checks that
/// there is one writer, that the volumes are of one instant, and that the cluster knows no newer copy.
/// A task that waits for its disk counts as a writer unless it is frozen.
/// </summary>
internal sealed class DatabaseLab : ILogger, IDisposable
{
    internal const string CloneAddress = "10.0.0.99";

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(700);

    /// <summary>In memory if possible, because the nodes sync every change.</summary>
    private readonly string root = Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"orch-{Guid.NewGuid():N}");
    private readonly LivingDisks living = new();
    private readonly List<(int Number, ulong Epoch)> primaryWrites = [];
    private readonly ServiceId service;
    private SimulatedNode? clone;
    private bool hasRolledBack;
    private Exception? broken;
    private int writes;

    /// <param name="shape">If given, the managers are such nodes too, and run the database unless there are two workers.</param>
    internal DatabaseLab(ulong seed, int copies, (int Managers, int Workers)? shape = null)
    {
        var (managers, workers) = shape ?? (1, 3);
        (Random, Lab) = (new(~seed), new(seed, managers, nodes: managers, runsAgents: shape is null));
        foreach (var number in shape is null ? Enumerable.Range(2, workers) : Enumerable.Range(1, managers + workers))
            AddNode(number);
        service = Lab.Create(new()
        {
            Name = "db", Mode = new() { Replicated = new() { Replicas = 1 } },
            TaskTemplate = new()
            {
                ContainerSpec = CreateContainer(copies, failoverAfter: null),
                Placement = new() { Constraints = workers > 1 ? ["node.role==worker"] : [] },
            },
        });
        Lab.Time.CreateTimer(_ => Write(), null, WriteInterval, WriteInterval);
    }

    internal SeededRandom Random { get; }

    internal LivenessLab Lab { get; }

    internal List<SimulatedNode> Nodes { get; } = [];

    /// <summary>These nodes reach no other worker.</summary>
    internal HashSet<NodeId> Isolated { get; } = [];

    /// <summary>The operations, and the nodes' log.</summary>
    internal List<string> History { get; } = [];

    /// <summary>The time of each write, by its number.</summary>
    internal Dictionary<int, DateTimeOffset> WriteTimes { get; } = [];

    /// <summary>Nothing has failed, so the running task has every write and is never frozen.</summary>
    internal bool IsFaultless { get; set; } = true;

    /// <summary>A primary may lose both sources of its lease without a warning.</summary>
    internal bool MayFreeze { get; set; }

    /// <summary>The database makes no writes.</summary>
    internal bool IsIdle { get; set; }

    /// <summary>Restored managers may give a volume a second primary while its nodes are away.</summary>
    internal bool MayFork { get; set; }

    internal OwnedVolume Volume => Lab.State.Volumes["data"];

    internal SimulatedNode Primary => Nodes.Single(node => node.Id == Volume.Primary);

    internal bool IsAtRest => Lab.State.Volumes.Count > 0 && Primary.Writers == 1 && Lab.State.Volumes.Values.All(volume =>
        !volume.IsChanging && volume.StandbyTimes().Count(at => Lab.Now - at < 2 * volume.Policy.Every) == volume.Policy.Copies);

    internal void AddNode(int number) => Nodes.Add(
        new(Lab, number, $"{root}/disks/{number}", living, (to, _, stop) => ConnectAsync(LivenessLab.Id(number), to, stop), this));

    internal void Note(string text) => History.Add($"{Lab.Now:mm:ss.fff} {text}");

    /// <summary>Draws one of the operations, and runs it.</summary>
    internal void RunOne(SimulatedNode node, (string Name, Action Run)[] operations)
    {
        var (name, run) = operations[Random.Below(operations.Length)];
        Note($"{name}: {node.Id}; epoch {Volume.Epoch} on {Volume.Primary}, standbys {string.Join(' ', Volume.Standbys)}");
        run();
    }

    /// <summary>Adds the seed and the history to a failure of the run.</summary>
    internal void Explain(ulong seed, Action run)
    {
        try
        {
            run();
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}\n{Describe()}", failure);
        }
    }

    /// <summary>The rest of the day is less than a minute, so the next faults meet the work that is due after a day.</summary>
    internal void SkipNearlyADay()
    {
        Note("nearly a day passes");
        Lab.Skip(TimeSpan.FromDays(1) - TimeSpan.FromSeconds(Random.Below(45)));
    }

    internal void Rest() => Lab.Until(_ => IsAtRest, TimeSpan.FromMinutes(15), "the database runs and has its copies");

    /// <param name="after">Null: the default.</param>
    internal void SetFailoverAfter(string? after) => Update(CreateContainer(Volume.Policy.Copies, after));

    internal void SetManualFailover() => Update(CreateContainer(Volume.Policy.Copies, FailoverPolicy.Manual));

    internal void SetCopies(int copies) => Update(CreateContainer(copies, failoverAfter: null));

    internal void RollBack()
    {
        var stored = Lab.State.Services[service];
        Lab.Do(now => new UpdateService(service, stored.Version.Index, stored.Spec, Rollback: true) { At = now });
    }

    /// <inheritdoc cref="LivingDisks"/>
    internal void CheckDisks() => living.Check();

    internal string Describe() => string.Join('\n', History.DistinctBy(line => line[9..]).TakeLast(80)
        .Concat(
            Lab.State.Volumes.Values.SelectMany(volume => VolumeProblems.List(Lab.State, volume, Lab.Now), (_, problem) => problem.Line))
        .Concat(Lab.State.Tasks.Scan().Where(t => !t.IsGone).Select(t => $"{t.NodeId} {t.Status.State}/{t.DesiredState} {t.Status.Err}")));

    internal void SnapshotDisk(SimulatedNode node) => Replace($"{root}/snapshots/{node.Number}", node.Disk);

    /// <summary>The writes that only this disk had are not orch's loss.</summary>
    internal void RollBackDisk(SimulatedNode node)
    {
        RollBackDiskAndWait(node);
        node.Start();
    }

    /// <summary>The same, but the node stays off.</summary>
    internal void RollBackDiskAndWait(SimulatedNode node)
    {
        hasRolledBack = true;
        node.PowerOff();
        Replace(node.Disk, $"{root}/snapshots/{node.Number}");
        var stored = Nodes.SelectMany(other => Rows.FindAll(other.Disk)).ToHashSet();
        primaryWrites.RemoveAll(write => !stored.Contains(("data", $"{write.Number}")));
    }

    /// <summary>Boots the snapshot of the node's disk beside the node. Every write checks that it runs no task and calls no node.</summary>
    internal SimulatedNode BootClone(SimulatedNode node)
    {
        clone?.PowerOff();
        Replace($"{root}/clone", $"{root}/snapshots/{node.Number}");
        return clone = new(Lab, node.Number, $"{root}/clone", new(), Refuse, this, CloneAddress);

        Task<Stream> Refuse(NodeId to, string address, CancellationToken stop) =>
            throw (broken = new InvalidOperationException($"the clone calls {to}"));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    /// <summary>The loops log a failed assertion and go on, so the next write throws it.</summary>
    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        Note($"  {formatter(state, exception)} {exception?.Message}");
        if (exception is InvalidOperationException or NullReferenceException || History[^1].Contains("invariant broken"))
            broken ??= new InvalidOperationException(History[^1], exception);
    }

    private static ContainerSpec CreateContainer(int copies, string? failoverAfter)
    {
        var labels = new Dictionary<string, string> { [VolumeLabels.Copies] = $"{copies}", [VolumeLabels.Every] = "5s" };
        if (copies == 0)
            labels[VolumeLabels.Data] = "follow"; // copies imply it
        if (failoverAfter is not null)
            labels[failoverAfter == FailoverPolicy.Manual ? VolumeLabels.Failover : VolumeLabels.FailoverAfter] = failoverAfter;
        var mounts = SimulatedNode.Volumes.Select(name =>
            new Mount { Type = "volume", Source = name, Target = $"/{name}", VolumeOptions = new() { Labels = labels } });
        return new() { Image = "db:1", Mounts = [.. mounts] };
    }

    private static void Replace(string target, string source)
    {
        if (Directory.Exists(target))
            Directory.Delete(target, recursive: true);
        Directory.CreateDirectory(target);
        foreach (var folder in Directory.GetDirectories(source))
            Replace(Path.Combine(target, Path.GetFileName(folder)), folder);
        foreach (var file in Directory.GetFiles(source))
            File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
    }

    private void Update(ContainerSpec container)
    {
        var stored = Lab.State.Services[service];
        var template = stored.Spec.TaskTemplate with { ContainerSpec = container };
        Lab.Do(now => new UpdateService(service, stored.Version.Index, stored.Spec with { TaskTemplate = template }) { At = now });
    }

    private void Write()
    {
        if (broken is not null)
            throw broken;
        Assert.True(MayFork || Nodes.Sum(node => node.Writers) <= 1, "two tasks write");
        Assert.False(clone is { Writers: > 0 }, "the clone runs a task");
        Assert.False(!MayFork && !hasRolledBack && Nodes.Exists(node => node.WentBack), "a node is taken for one that has gone back");
        Assert.False(IsFaultless && !MayFreeze && Nodes.Exists(node => node.IsFrozen), "a planned step has frozen the task");
        foreach (var node in Nodes.Where(node => node.Writers > 0 && node.Device.Works && !IsIdle))
        {
            var rows = SimulatedNode.Volumes.Select(volume => Rows.Read(node.DataOf(volume))).Distinct().ToList();
            Assert.True(rows.Count == 1, $"the volumes on {node.Id} are of different instants");
            Assert.False(IsFaultless && rows[0].AsSpan().Count(' ') != writes, $"the task on {node.Id} lacks a write");
            WriteTimes[++writes] = Lab.Now;
            if (!MayFork && Lab.State.Volumes.GetValueOrDefault("data") is { } record && record.Primary == node.Id)
                CheckNoNewerCopy(record, rows[0]);
            foreach (var volume in SimulatedNode.Volumes)
            {
                Rows.Write(node.DataOf(volume), $"{rows[0]}{writes} ");
                living.NoteWrite(node.Disk, volume, writes);
            }
        }
    }

    private void CheckNoNewerCopy(OwnedVolume record, string rows)
    {
        var copied = record.Status.Standbys.Where(copy => copy.Epoch == record.Epoch).Max(copy => copy.SnapshotTime);
        var (last, _) = primaryWrites.FindLast(write => write.Epoch == record.Epoch && WriteTimes[write.Number] < copied);
        Assert.True(last == 0 || rows.Split(' ').Contains($"{last}"), $"the task lacks write {last}, which a standby is known to have");
        primaryWrites.Add((writes, record.Epoch));
    }

    private async Task<Stream> ConnectAsync(NodeId from, NodeId to, CancellationToken stop)
    {
        var server = Nodes.Single(node => node.Id == to);
        bool IsCut() => Isolated.Contains(from) || Isolated.Contains(to) || !server.HasDaemon;
        await Task.Delay(TimeSpan.FromMilliseconds(IsCut() ? 3000 : 2), Lab.Time, stop);
        var stream = IsCut() ? throw new IOException("no route to host") : new SimulatedStream(IsCut, Lab.Time, Random);
        _ = server.ServeAsync(from, stream.Accept());
        return stream;
    }
}
