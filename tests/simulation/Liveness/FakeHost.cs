using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Usage;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Network;
using Network = Orchestrator.Shared.Model.Network;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>
/// A fake host under a real agent: containers take their time to be created, started and stopped, and every action is recorded.
/// </summary>
internal sealed class FakeHost : ITaskExecutor
{
    /// <summary>The port that the program of a routed task opens.</summary>
    internal const int RoutedPort = 3000;

    private readonly VirtualTime time;
    private readonly SeededRandom random;
    private readonly TaskImages images;
    private readonly Dictionary<TaskId, TaskCompletionSource<int>> running = [];
    private readonly Dictionary<TaskId, int> ended = [];
    private readonly Dictionary<TaskId, ServiceTask> started = [];
    private readonly Dictionary<TaskId, (DateTimeOffset At, long Nanoseconds)> cpuTimes = [];

    internal FakeHost(VirtualTime time, SeededRandom random)
    {
        (this.time, this.random, Proxy) = (time, random, new(time));
        Pulls = new(time, () => random.Below(1000) / 1000.0);
        images = new(new(image => Registry is null || Images.Contains(image), AskRegistryAsync), Pulls, NullLogger.Instance);
    }

    internal PullBackoff Pulls { get; }

    internal SimulatedProxy Proxy { get; }

    /// <summary>Answers for the registry of all images; null: every image is here.</summary>
    internal Func<string, ImageException?>? Registry { get; set; }

    /// <summary>The images that are here.</summary>
    internal HashSet<string> Images { get; } = new(StringComparer.Ordinal);

    /// <summary>The time and image of each request to the registry.</summary>
    internal List<(DateTimeOffset At, string Image)> RegistryRequests { get; } = [];

    /// <summary>The recorded actions, in order.</summary>
    internal List<(DateTimeOffset At, string What, TaskId Task)> History { get; } = [];

    /// <summary>The table in force.</summary>
    internal EndpointTable? Endpoints { get; private set; }

    /// <summary>The delay until a table is in force; null: for ever.</summary>
    internal TimeSpan? Lag { get; set; } = TimeSpan.Zero;

    /// <summary>The host's own routes and networks.</summary>
    internal IReadOnlyList<UsedRange> UsedRanges { get; set; } = [];

    /// <summary>Called when a container gets its stop signal.</summary>
    internal Action<TaskId> OnStop { get; set; } = _ => { };

    /// <summary>Called before a container starts.</summary>
    internal Func<TaskAssignment, Task> Mounting { get; set; } = _ => Task.CompletedTask;

