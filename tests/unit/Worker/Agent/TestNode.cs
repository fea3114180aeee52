using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>A real agent with a fake kernel and a fake manager.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    internal static readonly NodeId Me = new("node1");

    private readonly CancellationTokenSource ends = new();
    private readonly TimeSpan listenTimeout;
    private readonly Task running;
    private readonly Func<ITaskExecutor, ITaskExecutor> wrap;
    private readonly TimeSpan minDrain;
    private readonly ImageRepairLoop? repairs;

    /// <param name="before">The daemon before this one ran here.</param>
    /// <param name="wrap">Wraps the agent's executor.</param>
    /// <param name="minDrain">The minimum time that a task stays after it gets no more traffic.</param>
    /// <param name="listenTimeout">The time that a program may take until it listens.</param>
    /// <param name="repairs">Gets the failures of the node's tasks.</param>
    internal TestNode(FakeHost? before = null, Func<ITaskExecutor, ITaskExecutor>? wrap = null, TimeSpan? minDrain = null,
        TimeSpan? listenTimeout = null, ImageRepairLoop? repairs = null)
    {
        this.repairs = repairs;
        this.minDrain = minDrain ?? TimeSpan.FromMilliseconds(20);
        this.wrap = wrap ?? (executor => executor);
        this.listenTimeout = listenTimeout ?? TimeSpan.FromHours(1);
        Host = new FakeHost(before?.Root, before?.Runtime);
        running = Task.Run(RunAsync);
    }

    internal FakeHost Host { get; }
    internal FakeManager Manager { get; } = new();
    internal RecordingLogger<NodeAgent> Log { get; } = new();

    internal string ContainerOf(int task) => Host.Containers.TryFind($"web.{task}.{Id(task)}")!.Id;

    internal static TaskId Id(int number) => new($"task{number}");

    internal static TaskAssignment Assign(int number, TaskState desired = TaskState.Running, string image = "app:1",
        Orchestrator.Shared.Model.Network? network = null) => new()
    {
        Task = new ServiceTask
        {
            Id = Id(number),
            NodeId = Me,
            ServiceId = new ServiceId("svc"),
            ServiceName = "web",
            Slot = number,
            DesiredState = desired,
            Status = new ServiceTaskStatus { State = TaskState.Assigned },
            Spec = new TaskSpec { ContainerSpec = new ContainerSpec { Image = image } },
            NetworksAttachments = [new NetworkAttachment
            {
                Network = new()
                {
                    Name = network?.Name ?? "bridge", Id = network?.Id ?? new("b"),
                }, Addresses = [$"10.0.0.{10 + number}/24"],
            }],
        },
    };

    internal static TaskAssignment Checked(int number, int retries)
    {
        var assignment = Assign(number);
        var check = new HealthConfig { Test = ["CMD", "probe"], Interval = TimeSpan.FromMilliseconds(5), Retries = retries };
        return assignment with
        {
            Task = assignment.Task with
            {
                Spec = new TaskSpec { ContainerSpec = assignment.Task.Spec.ContainerSpec! with { Healthcheck = check } },
            },
        };
    }

    internal static EndpointTable Table(ulong version, params string[] backends) => new()
    {
        Version = version,
        Ports = [new PublishedEndpoint
        {
            ServiceId = new ServiceId(
                "svc"), ServiceName = "web", Protocol = "tcp", PublishedPort = 80, TargetPort = 80, Backends = backends,
        }],
    };

    internal async Task StopDaemonAsync()
    {
        await ends.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Host.StopDaemonAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopDaemonAsync();
        await Host.DisposeAsync();
        ends.Dispose();
    }

    /// <summary>The credentials that the registry received.</summary>
    internal ConcurrentQueue<RegistryAuth> Shown { get; } = new();

    /// <summary>The registry responds when this task has completed.</summary>
    internal Task RegistryGate { get; set; } = Task.CompletedTask;

    private async Task PullAsync(TaskPullRequest request, CancellationToken stop)
    {
        Shown.Enqueue(request.Credentials);
        await RegistryGate.WaitAsync(stop);
        throw new ImageException(ImageFault.NotFound, "the registry has none");
    }

    private async Task RunAsync()
    {
        await Host.StartAsync();
        var images = new TaskImages(new(FakeImages.Has, PullAsync), new(TimeProvider.System, () => 0.5), NullLogger.Instance);
        var agent = new NodeAgent(
            Manager, wrap(
                new ContainerTaskExecutor(
                    Host.Containers, Host.Networks, images, new EndpointEpoch(Host.Root), NullLogger.Instance) { NodeHostname = "box" }),
            new AgentOptions
            {
                Node = Me,
                Description = new NodeDescription(),
                RecordsRoot = Path.Combine(Host.Root, "agent"),
                Jitter = () => 0.5,
                BusyDrainTimeout = TimeSpan.FromHours(1),
                MinDrainDelay = minDrain,
                ImageRepairs = repairs,
                IdleListenTimeout = listenTimeout,
                MustListenTimeout = listenTimeout * 5,
                Retry = new Backoff { First = TimeSpan.FromMilliseconds(5), Max = TimeSpan.FromMilliseconds(50) },
            },
            attached: null, new(TimeProvider.System, Log));
        await agent.RunAsync(ends.Token);
    }
}
