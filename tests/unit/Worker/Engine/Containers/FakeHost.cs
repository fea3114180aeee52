using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>A host whose kernel is a list: containers over fakes in a directory of their own.</summary>
internal sealed class FakeHost : IAsyncDisposable
{
    private readonly CancellationTokenSource ends = new();
    private Task watching = Task.CompletedTask;

    /// <param name="root">Of an earlier host.</param>
    /// <param name="runtime">The same.</param>
    /// <param name="wrap">Wraps the services that containers depend on.</param>
    internal FakeHost(string? root = null, FakeRuntime? runtime = null, Func<ContainerServices, ContainerServices>? wrap = null)
    {
        Root = root ?? Directory.CreateTempSubdirectory("orch-unit-").FullName;
        Runtime = runtime ?? new FakeRuntime();
        Events = new EngineEvents(TimeProvider.System);
        var services = new ContainerServices
        {
            Runtime = Runtime,
            Networks = Networks,
            Cluster = Cluster,
            Images = Images,
            Volumes = new VolumeStore(
                new VolumeStoreOptions
                {
                    Root = Path.Combine(Root, "volumes"), Time = TimeProvider.System, Log = NullLogger<VolumeStore>.Instance,
                }),
            Events = Events,
            Facts = Facts,
            Root = Path.Combine(Root, "containers"),
            MemoryRoot = Path.Combine(Root, "files"),
            Unreadable = new CorruptRecordStore(CorruptRecordStore.FolderOf(Root), Log),
            Time = TimeProvider.System,
            Log = Log,
        };
        Containers = new ContainerHost(wrap?.Invoke(services) ?? services);
    }

    internal static HostFacts Facts { get; } = new() { Cpus = 2, Hostname = "box", CgroupParent = "/orch-test" };

    internal RecordingLogger<ContainerHost> Log { get; } = new();
    internal string Root { get; }
    internal FakeRuntime Runtime { get; }
    internal FakeNetworks Networks { get; } = new();
    internal FakeCluster Cluster { get; } = new();
    internal FakeImages Images { get; } = new();
    internal EngineEvents Events { get; }
    internal ContainerHost Containers { get; }

    internal async Task<FakeHost> StartAsync()
    {
        await Containers.RecoverAsync(CancellationToken.None);
        await Containers.ResumeAsync();
        watching = Containers.WatchExitsAsync(ends.Token);
        return this;
    }

    /// <summary>Waits by condition; the deadline is only there so that a broken test ends.</summary>
    internal static async Task UntilAsync(Func<bool> condition, string what)
    {
        using var deadline = new CancellationTokenSource(TestTimeout.Default);
        while (!condition())
        {
            Assert.False(deadline.IsCancellationRequested, $"waited in vain until {what}");
            await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System);
        }
    }

    /// <summary>The daemon goes away; the runtime and the disk stay.</summary>
    internal async Task StopDaemonAsync()
    {
        await ends.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Containers.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopDaemonAsync();
        Directory.Delete(Root, recursive: true);
        ends.Dispose();
    }
}