    /// <summary>Awaited by the steps that write to the disk.</summary>
    internal Func<CancellationToken, Task> Disk { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called when a container has ended in any way.</summary>
    internal Action<TaskId> OnEnd { get; set; } = _ => { };

    internal Func<ClientActivity> Clients { get; set; } = () => ClientActivity.None;

    /// <summary>The CPUs that each running task uses now.</summary>
    internal Func<double> Cpus { get; set; } = () => 0;

    /// <summary>The memory that programs outside the cluster leave.</summary>
    internal long MemoryBytes { get; set; } = 1000 << 20;

    internal Func<ServiceTask, long> MemoryOf { get; set; } = _ => 0;

    internal IReadOnlyCollection<TaskId> Running => running.Keys;

    internal int Starts(TaskId task) => History.Count(s => s.What == "start" && s.Task == task);

    internal FreeResources ReadFree() => new(MemoryBytes - running.Keys.Sum(task => MemoryOf(started[task])), 1L << 30, 1 << 20);

    internal IReadOnlyDictionary<TaskId, TaskCounters> ReadTaskCounters(Func<TaskId, bool> isWanted) =>
        running.Keys.Where(isWanted).ToDictionary(task => task, task =>
        {
            var (at, spent) = cpuTimes.GetValueOrDefault(task, (time.GetUtcNow(), 0));
            cpuTimes[task] = (time.GetUtcNow(), spent + (long)((time.GetUtcNow() - at).TotalNanoseconds * Cpus()));
            return new TaskCounters(started[task].ServiceId, cpuTimes[task].Nanoseconds, 0) { OwnMemoryBytes = MemoryOf(started[task]) };
        });

    internal void Exit(TaskId task, int code)
    {
        if (!running.Remove(task, out var ends))
            throw new InvalidOperationException($"{task} does not run");
        ended[task] = code;
        Record("exit", task);
        OnEnd(task);
        ends.SetResult(code);
    }

    public Task ApplyOverlayAsync(OverlayTable table, CancellationToken stop) => Task.CompletedTask;

    public Task ResetConnectionsAsync(IReadOnlyList<RemoteEndpoint> lost, CancellationToken stop) => Task.CompletedTask;

    public Task EnsureNetworksAsync(IReadOnlyList<Network> networks, CancellationToken stop) => Task.CompletedTask;

    public Task ApplyAccessAsync(AccessTable table, CancellationToken stop) => Task.CompletedTask;

    public async Task ApplyEndpointsAsync(EndpointTable table, CancellationToken stop)
    {
        if (Lag != TimeSpan.Zero)
            await Task.Delay(Lag ?? Timeout.InfiniteTimeSpan, time, stop);
        Endpoints = table;
        Record("endpoints", default);
    }

    public void UsePayloads(NodePayloads payloads)
    {
    }

    public Task RestoreFilesAsync(TaskAssignment task, CancellationToken stop) => Task.CompletedTask;

    public Task FetchImageAsync(TaskAssignment task, Func<ImageWait?, ValueTask> report, CancellationToken stop) =>
        images.Has(task.Task) ? Task.CompletedTask : images.FetchAsync(task.Task, () => RegistryAuth.Anonymous, report, stop);

    public void UseAssignment(TaskAssignment task)
    {
    }

    public void EndClaim(TaskAssignment task)
    {
        // Nobody prunes in the simulation.
    }

    public Task PrepareAsync(TaskAssignment task, CancellationToken stop) => PauseAsync(50, stop);

    public async Task<TaskStart> StartAsync(TaskAssignment task, CancellationToken stop)
    {
        await PauseAsync(200, stop);
        var earlier = running.ContainsKey(task.Task.Id) || ended.ContainsKey(task.Task.Id);
        if (!earlier)
        {
            await Mounting(task);
            running.Add(task.Task.Id, new());
            started[task.Task.Id] = task.Task;
            Record("start", task.Task.Id);
        }

        return new(new() { ContainerId = task.Task.Id.Value }, earlier, time.GetUtcNow());
    }

    public async Task<ExecResult?> RunHookAsync(TaskAssignment task, LifecycleHook hook, CancellationToken stop)
    {
        await PauseAsync(200, stop);
        return running.ContainsKey(task.Task.Id) ? new(0, "") : null;
    }

    public async Task<TaskExit> WaitAsync(TaskAssignment task, CancellationToken stop)
    {
        var id = task.Task.Id;
        var code = ended.TryGetValue(id, out var known)
            ? known
            : running.TryGetValue(id, out var ends) ? await ends.Task.WaitAsync(stop) : 0;
        return new() { Container = new() { ContainerId = id.Value, ExitCode = code } };
    }

    public Task RetireAsync(TaskAssignment task, CancellationToken stop) => Task.CompletedTask;

    public Task WaitForStartAsync(TaskAssignment task, CancellationToken stop) =>
        throw new InvalidOperationException("no tool stops a container in the simulation");

    public async IAsyncEnumerable<TaskHealth> WatchHealthAsync(TaskAssignment task, [EnumeratorCancellation] CancellationToken stop)
    {
        yield return TaskHealth.Unchecked;
        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
    }

    /// <summary>The end of a metric's command in a task; null: it hangs.</summary>
    internal Func<ServiceTask, MetricOutput?> Metric { get; set; } = _ => new(0, "0", "");

    public async Task<MetricOutput> RunMetricAsync(TaskAssignment task, IReadOnlyList<string> command, CancellationToken stop)
    {
        var end = Metric(task.Task);
        await Task.Delay(end is null ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(20), time, stop);
        return end!;
    }

    public Task<ProbeResult?> ProbeAsync(TaskAssignment task, HealthConfig check, CancellationToken stop) =>
        Task.FromResult(running.ContainsKey(task.Task.Id) ? new ProbeResult(null) : null);

    public Task<ImmutableHashSet<ContainerPort>> ReadLocalOnlyPortsAsync(TaskAssignment task, CancellationToken stop) =>
        Task.FromResult(ImmutableHashSet<ContainerPort>.Empty);

    /// <summary>Every program listens on all that is published.</summary>
    public Task<ImmutableHashSet<ContainerPort>?> ReadListeningPortsAsync(TaskAssignment task, CancellationToken stop) => Task.FromResult(
        running.ContainsKey(task.Task.Id)
            ? (Endpoints?.Ports ?? []).Select(p => p.TargetPort).Concat(task.RoutePorts is null ? [] : [RoutedPort])
                .Select(port => new ContainerPort(PortProtocol.Tcp, port)).ToImmutableHashSet()
            : null);

    public Task<TimeSpan> ReadCpuTimeAsync(TaskAssignment task, CancellationToken stop) => Task.FromResult(TimeSpan.Zero);

    public Task<ImmutableHashSet<ContainerPort>> ReadSiblingPortsAsync(TaskAssignment task, CancellationToken stop) =>
        Task.FromResult(ImmutableHashSet<ContainerPort>.Empty);

    public Task<ClientActivity> ReadClientsAsync(TaskAssignment task, CancellationToken stop) => Task.FromResult(Clients());

    public async Task<TaskContainerStatus?> StopAsync(TaskAssignment task, TimeSpan grace, CancellationToken stop)
    {
        Record("stop", task.Task.Id);
        OnStop(task.Task.Id);
        await PauseAsync(300, stop);
        if (running.Remove(task.Task.Id, out var ends))
        {
            ended[task.Task.Id] = 143;
            OnEnd(task.Task.Id);
            ends.SetResult(143);
        }

        return new() { ContainerId = task.Task.Id.Value, ExitCode = 143 };
    }

    public Task RemoveAsync(TaskAssignment task, CancellationToken stop)
    {
        if (running.Remove(task.Task.Id, out var ends))
            ends.SetResult(137);
        OnEnd(task.Task.Id);
        Record("remove", task.Task.Id);
        return Task.CompletedTask;
    }

    public Task RemoveStraysAsync(IReadOnlySet<TaskId> known, CancellationToken stop) =>
        running.Keys.Any(t => !known.Contains(t))
            ? throw new InvalidOperationException("a container runs that the agent does not know")
            : Task.CompletedTask;

    public Task PruneNetworksAsync(CancellationToken stop) => Disk(stop);

    private async Task AskRegistryAsync(TaskPullRequest request, CancellationToken stop)
    {
        RegistryRequests.Add((time.GetUtcNow(), request.Image));
        await PauseAsync(300, stop);
        if (Registry!(request.Image) is { } refusal)
            throw refusal;
        Images.Add(request.Image);
    }

    private async Task PauseAsync(int max, CancellationToken stop)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1 + random.Below(max)), time, stop);
        await Disk(stop);
    }

    private void Record(string what, TaskId task) => History.Add((time.GetUtcNow(), what, task));
}