internal sealed partial class FakeRuntime : IRuntime
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, ContainerRecord> containers = [];
    private readonly List<Channel<ContainerExit>> watchers = [];
    private int nextPid = 100;

    internal ConcurrentDictionary<string, LaunchRequest> Requests { get; } = new();
    internal ConcurrentQueue<(string Id, int Signal)> Signals { get; } = new();

    /// <summary>Signals that do not end a container.</summary>
    internal HashSet<int> Ignored { get; } = [];

    internal Action OnSignal { get; set; } = () => { };

    internal Action OnDelete { get; set; } = () => { };
    internal Action OnStart { get; set; } = () => { };

    internal RuntimeException? Refusal { get; set; }

    public Task<StartedContainer> StartAsync(LaunchRequest request, CancellationToken stop)
    {
        OnStart();
        if (Refusal is not null)
            throw Refusal;
        lock (guard)
        {
            Assert.False(containers.ContainsKey(request.Id), $"{request.Id} was not deleted before it was started again");
            Requests[request.Id] = request;
            var started = new StartedContainer(request.Id, ++nextPid, TimeProvider.System.GetUtcNow());
            containers[request.Id] = new ContainerRecord(request.Id, started.Pid, started.StartedAt, null);
            return Task.FromResult(started);
        }
    }

    public Task SignalAsync(string id, int signal, CancellationToken stop)
    {
        Signals.Enqueue((id, signal));
        OnSignal();
        lock (guard)
        {
            if (!containers.ContainsKey(id))
                throw new RuntimeException($"There is no container {id}.");
        }

        if (!Ignored.Contains(signal))
            Exit(id, 128 + signal);
        return Task.CompletedTask;
    }

    public Task DeleteAsync(string id, CancellationToken stop)
    {
        OnDelete();
        lock (guard)
            containers.Remove(id);
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<ContainerRecord>> ListAsync(CancellationToken stop)
    {
        lock (guard)
            return Task.FromResult<IReadOnlyList<ContainerRecord>>([.. containers.Values]);
    }

    public async IAsyncEnumerable<ContainerExit> WatchExitsAsync([EnumeratorCancellation] CancellationToken stop)
    {
        var mine = Channel.CreateUnbounded<ContainerExit>();
        lock (guard)
        {
            foreach (var exit in containers.Values.Select(c => c.Exit).OfType<ContainerExit>())
                mine.Writer.TryWrite(exit);
            watchers.Add(mine);
        }

        await foreach (var exit in mine.Reader.ReadAllAsync(stop))
            yield return exit;
    }

    /// <summary>Handles an exec in a container; refuses it by throwing.</summary>
    internal Func<string, ExecLaunch, IExecSession> OnExec { get; set; } = (_, launch) => new FakeExec(launch);

    internal Func<string, IAttachSession> OnAttach { get; set; } = _ => new FakeAttach();

    internal ConcurrentQueue<(string Id, ConsoleSize Size)> Sizes { get; } = new();

    public Task<IExecSession> ExecAsync(string id, ExecLaunch launch, CancellationToken stop)
    {
        Need(id);
        return Task.FromResult(OnExec(id, launch));
    }

    public Task<IAttachSession> AttachAsync(string id, CancellationToken stop)
    {
        lock (guard)
        {
            if (containers.TryGetValue(id, out var record) && record.Exit is not null)
                throw new RuntimeException($"The container {id} does not run.");
        }

        return Task.FromResult(OnAttach(id));
    }

    public Task ResizeAsync(string id, int rows, int columns, CancellationToken stop)
    {
        Need(id);
        Sizes.Enqueue((id, new ConsoleSize(rows, columns)));
        return Task.CompletedTask;
    }

    private void Need(string id)
    {
        lock (guard)
        {
            if (!containers.TryGetValue(id, out var record) || record.Exit is not null)
                throw new RuntimeException($"The container {id} does not run.");
        }
    }

    /// <summary>The program ends by itself.</summary>
    internal void Exit(string id, int code, bool oom = false)
    {
        lock (guard)
        {
            if (containers[id].Exit is not null)
                return;
            var exit = new ContainerExit
            {
                Id = id, Pid = containers[id].Pid, ExitCode = code, OomKilled = oom, ExitedAt = TimeProvider.System.GetUtcNow(),
            };
            containers[id] = containers[id] with { Exit = exit };
            foreach (var watcher in watchers)
                watcher.Writer.TryWrite(exit);
        }
    }

    internal void Lose(string id)
    {
        lock (guard)
            containers.Remove(id);
    }
}

internal sealed class FakeImages : IImageLayers
{
    internal ConcurrentDictionary<string, string> Holders { get; } = new();

    internal ImageConfig Config { get; set; } = new() { Cmd = ["/bin/app"], Env = ["A=1"] };

    internal static bool Has(string reference) => !reference.StartsWith("missing", StringComparison.Ordinal);

    public ValueTask<ImageRecord?> ResolveAsync(string reference, CancellationToken stop) => ValueTask.FromResult(
        Has(reference)
            ? new ImageRecord { Id = "sha256:" + new string('a', 64), ManifestDigest = "sha256:" + new string('b', 64), Config = Config }
            : null);

    public void MarkUsed(string reference) { }

    public void DemandSignature(ImageRecord image, string reference)
    {
        // No image needs one here.
    }

    public ValueTask<LayerStack> AcquireLayersAsync(string imageId, string holderId, CancellationToken stop)
    {
        Holders[holderId] = imageId;
        return ValueTask.FromResult(new LayerStack(imageId, ["/layers/top", "/layers/bottom"]));
    }

    public ValueTask ReleaseAsync(string holderId, CancellationToken stop)
    {
        Holders.TryRemove(holderId, out _);
        return ValueTask.CompletedTask;
    }
}
